package query_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/lens/truth"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func writeComputed(f *querytest.Fixture, kind assertion.Kind, result interface{ Encode() ([]byte, error) }) {
	data, err := result.Encode()
	if err != nil {
		f.Fatal(err)
	}
	f.Write(&assertion.Computed{Of: kind, Index: f.Store.Entries, Data: data})
}

func trustScores(r query.Reader, _ struct{}) (*trust.Scores, error) { return r.TrustScores() }

// watchedResults counts the reads of whole results, and may fail to say where the newest is.
type watchedResults struct {
	query.View
	reads   *int
	failure error
}

func (v watchedResults) Computed(k assertion.Kind) (assertion.Recorded[*assertion.Computed], bool, error) {
	*v.reads++
	return v.View.Computed(k)
}

func (v watchedResults) ComputedAt(k assertion.Kind) (assertion.Position, bool, error) {
	at, ok, err := v.View.ComputedAt(k)
	return at, ok, errors.Join(err, v.failure)
}

func TestTrustIsDecodedOnceAndFollowsTheLog(t *testing.T) {
	f, reads := querytest.New(t), 0
	if got := querytest.Run(f, trustScores, struct{}{}); got != nil {
		t.Fatalf("before any computation the scores are %+v", got)
	}
	f.Wrap = func(v query.View) query.View { return watchedResults{v, &reads, nil} }
	stored := func(r query.Reader, _ struct{}) (*trust.Scores, error) { return r.Engine.Scores(r.View) }
	for rounds := 1; rounds <= 2; rounds++ {
		writeComputed(f, assertion.KindTrust, &trust.Scores{Rounds: rounds, Agents: []trust.Agent{}, Records: []trust.Record{}})
		first, second := querytest.Run(f, stored, struct{}{}), querytest.Run(f, stored, struct{}{})
		if first.Rounds != rounds || second != first || reads != rounds {
			t.Errorf("computation %d gives %+v and %+v after %d reads", rounds, first, second, reads)
		}
	}
	for at, want := range map[uint64]int{now + 10: 1, now + 20: 2} {
		f.Options.Consistency.KnownAt = &at
		if got := querytest.Run(f, trustScores, struct{}{}); got.Rounds != want {
			t.Errorf("at %d the scores are those of computation %d, want %d", at, got.Rounds, want)
		}
	}
	f.Options.Consistency.KnownAt = nil
	failure := errors.New("the disk has failed")
	f.Wrap = func(v query.View) query.View { return watchedResults{v, &reads, failure} }
	if _, err := querytest.Try(f, trustScores, struct{}{}); !errors.Is(err, failure) {
		t.Errorf("a failed read gives %v", err)
	}
	f.Wrap = nil
	f.Write(&assertion.Computed{Of: assertion.KindTrust, Index: 3, Data: []byte{0xff}})
	if _, err := querytest.Try(f, trustScores, struct{}{}); !errors.Is(err, trust.ErrEncoding) || !strings.Contains(err.Error(), "of log index 4") {
		t.Errorf("damaged scores give %v", err)
	}
}

func TestALensGetsOnlyTheComputedResultThatItNeeds(t *testing.T) {
	f := querytest.New(t)
	writeComputed(f, assertion.KindTrust, &trust.Scores{Agents: []trust.Agent{}, Records: []trust.Record{}})
	writeComputed(f, assertion.KindTruth, &truth.Model{Predicates: []truth.Predicate{}, Agents: []truth.Agent{}, Records: []truth.Record{}, Copies: []truth.Copy{}})
	a := querytest.Ask("Ozempic", "dose")
	a.Explain = true
	for _, name := range []string{"skeptic", "trust", "truth"} {
		e := querytest.Run(f, query.Reader.Query, query.Request{Ask: a, Lens: f.Lens(name), Limit: 1}).Resolution.Explanation
		trusts, learns, w := name == "trust", name == "truth", e.Weights[0]
		if (e.TrustHash != nil && !e.TrustHash.IsZero()) != trusts || (w.Trust != nil) != trusts ||
			(e.TruthHash != nil && !e.TruthHash.IsZero()) != learns || (w.Reliability != nil) != learns {
			t.Errorf("%s explains %s", name, querytest.AsJSON(e))
		}
	}
}
