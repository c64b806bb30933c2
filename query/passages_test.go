package query_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// fateOf says what has become of a passage, and of the claims that were drawn from it.
func fateOf(f *querytest.Fixture, passage *assertion.Assertion) string {
	f.Helper()
	a := querytest.Ask(passage.Subject, passage.Predicate)
	direct := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens})
	if strings.Contains(direct.Reason, "nothing contradicts") || direct.Status == "Unanimous" || direct.Shown[0].Verdict != "" {
		f.Errorf("the passage passes as uncontradicted: %s", querytest.AsJSON(direct))
	}
	text := direct.Verdict
	for _, d := range querytest.Run(f, func(r query.Reader, a query.Ask) ([]v1.Drawn, error) {
		q, _, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
		if err != nil {
			return nil, err
		}
		return r.DrawnFrom(&q, &v1.Answer{Verdict: v1.VerdictQuotation})
	}, a) {
		text += fmt.Sprintf("; %s: %s", d.Label(), d.Answer.Text)
	}
	return text
}

func TestAPassageKnowsWhatBecameOfItsClaims(t *testing.T) {
	type entries = []assertion.Entry
	passage := querytest.Passages("a/", "chat", "I live in Graz.")[0]
	graz := querytest.Extracted(passage, "a/ann", "city", "Graz", func(a *assertion.Assertion) { a.Timestamp = now - 1e6 })
	porto, gone := querytest.Says("a/ann", "city", "Porto", "mail"), querytest.Supersede(graz, assertion.Retracts, now)
	many := &assertion.Schema{Name: "city", Values: assertion.ValuesMany}
	denial := querytest.Offer("a/ann", "city", assertion.Text("graz"), "mail", `{"denies":true}`)
	decided := func(city string) assertion.Entry {
		return &assertion.Settlement{Subject: "a/ann", Predicate: "city", Value: new(assertion.Text(city)), Reason: "asked"}
	}
	for name, c := range map[string]struct {
		entries entries
		want    string
	}{
		"nothing was drawn":      {nil, "quotation"},
		"it holds":               {entries{graz}, "quotation; current: Graz"},
		"it was updated":         {entries{graz, gone, porto}, "outdated; now: Porto"},
		"it was forgotten":       {entries{graz, gone}, "outdated; now: "},
		"it has come back":       {entries{graz, gone, querytest.Says("a/ann", "city", "GRAZ", "mail")}, "quotation; current: GRAZ"},
		"it was overtaken":       {entries{graz, porto, &assertion.Schema{Name: "city", Values: assertion.ValuesOne, Changes: true}}, "outdated; now: Porto"},
		"it is tied":             {entries{graz, porto}, "disputed; disputed: Porto or Graz"},
		"it is outvoted":         {entries{graz, porto, querytest.Says("a/ann", "city", "Porto", "map")}, "disputed; disputed: Porto"},
		"under another name":     {entries{graz, querytest.Says("a/A.", "city", "Porto", "map"), &assertion.Alias{Name: "a/A.", Canonical: "a/ann"}}, "disputed; disputed: Porto or Graz"},
		"in another scope":       {entries{graz, querytest.Extracted(passage, "b/bob", "city", "Linz"), querytest.Says("b/bob", "city", "Wels", "map")}, "quotation; current: Graz"},
		"one of many":            {entries{graz, porto, many}, "quotation; current: Porto, Graz"},
		"one of many is denied":  {entries{graz, porto, many, denial, querytest.Says("a/ann", "city", "Porto", "map")}, "disputed; disputed: Porto; Graz or not Graz"},
		"a decision upholds it":  {entries{graz, porto, decided("Graz")}, "quotation; current: Graz"},
		"a decision rejects it":  {entries{graz, porto, decided("Porto")}, "disputed; disputed: Porto"},
		"the worst comes first":  {entries{querytest.Extracted(passage, "a/ann", "land", "Styria"), graz, gone}, "outdated; now: ; current: Styria"},
		"its period has ended":   {entries{querytest.Extracted(passage, "a/ann", "city", "Graz", withMetadata(`{"valid_until":"2001"}`)), porto}, "outdated; now: Porto"},
		"its period is to come":  {entries{querytest.Extracted(passage, "a/ann", "city", "Graz", withMetadata(`{"valid_from":"2101"}`)), porto}, "quotation; current: Porto"},
		"it denies another city": {entries{querytest.Extracted(passage, "a/ann", "city", "Linz", withMetadata(`{"denies":true}`)), porto}, "quotation; current: Porto"},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			f.Options.Scope = "a/"
			f.Write(append(entries{passage}, c.entries...)...)
			if got := fateOf(f, passage); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestAPassageWithVeryManyClaimsSaysThatItLeavesSomeOut(t *testing.T) {
	for _, n := range []int{10, 11, 200, 201} {
		f, passage := querytest.Empty(t), querytest.Passages("", "list", "Many things.")[0]
		entries := []assertion.Entry{passage}
		for i := range n {
			entries = append(entries, querytest.Extracted(passage, fmt.Sprint("thing ", i), "is", "there"))
		}
		f.Write(entries...)
		got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask(passage.Subject, passage.Predicate), Lens: query.ParsedDefaultLens})
		if got.Unlisted != min(n, 200)-10 || got.Truncated != (n > 200) {
			t.Errorf("of %d claims, %d are unlisted, and truncated is %t", n, got.Unlisted, got.Truncated)
		}
	}
}
