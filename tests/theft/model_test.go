package theft

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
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
	defer func() { log.Clock = modelTime }()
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

// recording gives each entry a log index of its own, and keeps those that were stored.
type recording struct {
	*historytest.Index
	stored []assertion.Recorded[assertion.Entry]
}

func (r *recording) Decide(decision assertion.Entry) bool { return r.Write(kindtest.Unaided(decision)) }

func (r *recording) Write(entries ...assertion.Entry) bool {
	before := len(r.stored)
	for _, e := range entries {
		at := r.Log.Clock
		if r.Index.Write(e) {
			r.stored = append(r.stored, assertion.Recorded[assertion.Entry]{Entry: e, Commit: assertion.Commit{Position: assertion.Position{Index: r.Log.Entries}, At: at}})
		}
	}
	return len(r.stored) > before
}

func signersOf(e assertion.Entry) []assertion.AgentID {
	if claims := kindtest.ClaimsIn(e); len(claims) > 0 {
		return assertion.Signers(claims[0])
	}
	if tombstone, ok := e.(*assertion.Tombstone); ok {
		return assertion.Signers(tombstone.StandIn())
	}
	return assertion.Signers(kindtest.Unwrapped(e))
}

func TestRevocationLeavesWhatIsNotVoid(t *testing.T) {
	t.Parallel()
	profile := kindtest.Profile{Subjects: []string{"s"}, Predicates: []string{"p"}, Signers: []string{"victim", "victim", "a", "b", "c"},
		Weights: map[string]int{"cosignature": 15, "retraction": 20, "rotation": 15, "copy": 20, "transition": 15}}.
		Excluding("the test revokes a key itself", "revocation").
		Excluding("the model cannot leave out half of an entry", "two signers").
		Excluding("it names positions or states of its own log, so it cannot be copied to another", "conditional write", "conditional decision",
			"publication", "erasure", "erasure of a name", "expiry")

	kindtest.EachSeed(t, 30, func(t *testing.T, seed uint64) {
		log, together, clean := indextest.New(t, modelTime-1000), indextest.New(t, modelTime), indextest.New(t, modelTime)
		recorded := &recording{Index: &historytest.Index{T: t, Log: log, Tick: 1}}
		h := kindtest.NewHistory(t, recorded, kindtest.Seeded(seed), profile)
		h.Steps(40)

		entries := recorded.stored
		point := kindtest.Pick(h.Random, entries...).Commit.Index
		for _, after := range []uint64{kindtest.Pick(h.Random, entries...).Commit.Index, point} {
			h.Note("revoke the victim's first key after entry %d", after)
			recorded.Write(byAdministrator(&assertion.Revocation{AgentID: claimtest.Agent("victim"), After: new(assertion.LogPoint(assertion.EndOf(after)))}))
		}
		// In one batch, a revocation must find what is not committed yet.
		if err := together.Replay(recorded.stored...); err != nil {
			t.Fatal(err)
		}

		view := must(log.Read(t.Context(), cluster.Consistency{}))
		keys := view.Keys()
		if err := view.Close(); err != nil {
			t.Fatal(err)
		}

		for _, r := range entries {
			if r.Commit.Index <= point || !slices.ContainsFunc(signersOf(r.Entry), keys.Revoked) {
				clean.Clock = r.Commit.At
				write(t, clean, r.Entry)
			}
		}

		for _, when := range []string{"before", "after"} {
			got, want := counted(t, log), counted(t, clean)
			if got != counted(t, together) || got != [3]string{want[1], want[1], want[1]} {
				t.Fatalf("%s the slices, the answers are %q, in one batch %q, and without what is void %q", when, got, counted(t, together), want)
			}
			recorded.Slice(kindtest.AllSteps)
			(&historytest.Index{T: t, Log: together}).Slice(kindtest.AllSteps)
		}
	})
}
