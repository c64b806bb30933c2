package httpapi_test

import (
	"io"
	"log/slog"
	"math"
	"net/http"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/costs"
)

// TestCostOfAKeysLimits counts what each kind of API key adds to a write. A key without limits pays only for being
// identified, and reads nothing (see the tests of package ingest).
func TestCostOfAKeysLimits(t *testing.T) {
	if costs.Race {
		t.Skip("the race detector allocates too, so this budget is only checked without it")
	}
	sent := signed(claim(), "x")
	allocations := func(f *fixture, headers ...string) float64 {
		send := repeated(t, f, http.MethodPost, "/v1/assert", v1.MediaJSON, []byte(text(t, sent)), http.StatusCreated, headers...)
		least := math.Inf(1)
		for range costs.Rounds {
			least = min(least, testing.AllocsPerRun(100, send))
		}
		return least
	}
	withoutKey := allocations(measuredWrites(t))

	for _, c := range []struct {
		operation string
		key       v1.KeyRequest
	}{
		{"what a key without limits adds to a write", v1.KeyRequest{Role: assertion.RoleWrite}},
		{"what a key with sources adds to a write", v1.KeyRequest{Role: assertion.RoleWrite, Sources: &[]string{sent.SourceHash.String()}}},
		{"what a key with max_class adds to a write", v1.KeyRequest{Role: assertion.RoleWrite, MaxClass: &sent.SourceClass}},
	} {
		f := guarded(t, func(c *httpapi.Config) { c.Logger = slog.New(slog.NewJSONHandler(io.Discard, nil)) })
		secret := f.newKey(c.key).Secret
		f.server.Attach("n1", instant{f.store})
		costs.Check(t, c.operation, costs.Allocations, allocations(f, v1.HeaderAPIKey, secret)-withoutKey)
	}
}

// TestCostOfRequests holds what requests cost in the whole of the server: writes
// without the store behind it, reads with the index.
func TestCostOfRequests(t *testing.T) {
	writes, reads := measuredWrites(t), measured(t)
	nausea(reads)
	devices, keeping := updatedDevices(t, 1, keepNoAnswers), updatedDevices(t, 1)
	keeping.get(deviceAnswer(0, true)) // the next read keeps the answer
	const page = 100
	var known *assertion.Assertion
	for i := range 2 * page {
		known = signed(claim(func(a *assertion.Assertion) {
			a.Predicate, a.Timestamp, a.SourceHash = "weight_loss", now-uint64(i), blake3.Sum256([]byte{byte(i)})
		}), "x")
		reads.put(known)
	}
	for _, c := range []struct {
		operation      string
		calls, each    int
		on             *fixture
		method, target string
		contentType    string
		body           []byte
		status         int
	}{
		{"POST /v1/assert", 100, 1, writes, http.MethodPost, "/v1/assert", v1.MediaJSON, []byte(text(t, signed(claim(), "x"))), http.StatusCreated},
		{"a claim of POST /v1/assert/batch of 100", 5, 100, writes, http.MethodPost, "/v1/assert/batch", v1.MediaNDJSON, batchOf(t, 100), http.StatusOK},
		{"GET /v1/assertions/{hash}", 100, 1, reads, http.MethodGet, "/v1/assertions/" + known.ContentHash().String(), "", nil, http.StatusOK},
		{"GET /v1/answer, after 40 updates", 100, 1, devices, http.MethodGet, deviceAnswer(0, true), "", nil, http.StatusOK},
		{"GET /v1/answer?previously=false", 100, 1, devices, http.MethodGet, deviceAnswer(0, false), "", nil, http.StatusOK},
		{"GET /v1/answer, kept", 100, 1, keeping, http.MethodGet, deviceAnswer(0, true), "", nil, http.StatusOK},
		{"GET /v1/skeptic", 100, 1, reads, http.MethodGet, "/v1/skeptic?" + question, "", nil, http.StatusOK},
		{"GET /v1/query?lens=consensus", 100, 1, reads, http.MethodGet, "/v1/query?lens=consensus&" + question, "", nil, http.StatusOK},
		{"GET /v1/layered", 100, 1, reads, http.MethodGet, "/v1/layered?" + question, "", nil, http.StatusOK},
		{"a claim of GET /v1/query?limit=100", 5, page, reads, http.MethodGet, "/v1/query?subject=Semaglutide&predicate=weight_loss&limit=100", "", nil, http.StatusOK},
		{"GET /v1/health", 100, 1, reads, http.MethodGet, "/v1/health", "", nil, http.StatusOK},
	} {
		t.Run(c.operation, func(t *testing.T) {
			costs.CheckMemory(t, c.operation, c.calls, c.each, repeated(t, c.on, c.method, c.target, c.contentType, c.body, c.status))
		})
	}
}

func TestCostOfAShortAnswer(t *testing.T) {
	operations := map[string]struct{ full, short string }{
		"a counter":   {"an answer, a counter", "a short answer, a counter"},
		"three shops": {"an answer, three shops", "a short answer, three shops"},
	}
	for _, shape := range boundedShapes() {
		names, measured := operations[shape.name]
		if !measured {
			continue
		}

		q := newUpdatedQuestion(t, shape, 400)
		for _, form := range []struct{ name, previously string }{{names.full, "true"}, {names.short, "false"}} {
			q.keys.Store(0)
			q.fetch("/v1/answer?subject=host&predicate=state&previously=" + form.previously)
			costs.Check(t, form.name, costs.KeysRead, float64(q.keys.Load()))
		}
	}
}

func TestCostOfAuditingAnAnswer(t *testing.T) {
	q := newUpdatedQuestion(t, boundedShapes()[0], 120)
	keysRead := func(target string, headers ...string) int64 {
		q.keys.Store(0)
		if w := q.do(http.MethodGet, target, "", headers...); w.Code != http.StatusOK {
			t.Fatalf("%s: %s", target, w.Body)
		}
		return q.keys.Load()
	}

	for _, target := range []string{
		"/v1/answer?subject=host&predicate=state",
		"/v1/answer?subject=host&predicate=state&previously=false",
		"/v1/answer?subject=host&predicate=unknown",
		"/v1/subjects/host",
		"/v1/follow?subject=host&path=state",
		"/v1/search?q=host",
	} {
		keysRead(target) // which fills the caches
		plain := keysRead(target)
		audited := keysRead(target, "X-Agent-Id: "+strings.Repeat("ab", 32))
		costs.Check(t, "what the audit log adds to a read of answers", costs.KeysRead, float64(audited-plain))
	}
}
