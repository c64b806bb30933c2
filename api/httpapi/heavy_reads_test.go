package httpapi_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/heavyread"
)

// unread is a client that takes nothing of the body until it leaves.
type unread struct {
	*httptest.ResponseRecorder
	status chan int
	leave  chan struct{}
}

func (u unread) WriteHeader(status int) { u.status <- status }

func (u unread) Write(b []byte) (int, error) {
	<-u.leave
	return len(b), nil
}

func TestASenderWithUnreadTablesKeepsOutOnlyItsOwnHeavyReads(t *testing.T) {
	f := newFixture(t)
	nausea(f)
	var requests sync.WaitGroup
	u := unread{status: make(chan int), leave: make(chan struct{})}
	for status := http.StatusOK; status == http.StatusOK; status = <-u.status {
		u.ResponseRecorder = httptest.NewRecorder()
		client := u
		requests.Go(func() { f.server.ServeHTTP(client, httptest.NewRequest(http.MethodGet, "/v1/table", nil)) })
	}
	heavy := []string{"/v1/table", "/v1/source-report", "/v1/export", "/v1/find?where=nausea_rate", "/v1/lint", "/v1/directory", "/v1/conflicts",
		"/v1/conflicts/recurring", "/v1/verdicts", "/v1/verdicts?subject=S*&wait_ms=5000", "/v1/decisions/report", "/v1/sources", "/v1/predicates",
		"/v1/diff?from=1", "/v1/diff?from=1&subject=S*", "/v1/query"}
	var asking sync.WaitGroup
	for _, target := range heavy {
		asking.Go(func() {
			if w := f.get(target); w.Code != http.StatusServiceUnavailable || w.Header().Get("Retry-After") == "" ||
				!strings.Contains(w.Body.String(), v1.CodeOverloaded) || strings.Contains(w.Body.String(), "writes") ||
				!strings.Contains(w.Body.String(), `"heavy_read":true`) {
				t.Errorf("%s: %d %s", target, w.Code, w.Body)
			}
		})
	}
	asking.Wait()
	for _, target := range []string{"/readyz", "/v1/answer?" + question, "/v1/query?" + question, "/v1/diff?from=1&" + question, "/v1/feed", "/v1/subjects/Semaglutide"} {
		if w := f.get(target); w.Code != http.StatusOK {
			t.Errorf("%s: %d %s", target, w.Code, w.Body)
		}
	}
	for _, target := range heavy {
		w, request := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, target, nil)
		request.RemoteAddr = "192.0.2.2:1234"
		f.server.ServeHTTP(w, request)
		if w.Code != http.StatusOK {
			t.Errorf("%s for another sender: %d %s", target, w.Code, w.Body)
		}
	}
	close(u.leave)
	requests.Wait()
	read[v1.LintResponse](t, f.get("/v1/lint"), http.StatusOK)
}

func TestATableOfNamedEntitiesBeginsAsASmallRead(t *testing.T) {
	f := newFixture(t)
	named := func(n int) (query string) {
		for i := range n {
			query += fmt.Sprint("&entity=s", i)
		}
		return query
	}
	for i := range 100 {
		for _, predicate := range []string{"a", "b", "c"} {
			f.put(signed(claim(func(a *assertion.Assertion) { a.Subject, a.Predicate = fmt.Sprint("s", i), predicate }), "x"))
		}
	}
	for i := range 25 {
		f.put(signed(claim(func(a *assertion.Assertion) {
			a.Subject, a.Predicate, a.Object = "large", fmt.Sprint("p", i), assertion.Text(strings.Repeat("x", 50_000))
		}), "x"))
	}
	for i := range 600 {
		f.put(signed(claim(func(a *assertion.Assertion) { a.Subject, a.Predicate = "wide", fmt.Sprint("q", i) }), "x"))
	}

	var requests sync.WaitGroup
	u := unread{status: make(chan int), leave: make(chan struct{})}
	for status := http.StatusOK; status == http.StatusOK; status = <-u.status {
		u.ResponseRecorder = httptest.NewRecorder()
		client := u
		requests.Go(func() { f.server.ServeHTTP(client, httptest.NewRequest(http.MethodGet, "/v1/table?subject=s1", nil)) })
	}

	small := []string{named(1), named(100), named(1) + "&format=csv", named(1) + "&format=parquet", "subject=s1&exact=true", "entity=unknown"}
	heavy := []string{"entity=s1*", "subject=s1", "subject=s1*&exact=true", "entity=large", "entity=large&format=csv"}
	var asking sync.WaitGroup
	for i, query := range slices.Concat(small, heavy) {
		asking.Go(func() {
			w := f.get("/v1/table?" + query)
			want := http.StatusOK
			if i >= len(small) {
				want = http.StatusServiceUnavailable
			}
			if w.Code != want || want == http.StatusOK && strings.Contains(w.Body.String(), `"error"`) {
				t.Errorf("%.40s: %d %.200s", query, w.Code, w.Body)
			}
		})
	}
	asking.Wait()
	close(u.leave)
	requests.Wait()

	if got := tableOf(f, "entity=large&entity=wide"+named(50)); len(got.subjects) != 52 || len(got.rows["large"]) != 25 || len(got.rows["wide"]) != 600 {
		t.Errorf("a table that has become heavy has the rows %q", got.subjects)
	}
}

func TestAWatchWaitsForTheMemoryThatOtherReadsHold(t *testing.T) {
	f := newFixture(t)
	for n := range 45 {
		f.put(signed(claim(func(a *assertion.Assertion) {
			a.Object = assertion.Text(fmt.Sprint("v", n, strings.Repeat("x", 50_000)))
			a.SourceHash = assertion.Hash{1, byte(n)}
		}), "crawler"))
	}

	other := &heavyread.Read{Pool: f.server.HeavyReads(), From: heavyread.Name("other")}
	if err := other.Meter(t.Context()).Add(32 << 20); err != nil {
		t.Fatal(err)
	}
	if w := f.get("/v1/answer?" + question); w.Code != http.StatusServiceUnavailable {
		t.Fatalf("a read got %d %.200s", w.Code, w.Body)
	}

	stream := watching(t, f, "/v1/watch?lens=consensus&"+question)
	f.awaitReads(f.store.reads() + 2) // so one attempt has failed
	other.End()
	if _, change := stream.answer(); !change.First {
		t.Error("the watch did not begin with the current answer")
	}
}
