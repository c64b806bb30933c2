package httpapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auditlog"
)

// What the search for a subject makes of a read.
const (
	foundRead = "read"
	mayCover  = "may cover"
	notFound  = "not found"
)

// readersOf returns what the search for a subject makes of the newest read.
func (f *fixture) readersOf(subject string, headers ...string) string {
	f.t.Helper()
	newest := fetched[v1.AuditResponse](f, "/v1/audit/queries?limit=1", headers...).Queries
	found := fetched[v1.AuditResponse](f, "/v1/audit/queries?limit=1&all_nodes=false&subject="+url.QueryEscape(subject), headers...).Queries

	switch {
	case len(found) == 0 || found[0].ID != newest[0].ID:
		return notFound
	case found[0].MayCover:
		return mayCover
	}
	return foundRead
}

// plantMarkers gives some subjects a value that nothing else has, and returns each subject with its marker. It also
// returns requests that name a marked claim or subject in their path.
func plantMarkers(s *stocked) (markers map[string]string, targets []string) {
	says := func(subject, predicate, value, source string) *assertion.Assertion {
		return teamClaim(askingTeam, subject, predicate, assertion.Text(value), source, now-10)
	}
	marked := says("item/0003", "note", "markedclaim", "memo 0")
	example := teamClaim("", "Semaglutide", "nausea_rate", assertion.Text("markedexample"), "label", now-10)

	s.record(
		marked, example, says("item/0003", "note", "spring", "shop"),
		says("item/0003:staff", "price", "markednarrower", "memo 0"),
		says("patient", "note", "spring", "shop"), says("patient", "note", "autumn", "memo 0"),
		&assertion.Alias{Name: "red/nickname", Canonical: "red/item/0003"},
	)
	s.record(
		&assertion.Settlement{Subject: "red/patient", Predicate: "note", Value: new(assertion.Text("markeddecision")), Reason: "checked"},
		&assertion.Settlement{Subject: "red/unclaimed", Predicate: "note", Value: new(assertion.Text("markedunclaimed")), Reason: "checked"},
	)

	markers = map[string]string{
		"red/item/0003": "markedclaim", "red/item/0003:staff": "markednarrower", "Semaglutide": "markedexample",
		"red/patient": "markeddecision", "red/unclaimed": "markedunclaimed",
	}
	hash := marked.ContentHash().String()
	return markers, []string{"/v1/assertions/" + hash, "/v1/trace/" + hash, "/v1/subjects/red%2Fpatient", "/v1/subjects/red%2Funclaimed"}
}

// markerRequests are the small requests of a route, and those that its parameters allow for the marked subjects.
func markerRequests(route httpapi.ReadRoute) (targets []string) {
	for _, read := range smallReads()[route.Method+" "+route.Path] {
		targets = append(targets, read.target(route))
	}
	if route.Method != http.MethodGet || strings.Contains(route.Path, "{") {
		return targets
	}

	for _, subject := range []string{"", "red/*", "red/item/0003", "red/nickname", "red/patient", "red/unclaimed"} {
		for _, others := range []string{
			"", "limit=1000", "predicate=note", "predicate=price&lens=consensus", "predicate=price", "from=1&predicate=note", "after=0&predicate=note",
			"q=note", "q=note&by=value", "q=note&by=context", "where=note", "by=note", "path=note", "prefer={source}", "show=note&with=answers",
		} {
			params := "subject=" + subject + "&" + others
			if subject == "" {
				params = others
			}

			given, _ := url.ParseQuery(params)
			lacksOne := slices.ContainsFunc(slices.Collect(maps.Keys(given)), func(name string) bool { return !route.Takes(name) })
			wouldWait := route.Path == "/v1/watch" && !given.Has("lens") && (!given.Has("after") || subject == "red/nickname")
			if !lacksOne && !wouldWait {
				targets = append(targets, route.Path+"?"+params)
			}
		}
	}
	return targets
}

