package httpapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

const (
	// largeItems of largeBytes each fill more than one page.
	largeItems, largeBytes = 26, 60_000
	// largestPage leaves room for the item that fills a page, and for what JSON adds.
	largestPage = paging.MaxBytes + 4*largeBytes
)

func largeText(name string) assertion.ObjectValue {
	return assertion.Text(name + " " + strings.Repeat("z", largeBytes))
}

func stating(subject, predicate string, value assertion.ObjectValue) *assertion.Assertion {
	return signed(claim(func(a *assertion.Assertion) { a.Subject, a.Predicate, a.Object = subject, predicate, value }), "x")
}

// largeLists stores enough to make every list longer than a page.
func largeLists(f *fixture) {
	var entries []assertion.Entry
	for i := range largeItems {
		name := fmt.Sprintf("n%02d", i)
		value, rival := largeText(name), claim(func(a *assertion.Assertion) { a.Subject, a.Predicate, a.SourceHash = name, "body", assertion.Hash{1} })
		rival.Confidence = 0.5
		entries = append(entries,
			stating(name, "body", value), signed(rival, "y"),
			stating("wide", name, value), &assertion.Schema{Name: name, Type: assertion.TypeNumber, Values: assertion.ValuesOne},
			&assertion.Settlement{Subject: name, Predicate: "verdict", Value: &value, Reason: "read twice"},
			&assertion.Admitted{Entry: stating("held", name, value), Admission: assertion.Admission{Quarantine: true}})
	}
	long := strings.Repeat("w", assertion.MaxNameBytes-8)
	for i := range 1000 {
		entries = append(entries,
			&assertion.Source{Hash: assertion.Hash{2, byte(i), byte(i >> 8)}, Title: "t", URI: long + long + long, SourceClass: assertion.Expert},
			&assertion.Alias{Name: fmt.Sprint("a", i, long), Canonical: fmt.Sprint("c", i, long)})
	}
	f.record(entries...)
}

// Every list of large entries comes in bounded pages, whose cursors lead to each entry once.
func TestPagesAreBoundedByBytes(t *testing.T) {
	suite.System(t, suite.Slow)
	suite.NoRace(t, suite.MuchData)
	f := newFixture(t)
	largeLists(f)
	searchable(f)
	names := newFixture(t)
	var claims []assertion.Entry
	for i := range 2400 {
		a := claim(func(a *assertion.Assertion) {
			a.Subject, a.Predicate = fmt.Sprint("s", i%8), fmt.Sprint(i, strings.Repeat("p", 500))
		})
		a.Signatures = []assertion.Signature{{AgentID: assertion.AgentID{9}, Version: assertion.SignatureV2}} // the store does not verify it
		claims = append(claims, a)
	}
	names.record(claims...)
	const audited = 200
	for range audited {
		names.do(http.MethodGet, "/v1/subjects?prefix="+strings.Repeat("q", 8000), "", v1.HeaderAgentID+": "+claimtest.Agent("x").String())
	}
	wait.For(t, "the reads are in the audit", func() bool {
		entries, err := names.audit.Page("", 0, audited)
		return err == nil && len(entries) == audited
	})

	for _, list := range []struct {
		f                       *fixture
		target, items, next, to string
		want                    int
	}{
		{f, "/v1/query?subject=wide", "assertions", "next_cursor", "cursor", largeItems},
		{f, "/v1/feed?", "events", "next", "after", 5*largeItems + 2000},
		{f, "/v1/admin/quarantine?", "claims", "next_cursor", "cursor", largeItems},
		{f, "/v1/decisions?cursor=", "decisions", "next_cursor", "cursor", largeItems},
		{f, "/v1/conflicts?", "questions", "next_cursor", "cursor", largeItems},
		{f, "/v1/predicates?", "predicates", "next", "after", largeItems + 1},
		{f, "/v1/directory?", "predicates", "next_cursor", "cursor", largeItems + 1},
		{f, "/v1/subjects/wide?", "answers", "next_cursor", "cursor", largeItems},
		{f, "/v1/find?where=body", "matches", "next_cursor", "cursor", largeItems},
		{f, "/v1/search?q=body", "hits", "next_cursor", "cursor", largeItems},
		{f, "/v1/lint?kind=" + v1.LintMisfit, "findings", "next_cursor", "cursor", largeItems},
		{f, "/v1/diff?from=1&axis=as_of&predicate=body", "questions", "next_cursor", "cursor", largeItems},
		{f, "/v1/sources?", "sources", "next_cursor", "cursor", 1000},
		{f, "/v1/concepts/aliases?", "aliases", "next_cursor", "cursor", 1000},
		{names, "/v1/subjects?", "subjects", "next_cursor", "cursor", 8},
		{names, "/v1/audit/queries?", "queries", "next_cursor", "cursor", audited},
	} {
		path, rawQuery, _ := strings.Cut(list.target, "?")
		query, _ := url.ParseQuery(rawQuery)
		query.Set("limit", "1000")
		seen, listed, pages := map[string]bool{}, 0, 0
		for more := true; more; pages++ {
			answer := list.f.get(path + "?" + query.Encode())
			var page map[string]json.RawMessage
			var items []json.RawMessage
			var next string
			if err := json.Unmarshal(answer.Body.Bytes(), &page); err != nil || json.Unmarshal(page[list.items], &items) != nil {
				t.Fatalf("%s: %d %.300s", list.target, answer.Code, answer.Body)
			}
			allowed := largestPage
			for _, item := range items {
				seen[string(item)] = true
				allowed = max(allowed, paging.MaxBytes+len(item)) // an item of a diff repeats its value many times
			}
			if size := answer.Body.Len(); size > allowed {
				t.Errorf("%s: a page of %d bytes", list.target, size)
			}
			listed += len(items)
			more = json.Unmarshal(page[list.next], &next) == nil && (path != "/v1/feed" || page["more"] != nil)
			query.Set(list.to, next)
		}
		if len(seen) != list.want || listed != list.want || pages < 2 {
			t.Errorf("%s: %d entries, %d different ones, on %d pages; want %d", list.target, listed, len(seen), pages, list.want)
		}
	}

	// Clients of version 0.2 take a short page of decisions for the last one.
	if got := read[v1.DecisionsResponse](t, f.get("/v1/decisions?limit=25"), http.StatusOK); len(got.Decisions) != 25 || got.NextCursor == "" {
		t.Errorf("without a cursor: %d decisions, then %q", len(got.Decisions), got.NextCursor)
	}
	refused(t, f.get("/v1/decisions?cursor=nonsense"), http.StatusBadRequest, v1.CodeBadCursor)
	if report, _ := f.exported("?subject=wide"); report.Trailer.Records["assertion"] != largeItems {
		t.Errorf("the export has %v", report.Trailer.Records)
	}
}

