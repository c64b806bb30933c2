package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// statedBy is a claim whose source is its signer's own.
func statedBy(who, subject string, value float64) *assertion.Assertion {
	return signed(claim(func(a *assertion.Assertion) {
		a.Subject, a.Object, a.SourceHash = subject, assertion.Number(value), assertion.Hash(claimtest.Agent(who))
	}), who)
}

func (f *fixture) settleOnOne(subject string) {
	s := &assertion.Settlement{Subject: subject, Predicate: "nausea_rate", Value: new(assertion.Number(1)), Reason: "agreed"}
	if w := f.do(http.MethodPost, "/v1/decisions", text(f.t, s), jsonType, asRoot); w.Code >= http.StatusMultipleChoices {
		f.t.Fatalf("%d %s", w.Code, w.Body)
	}
}

// The log of a copy cannot tell how these questions stood when they were decided.
func TestAnImportKeepsTheStateOfADecision(t *testing.T) {
	ann, ben, rival := statedBy("ann", "Kiln", 1), statedBy("ben", "Kiln", 1), statedBy("cleo", "Kiln", 2)
	for name, c := range map[string]struct {
		before, after []assertion.Entry
		want          string
	}{
		"a supporter was revoked before": {
			before: []assertion.Entry{&assertion.Admitted{Admission: assertion.Admission{Authority: "root"},
				Entry: &assertion.Revocation{AgentID: claimtest.Agent("ben"), Timestamp: now, After: &assertion.LogPoint{}}}},
			want: v1.VerdictSettled,
		},
		"a supporter is erased": {
			after: []assertion.Entry{&assertion.Erasure{ID: "1", Reason: "asked", Claims: []assertion.Hash{ben.ContentHash()}}},
			want:  v1.VerdictChallenged,
		},
		"an alias brings a rival while another leaves": {
			before: []assertion.Entry{statedBy("dan", "Oven", 2)},
			after:  []assertion.Entry{retraction("cleo", rival.ContentHash()), &assertion.Alias{Name: "Oven", Canonical: "Kiln"}},
			want:   v1.VerdictChallenged,
		},
	} {
		origin := waryNode(t, true)
		origin.record(ann, ben, rival)
		for _, e := range c.before {
			origin.record(e)
		}
		origin.settleOnOne("Kiln")
		for _, e := range c.after {
			origin.record(e)
		}
		importAll(t, t, origin, origin, "", 500)
		if got, copied := origin.answerOn("Kiln").Verdict, imported(t, t, origin, "", true, 500).answerOn("Kiln").Verdict; got != c.want || copied != c.want {
			t.Errorf("%s: %s in the origin and %s in the copy, want %s", name, got, copied, c.want)
		}
	}
}

func TestWhoIsShownTheStateOfADecision(t *testing.T) {
	f := waryNode(t, true)
	f.newKey(v1.KeyRequest{Name: "b", Role: assertion.RoleReadOnly, SubjectPrefix: "b/"})
	own, foreign := statedBy("ann", "a/kiln", 1), statedBy("ben", "b/kiln", 2)
	f.record(own, foreign, statedBy("ann", "a/oven", 1), &assertion.Alias{Name: "b/kiln", Canonical: "a/kiln"})
	f.settleOnOne("a/kiln")
	f.settleOnOne("a/oven")
	for target, want := range map[string]int{"/v1/export?states=true": 2, "/v1/export?states=true&subject=a/*": 1, "/v1/export": 2, "/v1/feed": 0} {
		body := f.do(http.MethodGet, target, "", asRoot).Body.String()
		if got := strings.Count(body, `"state":{`); got != want || !strings.Contains(body, `"sourced"`) {
			t.Errorf("%s has %d states, want %d:\n%s", target, got, want, body)
		}
	}
}

func TestRepeatingADecisionAnswersALossButNoRival(t *testing.T) {
	f, ben := waryNode(t, true), statedBy("ben", "Kiln", 1)
	f.record(statedBy("ann", "Kiln", 1), ben)
	f.settleOnOne("Kiln")
	for _, step := range []struct {
		change assertion.Entry
		want   string
	}{{retraction("ben", ben.ContentHash()), v1.VerdictSettled}, {statedBy("cleo", "Kiln", 2), v1.VerdictChallenged}} {
		f.record(step.change)
		before := f.answerOn("Kiln").Verdict
		f.settleOnOne("Kiln")
		if after := f.answerOn("Kiln").Verdict; before != v1.VerdictChallenged || after != step.want {
			t.Errorf("after a %s it is %s, and then %s; want %s", step.change.Kind(), before, after, step.want)
		}
	}
}