func TestTheAuditSearchFindsEveryReadThatShowsAMarker(t *testing.T) {
	s, root := newStocked(t, 2), "X-API-Key: "+rootSecret
	markers, inPaths := plantMarkers(s)

	shownBy, sent := map[string]map[string]bool{}, 0
	for _, marker := range markers {
		shownBy[marker] = map[string]bool{}
	}
	check := func(method, target string) {
		sent++
		id := fmt.Sprint("marker-", sent)
		response := s.respond(method, target, id)

		for subject, marker := range markers {
			if !strings.Contains(response, marker) {
				continue
			}

			newest := s.audited(1, root)[0]
			shownBy[marker][newest.Path] = true
			if newest.RequestID != id || s.readersOf(subject, root) == notFound {
				t.Errorf("%s %s shows %s, and the search for %s does not find it", method, target, marker, subject)
			}
		}
	}

	for _, target := range inPaths {
		check(http.MethodGet, target)
	}

	reads := map[httpapi.Route]bool{}
	for _, route := range httpapi.ReadRoutes() {
		reads[route.Route] = true
		if route.Path == "/v1/cluster/backup" { // which is an audit event
			continue
		}
		for _, target := range markerRequests(route) {
			check(route.Method, target)
		}
	}

	// The writes come last, because they change the answers. Those that are made to meet a marker are in audit_writes_test.go.
	examples := newContract(t, newFixture(t))
	byName := func(a, b httpapi.Route) int { return strings.Compare(a.Path+a.Method, b.Path+b.Method) }
	for _, route := range slices.SortedFunc(slices.Values(s.server.Routes()), byName) {
		if !reads[route] {
			target, body := examples.request(strings.ToLower(route.Method), route.Path, false)
			check(route.Method, target+" "+body)
		}
	}

	for marker, paths := range shownBy {
		if len(paths) < 5 {
			t.Errorf("%s is shown only by %v", marker, paths)
		}
	}
}

// respond returns the body of the response to a request of the root key, which may be a refusal.
func (s *stocked) respond(method, target, requestID string) string {
	target, body, _ := strings.Cut(s.names.Replace(target), " ")
	ctx, hangUp := context.WithCancel(s.t.Context())
	defer hangUp()

	r := httptest.NewRequestWithContext(ctx, method, target, strings.NewReader(body))
	r.Header.Set("X-API-Key", rootSecret)
	r.Header.Set("Content-Type", v1.MediaJSON)
	r.Header.Set(v1.HeaderRequestID, requestID)

	response := firstEvent{httptest.NewRecorder(), hangUp}
	s.server.ServeHTTP(response, r)
	return response.Body.String()
}

