package theft

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

const modelTime = 1_700_000_000

func write(t *testing.T, log *indextest.Log, entries ...assertion.Entry) cluster.WriteResult {
	return must(log.Write(t.Context(), cluster.Caller{}, entries...))
}

func byAdministrator(e assertion.Entry) assertion.Entry {
	return &assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: "admin"}}
}

// counted is the answer to the question from its sums, from its claims, and as a view of the past has it.
func counted(t *testing.T, log *indextest.Log) (ways [3]string) {
	log.Clock = modelTime + 1
	engine := query.New(func(ctx context.Context, c cluster.Consistency) (query.View, error) { return log.Read(ctx, c) }, nil, nil)
	for way := range ways {
		ask := query.Ask{Filter: assertion.Filter{Subject: "s", Predicate: "p"}, AgentVoices: true, Explain: way == 1}
		options := query.Options{At: modelTime}
		if way == 2 {
			options.Consistency.KnownAt = new(uint64(modelTime))
		}
		var values []string
		for _, c := range must(query.Run(t.Context(), engine, options, query.Reader.Skeptic, query.SkepticRequest{Ask: ask, Limit: 10})).Response.Claims {
			values = append(values, fmt.Sprintf("%v %.6f", c.Object, c.Share))
		}
		slices.Sort(values)
		ways[way] = fmt.Sprint(values)
	}
	return ways
}

// randomHistory has claims, copies, co-signatures, retractions, transitions and successions.
func randomHistory(r *rand.Rand) (entries []assertion.Entry) {
	who := func() string { return []string{"victim", "victim", "a", "b", "c"}[r.IntN(5)] }
	var claims []*assertion.Assertion
	for i := range 40 {
		at := uint64(modelTime - 1000 + i)
		claim := draft("s", "p", fmt.Sprint("value ", r.IntN(3)), fmt.Sprint("source ", r.IntN(3)), at)
		var earlier *assertion.Assertion
		kind := 0
		if len(claims) > 0 {
			earlier, kind = claims[r.IntN(len(claims))], r.IntN(9)
		}
		switch kind {
		case 3:
			claim.Object, claim.DerivedFrom = earlier.Object, []assertion.Hash{earlier.ContentHash()}
			fallthrough
		case 0, 1, 2:
			claims = append(claims, signed(who(), claim))
			entries = append(entries, claims[len(claims)-1])
		case 4:
			entries = append(entries, signed(who(), earlier))
		case 5, 6:
			entries = append(entries, retraction(who(), earlier, at))
		case 7:
			claim.Object, claim.SourceHash, claim.ParentHash, claim.Lifecycle = earlier.Object, earlier.SourceHash, new(earlier.ContentHash()), assertion.Rejected
			entries = append(entries, signed(who(), claim))
		case 8:
			if old, next := who(), who(); old != next {
				entries = append(entries, succession(old, next, at))
			}
		}
	}
	return entries
}

func TestRevocationLeavesWhatIsNotVoid(t *testing.T) {
	t.Parallel()
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 1))
		log, together, clean := indextest.New(t, modelTime), indextest.New(t, modelTime), indextest.New(t, modelTime)
		entries, places, stored := randomHistory(r), []assertion.Position{}, []bool{}
		for _, e := range entries {
			result := write(t, log, e)
			places, stored = append(places, assertion.Position{Index: result.Index}), append(stored, result.Results[0].Outcome.Stored())
		}
		revocation := func(after assertion.Position) assertion.Entry {
			return byAdministrator(&assertion.Revocation{AgentID: claimtest.Agent("victim"), After: (*assertion.LogPoint)(&after)})
		}
		point := r.IntN(len(entries))
		write(t, log, revocation(places[r.IntN(len(entries))]))
		write(t, log, revocation(places[point]))
		// In one batch, a revocation must find what is not committed yet.
		write(t, together, append(slices.Clone(entries), revocation(assertion.Position{Index: places[0].Index, Offset: uint16(point)}))...)

		view := must(log.Read(t.Context(), cluster.Consistency{}))
		keys := view.Keys()
		if err := view.Close(); err != nil {
			t.Fatal(err)
		}
		for i, e := range entries {
			void := slices.ContainsFunc(assertion.Signers(e), func(key assertion.AgentID) bool { return i > point && keys.Revoked(key) })
			if stored[i] && !void {
				write(t, clean, e)
			}
		}
		got, want := counted(t, log), counted(t, clean)
		if got != counted(t, together) || got != [3]string{want[1], want[1], want[1]} {
			t.Errorf("seed %d: the answers are %q, in one batch %q, and without what is void %q", seed, got, counted(t, together), want)
		}
	}
}
