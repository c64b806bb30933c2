package httpapi_test

import (
	"net/http"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestADateMeansTheEndOfThatDay(t *testing.T) {
	f := newFixture(t)
	const midnight = now - now%86400 // 2027-01-15 begins
	for _, at := range []uint64{midnight - 1, midnight, now + 60} {
		f.put(signed(claim(func(a *assertion.Assertion) { a.Timestamp = at }), "x"))
	}
	for query, want := range map[string]int{
		"as_of=2027-01-13": 0, "as_of=2027-01-14": 1, "as_of=2027-01-15": 2, "as_of=2030-01-01": 3,
		"known_at=2027-01-14": 0, "known_at=2027-01-15": 3, "known_at=2030-01-01": 3,
	} {
		if got := read[v1.QueryResponse](t, f.get("/v1/query?"+query), http.StatusOK).Assertions; len(got) != want {
			t.Errorf("%s lists %d claims, want %d", query, len(got), want)
		}
	}
	day := read[v1.DiffResponse](t, f.get("/v1/diff?from=2027-01-14&to=2027-01-14"), http.StatusOK)
	if day.From != midnight-86400 || day.To != midnight-1 {
		t.Errorf("the diff of one day goes from %d to %d", day.From, day.To)
	}
}

func TestAFutureDateAppliesItsPeriods(t *testing.T) {
	f := newFixture(t)
	for fare, period := range map[float64]string{6: `{"valid_until":"2028-03-01"}`, 8: `{"valid_from":"2028-03-01"}`} {
		f.put(signed(claim(func(a *assertion.Assertion) {
			a.Subject, a.Predicate, a.Object, a.SourceMetadata, a.Timestamp = "ferry", "fare", assertion.Number(fare), []byte(period), now-9*86400
		}), "x"))
	}
	for when, want := range map[string]string{"as_of=2027-01-15": "6", "as_of=2028-02-29": "6", "as_of=2028-03-01": "8", "known_at=2028-03-01": "6"} {
		got := read[v1.AnswerResponse](t, f.get("/v1/answer?subject=ferry&predicate=fare&receipt=true&"+when), http.StatusOK)
		if _, err := receipt.Verify(got.Receipt); got.Text != want || err != nil {
			t.Errorf("%s: the fare is %s, want %s (%v)", when, got.Text, want, err)
		}
	}
	for selection, want := range map[string]int{"to=2028-03-01&subject=ferry": 1, "to=2028-03-01": 1, "to=2028-02-29": 0} {
		got := read[v1.DiffResponse](t, f.get("/v1/diff?axis=as_of&from=2027-01-15&"+selection), http.StatusOK).Questions
		if len(got) != want || want > 0 && !got[0].Changed {
			t.Errorf("the diff %s has %+v", selection, got)
		}
	}
}

func TestADiffByTimestampsIncludesItsFirstDay(t *testing.T) {
	f := newFixture(t)
	const firstOfJuly = 1751328000 // 2025, at midnight
	f.put(signed(claim(func(a *assertion.Assertion) { a.Subject, a.Timestamp = "ferry", firstOfJuly }), "x"))
	for from, want := range map[string]int{"2025-07": 1, "2025-07-01": 1, "2025-07-02": 0, "2025-07-01T00:00:00Z": 0} {
		got := read[v1.DiffResponse](t, f.get("/v1/diff?axis=as_of&to=2025-07&from="+from), http.StatusOK).Questions
		if len(got) != want {
			t.Errorf("the diff from %s has %d questions, want %d", from, len(got), want)
		}
	}
}