// The records have only the fields that 0.10 has stored.
func TestARecordIsSearchedByWhatItsRouteDeclares(t *testing.T) {
	f := newFixture(t)
	f.record(&assertion.Alias{Name: "Beinn", Canonical: "hills"})
	log, err := auditlog.Open("audit", auditlog.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	f.server.KeepAudit(log)

	for want, requests := range map[string][]string{
		foundRead: {
			"/v1/answer?subject=hills%2FBen&predicate=height", "/v1/subjects/hills/Ben", "/v1/concepts/hills/Ben", "/v1/table?entity=x&entity=hills/Ben",
			"/v1/table?subject=hills/Ben&exact=1", "/v1/follow?subject=hills/Ben&path=x", "/v1/decisions/history?subject=hills/Ben",
		},
		mayCover: {
			"/v1/decisions", "/v1/decisions/history", "/v1/feed", "/v1/directory?subject=hills/B", "/v1/search?q=x", "/v1/admin/gold",
			"/v1/answer?subject=hills", "/v1/answer?subject=Beinn", "/v1/query?subject=hills&lens=recency", "/v1/query?subject=hills&[erased]",
			"/v1/table?subject=hi", "/v1/watch?subject=hills/*", "/v1/export?[erased]", "/v1/verdicts?subject=hills/B&by=height", "/v1/follow?subject=huts",
			"/v1/decisions/report?preview=false", "/v1/sources/ab/impact", "/v1/subjects/{name}", "/v1/a-later-route?subject=lakes", "[erased]",
			"/v1/table?entity=huts&[erased]",
		},
		notFound: {
			"/v1/answer?subject=hills/Be", "/v1/query?subject=hills", "/v1/query", "/v1/audit/acts?subject=hills/Ben", "/v1/assertions/ab",
			"/v1/table?subject=hi&exact=true", "/v1/watch?subject=lakes/*", "/v1/verdicts", "/v1/sources/ab",
			"/v1/concepts/aliases", "/v1/search?q=x&subject=lakes/*", "/v1/follow?subject=lakes/Ness&scope=lakes/", "/v1/log/checkpoint",
		},
	} {
		for _, request := range requests {
			path, query, _ := strings.Cut(request, "?")
			record, _ := json.Marshal(v1.AuditRecord{Path: path, Query: query})
			log.Record("", record)

			if got := f.readersOf("hills/Ben"); got != want {
				t.Errorf("%s: %s, want %s", request, got, want)
			}
		}
	}
}

func TestWhatAResponseHasShownDecidesWhomItMayCover(t *testing.T) {
	f := newFixture(t)
	agent := "X-Agent-Id: " + strings.Repeat("ab", 32)
	f.record(fact("ann", "diagnosis", "asthma"), fact("bob", "colour", "red"), fact("cy", "size", 1))
	f.record(&assertion.Settlement{Subject: "dee", Predicate: "size", Value: new(assertion.Number(2)), Reason: "measured"})
	searchable(f)

	for _, tc := range []struct{ target, subject, want string }{
		{"/v1/search?q=colour", "bob", foundRead},
		{"/v1/search?q=colour", "ann", notFound},
		{"/v1/find?where=colour", "ann", notFound},
		{"/v1/find?where=size", "dee", mayCover},
		{"/v1/follow?subject=bob&path=colour", "ann", notFound},
		{"/v1/conflicts", "ann", notFound},
		{"/v1/predicates", "ann", notFound},
		{"/v1/decisions/report?preview=false", "ann", notFound},
		{"/v1/subjects/bob", "ann", notFound},
		{"/v1/subjects/asthma", "ann", mayCover},
	} {
		read[json.RawMessage](t, f.do(http.MethodGet, tc.target, "", agent), http.StatusOK)
		if got := f.readersOf(tc.subject); got != tc.want {
			t.Errorf("%s, searched for %s: %s, want %s", tc.target, tc.subject, got, tc.want)
		}
	}

	scan := httptest.NewRequestWithContext(f.server.MarkScan(t.Context()), http.MethodGet, "/v1/query", nil)
	scan.Header.Set(v1.HeaderAgentID, strings.Repeat("ab", 32))
	f.server.ServeHTTP(httptest.NewRecorder(), scan)
	prints(t, "a scan of the console", f.readersOf("ann"), mayCover)
}

func TestAReadMayHaveCitedAClaimThatHasExpired(t *testing.T) {
	w := withThinnedQuestions(t, newFixture(t))
	w.do(http.MethodGet, "/v1/query?predicate=level&limit=1&subject=b/thin", "", "X-Agent-Id: "+strings.Repeat("ab", 32))
	prints(t, "a read of another subject", w.readersOf("a/thin"), notFound)

	claim := fetched[v1.QueryResponse](w.fixture, "/v1/query?subject=b/thin").Assertions[0].Hash
	w.do(http.MethodGet, "/v1/assertions/"+claim.String(), "", "X-Agent-Id: "+strings.Repeat("ab", 32))
	for subject, want := range map[string]string{"a/thin": mayCover, "a/*": mayCover, "a/th": notFound, "a/whole": notFound} {
		prints(t, "a read by hash, searched for "+subject, w.readersOf(subject), want)
	}
}
