package clustertest

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

type largeRequest struct {
	method, path, media, body string
}

// send returns the status and the beginning of the answer.
func (r largeRequest) send(t *testing.T, n *Node) (status int, answer string) {
	request, _ := http.NewRequestWithContext(t.Context(), r.method, n.URL+r.path, strings.NewReader(r.body))
	request.Header.Set("Content-Type", r.media)
	request.Header.Set("Expect", "100-continue") // a body that is too large is not sent
	request.Header.Set("Accept", "application/json, text/event-stream")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Errorf("%s: %v", r.path, err)
		return 0, ""
	}
	defer response.Body.Close()
	start, _ := io.ReadAll(io.LimitReader(response.Body, 300))
	io.Copy(io.Discard, response.Body)
	if response.StatusCode == http.StatusServiceUnavailable && response.Header.Get("Retry-After") == "" {
		t.Errorf("%s: no Retry-After with %s", r.path, start)
	}
	return response.StatusCode, string(start)
}

func postJSON(path, body string) largeRequest {
	return largeRequest{http.MethodPost, path, v1.MediaJSON, body}
}

func listOf(item string, count int) string {
	return "[" + strings.Repeat(item+",", count-1) + item + "]"
}

// filled puts a list in the place of the % in a text, as long as fits into size bytes.
func filled(text, item string, size int) string {
	return strings.Replace(text, "%", listOf(item, (size-len(text))/(len(item)+1)), 1)
}

// listPlaces returns a JSON text for each list that a schema has, with a % in its place.
func listPlaces(schema any, components map[string]any) (places []string) {
	s, _ := schema.(map[string]any)
	if ref, ok := s["$ref"].(string); ok {
		return listPlaces(components[ref[strings.LastIndex(ref, "/")+1:]], components)
	}
	if s["type"] == "array" {
		places = append(places, "%")
		for _, inner := range listPlaces(s["items"], components) {
			places = append(places, "["+inner+"]")
		}
	}
	properties, _ := s["properties"].(map[string]any)
	for name, property := range properties {
		for _, inner := range listPlaces(property, components) {
			places = append(places, fmt.Sprintf("{%q:%s}", name, inner))
		}
	}
	for _, keyword := range []string{"oneOf", "anyOf", "allOf"} {
		choices, _ := s[keyword].([]any)
		for _, choice := range choices {
			places = append(places, listPlaces(choice, components)...)
		}
	}
	return places
}

// everyBody returns, for each route that takes a body, a request whose body says where its lists are.
func everyBody(t *testing.T, c *Cluster) (requests []largeRequest) {
	raw, err := c.Client().Document(t.Context(), 0, "/openapi.json")
	c.do(err)
	var document struct {
		Components struct{ Schemas map[string]any }
		Paths      map[string]map[string]struct {
			RequestBody struct {
				Content map[string]struct{ Schema any }
			}
		}
	}
	c.do(json.Unmarshal(raw, &document))
	filler := strings.NewReplacer("{hash}", assertion.Hash{1}.String(), "{id}", "k1")
	for _, path := range slices.Sorted(maps.Keys(document.Paths)) {
		for method, operation := range document.Paths[path] {
			for media, content := range operation.RequestBody.Content {
				places := listPlaces(content.Schema, document.Components.Schemas)
				if len(places) == 0 {
					places = []string{`{"unknown":%}`}
				}
				for _, place := range places {
					requests = append(requests, largeRequest{strings.ToUpper(method), filler.Replace(path), media, place})
				}
			}
		}
	}
	return requests
}

func upload(t *testing.T, path, name, file string) largeRequest {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	part, err := form.CreateFormFile("file", name)
	if err != nil {
		t.Fatal(err)
	}
	io.WriteString(part, file)
	form.Close()
	return largeRequest{http.MethodPost, path, form.FormDataContentType(), body.String()}
}

