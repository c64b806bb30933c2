package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

const inAnnsScope = v1.HeaderScope + ": ann%2F"

// textAgent is the agent of signed(…, "x").
var textAgent = signed(claim(), "x").Signatures[0].AgentID

var examplePassage = signed(claim(func(a *assertion.Assertion) {
	a.Predicate, a.Object = assertion.PassagePredicate, assertion.Text("Hello")
}), "x")

// storeText stores messages in the scope ann/.
func (f *fixture) storeText(messages ...string) v1.TextResponse {
	f.t.Helper()
	req := v1.TextRequest{AgentID: textAgent, Source: "diary"}
	for _, m := range messages {
		req.Messages = append(req.Messages, v1.TextMessage{Text: m})
	}
	got := read[v1.TextResponse](f.t, f.do(http.MethodPost, "/v1/texts/prepare", text(f.t, req), jsonType, inAnnsScope), http.StatusOK)
	for _, passage := range got.Passages {
		f.put(signed(&passage, "x"))
	}
	return got
}

func TestPassagesStayOutOfListsAndCounts(t *testing.T) {
	f := newFixture(t)
	f.cite("ann/tea", "brew_time", "tin")
	f.cite("ann/yam", "brew_time", "tin")
	stored := f.storeText("ann/tea", "Tea again.", "And again.")
	rival := stored.Passages[0]
	rival.Object, rival.SourceHash = assertion.Text("other words"), assertion.Hash{7}
	f.put(signed(&rival, "y"))
	for _, target := range []string{
		"/v1/subjects", "/v1/predicates", "/v1/directory", "/v1/directory?subject=ann/*", "/v1/table", "/v1/conflicts", "/v1/lint",
		"/v1/subjects/ann", "/v1/subjects/ann%2Ftea", "/v1/subjects/ann%2Ftext", "/v1/query?predicate=passage",
		"/v1/answer?predicate=x&subject=ann/text:" + stored.ID, fmt.Sprintf("/v1/diff?subject=ann/*&from=1&to=%d&axis=as_of", now),
	} {
		got := f.do(http.MethodGet, target, "")
		if body := got.Body.String(); got.Code != http.StatusOK || strings.Contains(body, assertion.PassagePredicate) || strings.Contains(body, stored.ID+"#") {
			t.Errorf("%s: %d %s", target, got.Code, body)
		}
	}
	prints(t, "questions with a verdict", fetched[v1.VerdictsResponse](f, "/v1/verdicts").Counts.Total, "2")
	var paged []string
	for cursor, more := "", true; more; more = cursor != "" {
		page := fetched[v1.SubjectsResponse](f, "/v1/subjects?limit=1"+cursor)
		for _, s := range page.Subjects {
			paged = append(paged, s.Subject)
		}
		cursor = page.NextCursor
		if cursor != "" {
			cursor = "&cursor=" + cursor
		}
	}
	prints(t, "page by page", paged, "[ann/tea ann/yam]")
	prints(t, "asked for by name", len(fetched[v1.QueryResponse](f, "/v1/query?predicate="+assertion.PassagePredicate).Assertions), "4")
}

func TestNamesOfAgentsStayOutOfTablesAndCounts(t *testing.T) {
	f := newFixture(t)
	agent := assertion.AgentSubjectPrefix + textAgent.String()
	f.cite("tea", "brew_time", "tin")
	f.cite(agent, "name", "badge")
	for target, listed := range map[string]bool{
		"/v1/table": false, "/v1/table?subject=a*": false, "/v1/table?limit=5": false, "/v1/verdicts": false, "/v1/source-report": false,
		"/v1/table?subject=agent:*": true, "/v1/table?subject=" + agent: true, "/v1/verdicts?subject=agent:*": true,
		"/v1/source-report?subject=agent:*": true,
	} {
		got := f.do(http.MethodGet, target, "")
		if body := got.Body.String(); got.Code != http.StatusOK || strings.Contains(body, `"predicate":"name"`) != listed || !listed && strings.Contains(body, agent) {
			t.Errorf("%s: %d %s", target, got.Code, body)
		}
	}
	f.cite("tea", "name", "tin")
	f.cite(agent, "role", "tin")
	for target, listed := range map[string]bool{"/v1/table": true, "/v1/subjects": true, "/v1/table?show=name": false, "/v1/table?sort=name&show=name": false} {
		if got := f.do(http.MethodGet, target, ""); got.Code != http.StatusOK || strings.Contains(got.Body.String(), agent) != listed {
			t.Errorf("%s: %d %s", target, got.Code, got.Body)
		}
	}
	prints(t, "questions with a verdict", fetched[v1.VerdictsResponse](f, "/v1/verdicts").Counts.Total, "3")
}

func TestForgettingReportsADecisionWithoutClaims(t *testing.T) {
	f := newFixture(t)
	for _, subject := range []string{"ann/gate", "ben/gate"} {
		f.record(&assertion.Settlement{Subject: subject, Predicate: "colour", Value: new(assertion.Text("green")), Reason: "seen"})
	}
	for _, req := range []v1.ForgetRequest{{All: true}, {Subject: "ann/gate", Predicate: "colour"}} {
		for _, req.Erase = range []bool{false, true} {
			req.AgentID = textAgent
			got := read[v1.ForgetResponse](t, f.do(http.MethodPost, "/v1/forget/prepare", text(t, req), jsonType, inAnnsScope), http.StatusOK)
			if len(got.Others) != 1 || got.Others[0].Subject != "ann/gate" || got.Others[0].Source != "a decision" {
				t.Errorf("%+v: got %+v, want the decision on ann/gate", req, got.Others)
			}
		}
	}
}

func TestTheScopeHeaderRestrictsLikeAKey(t *testing.T) {
	f := newFixture(t)
	f.cite("ann/tea", "brew_time", "tin")
	f.cite("bob/tea", "steep_time", "box")
	got := f.do(http.MethodGet, "/v1/directory", "", inAnnsScope)
	if body := got.Body.String(); !strings.Contains(body, "brew_time") || strings.Contains(body, "steep_time") || got.Header().Get(v1.HeaderScope) != "ann%2F" {
		t.Errorf("%v %s", got.Header(), body)
	}
	for _, target := range []string{"/v1/subjects/bob%2Ftea", "/v1/cluster", "/v1/answer?subject=bob/tea&predicate=steep_time&aliases=false"} {
		refused(t, f.do(http.MethodGet, target, "", inAnnsScope), http.StatusForbidden, v1.CodeOutOfScope)
	}
	refused(t, f.do(http.MethodGet, "/v1/directory", "", v1.HeaderScope+": %zz"), http.StatusBadRequest, v1.CodeInvalidParameter)
	refused(t, f.do(http.MethodPost, "/v1/forget/prepare", `{"all":true,"agent_id":"`+textAgent.String()+`"}`, jsonType), http.StatusBadRequest, assertion.CodeSubjectInvalid)

	f = guarded(t)
	key := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "bob/"}).Secret
	refused(t, f.do(http.MethodGet, "/v1/directory", "", inAnnsScope, key), http.StatusForbidden, v1.CodeOutOfScope)
}
