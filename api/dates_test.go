package api_test

import (
	"net/http"
	"testing"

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
		"as_of=2027-01-13": 0, "as_of=2027-01-14": 1, "as_of=2027-01-15": 2, "as_of=2030-01-01": 2,
		"known_at=2027-01-14": 0, "known_at=2027-01-15": 3,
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