func TestNoListIsDecodedBeforeItIsCounted(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1, Settings: map[string]string{"breakers-enabled": "false"}})
	n := c.Nodes[0]
	allocated := func() float64 { return ScrapeMetrics(t, n).Values["go_memstats_alloc_bytes_total"] }
	total := allocated()
	try := func(r largeRequest) (tooLarge bool) {
		const most = 100 << 20
		status, answer := r.send(t, n)
		if strings.Contains(answer, "the body has more than") && strings.Contains(answer, " bytes") {
			return true
		}
		before := total
		total = allocated()
		if took := total - before; took > most || took == 0 || status >= http.StatusInternalServerError {
			t.Errorf("%s with %.40s… (%d bytes) took %.0f MiB, and answers %d %s", r.path, r.body, len(r.body), took/(1<<20), status, answer)
		}
		return false
	}
	requests := everyBody(t, c)
	if len(requests) < 60 {
		t.Fatalf("only %d lists and bodies were found", len(requests))
	}
	for _, r := range requests {
		place := r.body
		for _, size := range []int{v1.MaxBatchBytes, 6 * v1.MaxSearchText, v1.MaxAssertBytes, assertion.MaxJSONBytes} {
			r.body = filled(place, "{}", size)
			if tooLarge := try(r); !tooLarge {
				break
			}
		}
	}
	var fields strings.Builder
	for i := 0; fields.Len() < v1.MaxBatchBytes-100; i++ {
		fmt.Fprintf(&fields, `"%x":0,`, i)
	}
	try(postJSON("/v1/blocks/check", "{"+fields.String()+`"claims":[]}`))
	try(postJSON("/v1/blocks/check", filled(`{"cl\u0061imſ":%}`, "{}", v1.MaxBatchBytes)))
	try(postJSON("/v1/texts/prepare", filled(`{"agent_id":"`+claimtest.Agent(0).String()+`","history":[{"kind":"request","parts":%}]}`, "0", 990_000)))
	receipt := base64.StdEncoding.EncodeToString([]byte(filled(`{"receipt":{"evidence":{"claims":%}}}`, "{}", 2<<20)))
	try(upload(t, "/console/check", "proof.html", `<template id="stemedb-receipt" data-version="1">`+receipt+`</template>`))
}

// largestRequests are the valid requests that take the most memory.
func largestRequests() []largeRequest {
	agent, hash := claimtest.Agent(0).String(), assertion.Hash{1}.String()
	claim := `{"subject":"a","predicate":"b","object":{"type":"Number","value":1},"confidence":1,"timestamp":1,"source":"c","vector":` +
		listOf("1", assertion.MaxVectorLen) + `}`
	text := func(fields string) largeRequest {
		return postJSON("/v1/texts/prepare", `{"agent_id":"`+agent+`",`+fields+`}`)
	}
	return []largeRequest{
		postJSON("/v1/assert/prepare", listOf(claim, v1.MaxBatchClaims)),
		postJSON("/v1/assert/batch", listOf(claim, v1.MaxBatchClaims)),
		postJSON("/v1/blocks/check", `{"claims":`+listOf(`{"subject":"a","predicate":"b","object":{"type":"Text","value":"`+strings.Repeat("x", 8000)+`"}}`, v1.MaxBatchClaims)+`}`),
		postJSON("/v1/imports/"+hash, filled(`{"action":"note","bases":%}`, `{"source_hash":"`+hash+`"}`, v1.MaxBatchBytes)),
		postJSON("/v1/imports", filled(`{"steps":%}`, `{"hashes":`+listOf(`"`+hash+`"`, assertion.MaxStepClaims)+`}`, v1.MaxBatchBytes)),
		postJSON("/v1/search", `{"q":"`+strings.Repeat(`\u0061 `, v1.MaxSearchText/2)+`"}`),
		text(`"messages":` + listOf(`{"text":"`+strings.Repeat("a", 90)+`"}`, v1.MaxPassages)),
		text(`"conversation":"c","history":` + listOf(`"a"`, 100_000)),
		text(`"conversation":"c","history":` + listOf(`{"":{"":{"":{"":0}}}}`, 99_000)),
		postJSON("/mcp", filled(`{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"search","arguments":{"query":%}}}`, "{}", 512<<10)),
	}
}

func TestTheLargestRequestsAtOnceFitIntoMemory(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	const capMiB = 768
	c := Start(t, Options{Nodes: 1, Settings: map[string]string{"breakers-enabled": "false"}, Wrap: func(string, *Node) []string {
		return []string{"env", "-u", "GOGC", fmt.Sprintf("GOMEMLIMIT=%dMiB", capMiB*9/10)} // as a container of that size sets it
	}})
	n := c.Nodes[0]
	var senders sync.WaitGroup
	for _, r := range slices.Repeat(largestRequests(), 4) {
		senders.Go(func() {
			if status, answer := r.send(t, n); status == http.StatusInternalServerError || status == http.StatusRequestEntityTooLarge {
				t.Errorf("%s answers %d %s", r.path, status, answer)
			}
		})
	}
	c.Write(0, 20) // small requests do not wait for the large ones
	senders.Wait()
	if status, answer := largestRequests()[0].send(t, n); status != http.StatusOK {
		t.Errorf("after the others, a large request is answered with %d %s", status, answer)
	}
	memory, err := harness.ResidentOf(n.PID())
	if err != nil {
		suite.Missing(t, "this test needs /proc: "+err.Error())
	}
	if peak := memory.Most >> 20; peak > capMiB {
		t.Errorf("the node took %d MiB", peak)
	}
}
