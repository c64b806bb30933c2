package mcp

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

const (
	testSecret = "mcp-test-4c1f9e27b85d60a3-only-for-this-node"
	listTools  = `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`
)

// send makes a request without a session. headers are pairs of name and value.
func send(t *testing.T, method, url, body string, headers ...string) *http.Response {
	t.Helper()
	request, _ := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	request.Header = http.Header{
		"Content-Type": {v1.MediaJSON}, "Accept": {"application/json, text/event-stream"}, "Authorization": {"Bearer " + testSecret},
	}
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	request.Host = request.Header.Get("Host")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	io.Copy(io.Discard, response.Body)
	response.Body.Close()
	return response
}

// testGuards checks what both HTTP handlers have in common.
func testGuards(t *testing.T, base string) {
	for _, tc := range []struct {
		body    string
		headers []string
		want    int
	}{
		{listTools, nil, 200},
		{listTools, []string{"Origin", base}, 200},
		{listTools, []string{"Host", "behind-a-proxy.example"}, 200},
		{listTools, []string{"Authorization", "", v1.HeaderAPIKey, testSecret}, 200},
		{listTools, []string{"Authorization", ""}, 401},
		{listTools, []string{"Authorization", "Bearer " + testSecret + "x"}, 401},
		{listTools, []string{"Origin", "https://other.example"}, 403},
		{listTools, []string{"Origin", "null"}, 403},
		{listTools, []string{"Origin", "http://rebound.example", "Host", "rebound.example"}, 403},
		{listTools, []string{"Content-Type", "text/plain"}, 415},
		{" [" + listTools + "]", nil, 400},
		{"{", nil, 400},
	} {
		got := send(t, http.MethodPost, base+Path, tc.body, tc.headers...)
		if got.StatusCode != tc.want || got.Header.Get("Cache-Control") != "no-store" || got.Header.Get("Mcp-Session-Id") != "" {
			t.Errorf("%s with %q: %s %v, want %d", tc.body, tc.headers, got.Status, got.Header, tc.want)
		}
	}
	if got := send(t, http.MethodGet, base+Path, ""); got.StatusCode != http.StatusMethodNotAllowed {
		t.Errorf("GET: %s", got.Status)
	}
}

func TestHandlerIsGuarded(t *testing.T) {
	server := httptest.NewServer(Handler(Config{}, testSecret))
	defer server.Close()
	testGuards(t, server.URL)
}

