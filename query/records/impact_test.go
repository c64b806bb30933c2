package records_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/records"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const now = querytest.Now

func TestImpactIsOnTheAnswer(t *testing.T) {
	f := querytest.New(t)
	advert := querytest.Rent("loft", 700, "advert", now-100)
	f.Write(advert, &assertion.Settlement{Subject: "loft", Predicate: "rent", Value: new(assertion.Number(720)), Reason: "a test"})
	f.Write(querytest.Says("loft", "street", "Mill Road", "advert"),
		querytest.Says("loft", "notice", "14 days", "advert"), querytest.Says("loft", "notice", "14 days", "lease"), querytest.Says("loft", "notice", "14 days", "agent"),
		querytest.Says("barn", "notice", "14 days", "advert"), querytest.Rent("barn", 0, "lease", now-100, func(a *assertion.Assertion) {
			a.Predicate, a.Object, a.Confidence = "notice", assertion.Text("2 weeks"), 0.5
		}))
	got := map[string]string{}
	for _, q := range querytest.Run(f, records.Impact, records.ImpactRequest{Source: advert.SourceHash, Lens: f.Lens("skeptic"), Limit: 10}).Questions {
		got[q.Subject+" "+q.Predicate] = fmt.Sprintf("%s/%s/%t", q.WithText, q.WithoutText, q.Changes)
	}
	for question, want := range map[string]string{"loft rent": "720/720/false", "loft street": "Mill Road//true", "barn notice": "14 days/2 weeks/false"} {
		if got[question] != want {
			t.Errorf("%s: %s, want %s", question, got[question], want)
		}
	}
}

func TestImpactCountsAllQuestionsAndListsTheChangedOnesFirst(t *testing.T) {
	f := querytest.Empty(t)
	var entries []assertion.Entry
	for i := range 150 {
		flat := fmt.Sprintf("flat %03d", i)
		entries = append(entries, querytest.Rent(flat, 700, "advert", now-1000+uint64(i)))
		if i >= 30 {
			entries = append(entries, querytest.Rent(flat, 700, "lease", now))
		}
	}
	f.Write(entries...)

	req := records.ImpactRequest{Source: querytest.Rent("", 0, "advert", now).SourceHash, Lens: f.Lens("skeptic"), Offset: 20, Limit: 20}
	got := querytest.Run(f, records.Impact, req)
	if got.Compared != 150 || got.Changed != 30 || got.Truncated || got.NextCursor != "40" || !got.Questions[9].Changes || got.Questions[10].Changes {
		t.Errorf("the second page is %s", querytest.AsJSON(got))
	}
}

func TestRetractedClaimsTakeNoRoomInAnImpact(t *testing.T) {
	f := querytest.Empty(t)
	gone := querytest.Rent("cellar", 100, "list", now-10)
	f.Write(querytest.Rent("loft", 700, "list", now-100), querytest.Rent("barn", 300, "list", now-100), gone)
	step := querytest.Edition("list", now-5, func(e *assertion.ImportStep) {
		e.Action, e.Hashes = assertion.ImportGone, []assertion.Hash{gone.ContentHash()}
	})
	f.Write(step, querytest.Edition("list", now-5, func(e *assertion.ImportStep) { e.Hashes = []assertion.Hash{step.Hash()} }))

	for most, want := range map[int]string{3: "3 claims, 2 changed, false", 2: "2 claims, 2 changed, false", 1: "1 claims, 1 changed, true"} {
		got := querytest.Run(f, records.Impact, records.ImpactRequest{Source: gone.SourceHash, Lens: f.Lens("skeptic"), Limit: 10, MaxClaims: most})
		if text := fmt.Sprintf("%d claims, %d changed, %t", got.Claims, got.Changed, got.Truncated); text != want {
			t.Errorf("with room for %d: %s, want %s", most, text, want)
		}
	}
}