// A trace and the diff of one subject have no cursor: they say that they are truncated.
func TestAnswersWithoutACursorSayThatTheyAreCut(t *testing.T) {
	f := newFixture(t)
	conclusion := claim()
	for i := range largeItems {
		premise := stating("Archive", "text", largeText(fmt.Sprint(i)))
		f.record(premise)
		conclusion.DerivedFrom = append(conclusion.DerivedFrom, premise.ContentHash())
	}
	f.record(signed(conclusion, "x"))
	trace := read[v1.TraceResponse](t, f.get("/v1/trace/"+conclusion.ContentHash().String()), http.StatusOK)
	if !trace.Truncated || len(trace.Nodes) > largeItems || len(trace.Edges) != len(trace.Nodes)-1 {
		t.Errorf("trace: %d nodes, %d edges, truncated: %t", len(trace.Nodes), len(trace.Edges), trace.Truncated)
	}
	diff := read[v1.DiffResponse](t, f.get("/v1/diff?subject=Archive&from=1&axis=as_of"), http.StatusOK).Questions[0]
	if !diff.Truncated || len(diff.Added) == 0 || len(diff.Added) == largeItems {
		t.Errorf("diff: %d claims, truncated: %t", len(diff.Added), diff.Truncated)
	}
}

// pieces is the client of a watch. It notes the largest piece that it is handed, which a node
// has to keep for as long as the client does not read, and leaves after some events.
type pieces struct {
	*httptest.ResponseRecorder
	largest, awaited int
	leave            context.CancelFunc
}

func (p *pieces) Write(b []byte) (int, error) {
	p.largest = max(p.largest, len(b))
	p.awaited -= strings.Count(string(b), "event: change\n")
	if p.awaited <= 0 {
		p.leave()
	}
	return len(b), nil
}

func TestAWatchHoldsOnePageOfBytes(t *testing.T) {
	for _, letter := range []string{"z", "<"} { // the second takes six bytes in an event
		f := newFixture(t)
		var claims []assertion.Entry
		for i := range largeItems {
			claims = append(claims, stating(fmt.Sprint("s", i), "text", assertion.Text(strings.Repeat(letter, largeBytes))))
		}
		f.record(claims...) // in one log entry, so that pages end within it
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		client := &pieces{ResponseRecorder: httptest.NewRecorder(), awaited: largeItems, leave: cancel}
		f.server.ServeHTTP(client, httptest.NewRequestWithContext(ctx, http.MethodGet, "/v1/watch?after=0", nil))
		cancel()
		if client.awaited != 0 || client.largest > paging.MaxBytes+7*largeBytes {
			t.Errorf("%q: %d events are missing, and the largest piece has %d bytes", letter, client.awaited, client.largest)
		}
	}
}