func TestNodeEndpoint(t *testing.T) {
	const allowed = "https://app.example"
	cluster := clustertest.Start(t, clustertest.Options{Nodes: 1, Settings: map[string]string{
		"auth-enabled": "true", "root-api-key": testSecret, "allowed-origins": allowed,
	}})
	url := cluster.URLs()[0] + Path
	root, err := client.New(cluster.URLs(), client.WithAPIKey(testSecret))
	if err != nil {
		t.Fatal(err)
	}
	status := func(secret string) int {
		return send(t, http.MethodPost, url, listTools, v1.HeaderAPIKey, secret).StatusCode
	}
	newKey := func(request v1.KeyRequest) string {
		key, err := root.CreateAPIKey(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		cluster.WaitFor("the key to work", func() bool { return status(key.Secret) == http.StatusOK })
		return key.Secret
	}
	writer, hashes := signingAgent(t, root, ""), map[string]string{}
	for _, subject := range []string{"ours/pump", "theirs/pump"} {
		hashes[subject] = firstHash(writer.Call(`state {"subject":"` + subject + `","predicate":"flow","value":"5","source":"meter"}`))
		writer.Call(`state {"subject":"` + subject + `","predicate":"flow","value":"6","source":"plate"}`)
	}

	t.Run("guards", func(t *testing.T) {
		testGuards(t, cluster.URLs()[0])
		for _, method := range []string{http.MethodOptions, http.MethodPost} {
			got := send(t, method, url, listTools, "Origin", allowed)
			if got.StatusCode/100 != 2 || got.Header.Get("Access-Control-Allow-Origin") != allowed {
				t.Errorf("%s from an allowed origin: %s %v", method, got.Status, got.Header)
			}
		}
		if got := send(t, http.MethodPost, url, strings.Repeat(" ", maxNodeMessageBytes+1)); got.StatusCode != http.StatusRequestEntityTooLarge {
			t.Errorf("a large body: %s", got.Status)
		}
	})
	t.Run("roles", func(t *testing.T) {
		const settle = `settle {"subject":"theirs/pump","predicate":"flow","value":"5","reason":"measured"}`
		agent, admin := mcptest.OverHTTP(t, url, newKey(v1.KeyRequest{Role: assertion.RoleWrite})), mcptest.OverHTTP(t, url, testSecret)
		if toolNames(agent) != readingTools || toolNames(admin) != "ask changes conflicts describe find follow search settle trace" {
			t.Errorf("a writer has %s, an administrator %s", toolNames(agent), toolNames(admin))
		}
		agent.Refused(settle, "forbidden")
		admin.Call(settle, "flow = 5 (settled", " by key ")
		admin.Refused("state "+stateTool().example, "stemectl mcp --key")
	})
	t.Run("exact names", func(t *testing.T) {
		const ask = `ask {"subject":"ours/pump","predicate":"Flow"}`
		mcptest.OverHTTP(t, url, testSecret).Call(ask, "flow = ")
		mcptest.OverHTTP(t, url+"?exact_names=true", testSecret).Call(ask, "Flow = nothing")
		if got := send(t, http.MethodPost, url+"?exact_names=maybe", listTools); got.StatusCode != http.StatusBadRequest {
			t.Errorf("a bad option: %s", got.Status)
		}
	})
	t.Run("scope", func(t *testing.T) {
		agent := mcptest.OverHTTP(t, url, newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "ours/"}))
		agent.Refused(`ask {"subject":"theirs/pump","predicate":"flow"}`, "out_of_scope")
		agent.Refused(`trace {"hash":"` + hashes["theirs/pump"] + `"}`)
		for _, call := range []string{
			`ask {"subject":"ours/pump","predicate":"flow","lens":"layered"}`, `trace {"hash":"` + hashes["ours/pump"] + `"}`,
			`describe {}`, `describe {"subject":"ours/pump"}`, `find {"where":"flow>1"}`,
			`search {"query":"pump"}`, `search {"source":"meter"}`, `conflicts {}`, `changes {"since":"1h"}`,
		} {
			mustLack(t, agent.Call(call, "ours/pump"), "theirs")
		}
	})
	t.Run("signing within a scope", func(t *testing.T) {
		c, _ := client.New(cluster.URLs(), client.WithAPIKey(newKey(v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: "ours/"})))
		agent := signingAgent(t, c, "")
		const claim = `/valve","predicate":"size","source":"plate","value":`
		agent.Refused(`state {"subject":"theirs`+claim+`"1"}`, "out_of_scope")
		agent.Call(`state {"subject":"ours`+claim+`"1"}`, "size = 1")
		corrected := firstHash(agent.Call(`correct {"subject":"ours`+claim+`"2"}`, "size = 2"))
		agent.Call(`retract {"hash":"`+corrected+`"}`, "nothing (none)")
		agent.Refused("settle "+settleTool().example, "forbidden")
	})
	t.Run("a memory below the prefix of the key", func(t *testing.T) {
		c, _ := client.New(cluster.URLs(), client.WithAPIKey(newKey(v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: "ours/"})))
		of := func(c *client.Client, scope string) *mcptest.Agent {
			prefix, err := ScopePrefix(scope)
			if err != nil {
				t.Fatal(err)
			}
			return scopedAgent(t, c, "clerk", prefix)
		}
		const state = `state {"subject":"user","predicate":"city","source":"chat","value":"Graz"}`
		of(c, "ours/ann").Call(state, "city = Graz")
		mustLack(t, of(c, "ours/bea").Call(`ask {"subject":"user","predicate":"city"}`), "Graz")
		of(c, "ours/ann/x").Refused(state, "ours/NAME")
		of(cluster.Client(), "ours/ann").Refused(state, "has a slash")
	})
	t.Run("rate", func(t *testing.T) {
		secret := newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, RatePerSecond: 1})
		cluster.WaitFor("the rate limit", func() bool { return status(secret) == http.StatusTooManyRequests })
	})
}
