package ingest_test

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
)

// countsOf is the reason of a result that does not count, or else its field counts in JSON.
func countsOf(counts *bool, why *v1.WhyNot) string {
	if counts != nil && !*counts {
		return string(why.Reason)
	}
	text, _ := json.Marshal(counts)
	return string(text)
}

func TestAResponseSaysWhetherTheWriteCounts(t *testing.T) {
	earlier := func(a *assertion.Assertion) { a.Timestamp-- }
	red, blue := says("ann", "door", "red"), says("ann", "door", "blue")
	for _, c := range []struct {
		request ingest.Request
		claim   *assertion.Assertion
		want    string
	}{
		{ingest.Request{}, says("ann", "door", "green"), "null"},
		{ingest.Request{}, blue, "true"},
		{ingest.Request{}, red, "newer_statement"},
		{ingest.Request{}, says("ann", "door", "green", earlier), "slower_clock"},
		{ingest.Request{NoHints: true}, red, "null"},
	} {
		body, _ := json.Marshal(c.claim)
		f := newFixture(t).holds(red, blue)
		single, err := f.Assert(t.Context(), c.request, body)
		f.must(err)
		batch, err := newFixture(t).holds(red, blue).AssertBatch(t.Context(), c.request, []ingest.Line{{Number: 1, Text: []byte("{")}, {Number: 2, Text: body}})
		f.must(err)
		batch.Shorten()
		f.must(batch.Expand())

		line := batch.Results[1]
		if countsOf(single.Counts, single.WhyNot) != c.want || countsOf(line.Counts, line.WhyNot) != c.want {
			t.Errorf("want %s: %+v, and in a batch %+v", c.want, single, line)
		}
	}

	f := newFixture(t).holds(says("ann", "door", "red", earlier), red)
	answer, err := f.Put(t.Context(), ingest.Request{}, retracts("ann", red))
	f.must(err)
	if got := countsOf(answer.Counts, answer.WhyNot); got != "still_stated" {
		t.Errorf("a retraction: %s", got)
	}
}

// farBehind is the store of a node that does not catch up with its leader.
type farBehind struct{}

func (farBehind) Write(context.Context, cluster.Caller, ...assertion.Entry) (cluster.WriteResult, error) {
	return cluster.WriteResult{Index: 99, Results: []cluster.Result{{Outcome: cluster.Created}}}, nil
}

func (farBehind) ExpirySetting() expiry.State { return expiry.State{} }

func (farBehind) WaitApplied(context.Context, uint64) error { return cluster.ErrMinIndex }

func TestANodeThatIsBehindDoesNotGuessWhetherAWriteCounts(t *testing.T) {
	f := newFixture(t, func(c *ingest.Config) { c.Store = farBehind{} })
	body, _ := json.Marshal(says("ann", "door", "red"))
	answer, err := f.Assert(t.Context(), ingest.Request{}, body)
	f.must(err)
	if answer.Status != v1.StatusCreated || countsOf(answer.Counts, answer.WhyNot) != "unchecked" {
		t.Errorf("%+v", answer)
	}
}
