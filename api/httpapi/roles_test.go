package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestAReviewerActsUnderItsOwnKey(t *testing.T) {
	f := guarded(t)
	f.record(signed(claim(), "x"))
	reviewer := f.newKey(v1.KeyRequest{Role: assertion.RoleReviewer})
	key := "X-API-Key: " + reviewer.Secret
	for path, entry := range map[string]assertion.Entry{
		"/v1/decisions":        &assertion.Settlement{Subject: "Semaglutide", Predicate: "nausea_rate", Value: new(assertion.Number(31)), Reason: "pooled"},
		"/v1/predicates":       &assertion.Schema{Name: "nausea_rate", Values: assertion.ValuesOne},
		"/v1/concepts/aliases": &assertion.Alias{Name: "Ozempic", Canonical: "Semaglutide"},
	} {
		read[v1.AssertResponse](t, f.do(http.MethodPost, path, text(t, entry), jsonType, key), http.StatusCreated)
	}
	for _, e := range read[v1.FeedResponse](t, f.do(http.MethodGet, "/v1/feed", "", key), http.StatusOK).Events {
		if e.Kind != "assertion" && e.Authority != reviewer.ID {
			t.Errorf("the %s names %q, want %s", e.Kind, e.Authority, reviewer.ID)
		}
	}
	refusal := read[v1.Problem](t, f.do(http.MethodPost, "/v1/assert", "{}", jsonType, key), http.StatusForbidden)
	if !strings.Contains(refusal.Detail, "has the role reviewer, this takes write or admin") {
		t.Errorf("a claim is refused with: %s", refusal.Detail)
	}
}

func TestARestrictedReviewerStaysInsideItsPrefix(t *testing.T) {
	f := guarded(t)
	key := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleReviewer, SubjectPrefix: "sales/"}).Secret
	held := func(subject string) assertion.Hash {
		c := claim()
		c.Subject = subject
		f.record(&assertion.Admitted{Entry: signed(c, "x"), Admission: assertion.Admission{Quarantine: true}})
		return c.ContentHash()
	}
	ours, theirs := held("sales/q1"), held("legal/q1")
	decision := func(subject string, evidence ...assertion.Hash) string {
		return text(t, &assertion.Settlement{Subject: subject, Predicate: "nausea_rate", Value: new(assertion.Number(1)), Reason: "checked", Evidence: evidence})
	}
	for _, tc := range []struct {
		path, body string
		allowed    bool
	}{
		{"/v1/admin/quarantine/" + ours.String() + "/approve", `{"reason":"fine"}`, true},
		{"/v1/admin/quarantine/" + theirs.String() + "/reject", `{"reason":"spam"}`, false},
		{"/v1/decisions", decision("sales/q1", ours), true},
		{"/v1/decisions", decision("sales/q1", theirs), false},
		{"/v1/decisions", decision("legal/q1"), false},
		{"/v1/concepts/aliases", `{"alias":"sales/Q1","canonical":"sales/q1"}`, true},
		{"/v1/concepts/aliases", `{"alias":"legal/q1","canonical":"sales/q1"}`, false},
		{"/v1/concepts/aliases", `{"alias":"sales/q2","canonical":"legal/q1"}`, false},
		{"/v1/predicates", `{"name":"nausea_rate","values":"one"}`, false},
	} {
		w := f.do(http.MethodPost, tc.path, tc.body, jsonType, key)
		if tc.allowed && w.Code > http.StatusCreated || !tc.allowed && !strings.Contains(w.Body.String(), v1.CodeOutOfScope) {
			t.Errorf("%s %s: %d %s", tc.path, tc.body, w.Code, w.Body)
		}
	}
}
