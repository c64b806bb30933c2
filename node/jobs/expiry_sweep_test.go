package jobs_test

import (
	"context"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// expiring is an index with ten updates of the subject "tank", all of one value.
type expiring struct {
	*indextest.Log
	t       *testing.T
	updates []*assertion.Assertion
	// beforeStep, if set, is called once between the planning of a step and its entry in the log.
	beforeStep func()
}

func newExpiring(t *testing.T) *expiring {
	x := &expiring{Log: indextest.New(t, 1_800_000_000), t: t}
	x.updates = x.update("tank", 10)
	return x
}

func (x *expiring) write(entries ...assertion.Entry) {
	x.t.Helper()
	result, err := x.Write(x.t.Context(), cluster.Caller{}, entries...)
	if err != nil || !result.Results[0].Outcome.Stored() {
		x.t.Fatalf("%T: %+v, %v", entries[0], result, err)
	}
	x.Clock++
}

func (x *expiring) update(subject string, times int) (claims []*assertion.Assertion) {
	for range times {
		claims = append(claims, expirytest.Update(subject, 1, x.Clock))
		x.write(claims[len(claims)-1])
	}
	return claims
}

func (x *expiring) Expire(ctx context.Context, step *expiry.Step) error {
	if before := x.beforeStep; before != nil {
		x.beforeStep = nil
		before()
	}
	return x.Log.Expire(ctx, step)
}

// sweep lets some seconds pass, sweeps, and returns how many claims have expired in all.
func (x *expiring) sweep(s *jobs.Sweeper, seconds uint64) uint64 {
	x.t.Helper()
	x.Clock += seconds
	state := expirytest.State(x.t, x.Log)
	if err := s.Sweep(x.t.Context(), state, state.Target(x.Clock)); err != nil {
		x.t.Fatal(err)
	}
	return expirytest.State(x.t, x.Log).Expired
}

func signed[E interface{ Sign(assertion.PrivateKey) }](e E) E {
	e.Sign(claimtest.Key("writer"))
	return e
}

// holder is a record that holds some of the eight claims that would expire.
type holder struct {
	write func(x *expiring)
	// expire is how many still do if it was stored before the horizon.
	expire uint64
}

func holders() map[string]holder {
	hash := func(x *expiring, i int) assertion.Hash { return x.updates[i].ContentHash() }
	supersede := func(x *expiring, i int, how assertion.SupersessionType) {
		x.write(signed(&assertion.Supersession{Superseded: hash(x, i), Type: how, Reason: "r", Timestamp: x.Clock}))
	}
	return map[string]holder{
		"a vote": {func(x *expiring) {
			x.write(signed(&assertion.Vote{AssertionHash: hash(x, 4), Weight: 1, Timestamp: x.Clock}))
		}, 7},
		"a retraction":             {func(x *expiring) { supersede(x, 4, assertion.Retracts) }, 5},
		"a retraction of the base": {func(x *expiring) { supersede(x, 9, assertion.Retracts) }, 7},
		"a restoration of the base": {func(x *expiring) {
			supersede(x, 9, assertion.Retracts)
			supersede(x, 9, assertion.Restores)
		}, 7},
		"a correction by the claim": {func(x *expiring) {
			typo := expirytest.Update("tnak", 1, x.Clock)
			x.write(typo)
			x.write(signed(&assertion.Supersession{Superseded: typo.ContentHash(), By: new(hash(x, 4)), Type: assertion.Replaces, Reason: "r", Timestamp: x.Clock}))
		}, 7},
		"a copy elsewhere": {func(x *expiring) {
			x.write(expirytest.Update("pump", 1, x.Clock, func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{hash(x, 4)} }))
		}, 7},
		"a cosigner": {func(x *expiring) {
			cosigned := *x.updates[4]
			cosigned.Signatures = nil
			cosigned.Sign(claimtest.Key("other"), x.Clock)
			x.write(&cosigned)
		}, 5},
		"a transition": {func(x *expiring) {
			x.write(expirytest.Update("tank", 1, x.Clock, func(a *assertion.Assertion) { a.ParentHash, a.Lifecycle = new(hash(x, 4)), assertion.Approved }))
		}, 5},
		"an erasure of the base": {func(x *expiring) {
			x.write(&assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{hash(x, 9)}})
		}, 7},
		"a revocation": {func(x *expiring) {
			revocation := &assertion.Revocation{AgentID: claimtest.Agent("writer"), Timestamp: x.Clock, After: &assertion.LogPoint{Index: 5, Offset: 9}}
			x.write(&assertion.Admitted{Entry: revocation, Admission: assertion.Admission{Authority: "admin"}})
		}, 3},
		"a decision": {func(x *expiring) {
			x.write(&assertion.Settlement{Subject: "tank", Predicate: "level", Value: new(assertion.Number(1)), Reason: "r"})
		}, 0},
		"a gold label": {func(x *expiring) {
			x.write(&assertion.Label{Subject: "tank", Predicate: "level", Object: assertion.Number(1)})
		}, 0},
		"an alias": {func(x *expiring) {
			x.claimOn("vat", "level")
			x.alias("tank", "vat")
		}, 0},
		"a removed alias": {func(x *expiring) {
			x.claimOn("vat", "level")
			x.alias("vat", "tank")
			x.unalias("vat", "tank")
		}, 0},
		"an alias of the predicate": {func(x *expiring) {
			x.claimOn("tank", "depth")
			x.describe("level", "depth")
		}, 0},
		"a predicate that had an alias": {func(x *expiring) {
			x.claimOn("tank", "depth")
			x.describe("level", "depth")
			x.describe("level")
		}, 0},
		"an import": {func(x *expiring) {
			x.write(signed(&assertion.ImportStep{Source: x.updates[0].SourceHash, Action: assertion.ImportAdded, Hashes: []assertion.Hash{hash(x, 0)}, Timestamp: x.Clock}))
		}, 0},
	}
}

func TestWhatHoldsAClaimBeforeItIsPlanned(t *testing.T) {
	for name, h := range holders() {
		for _, setFirst := range []bool{false, true} {
			x := newExpiring(t)
			if setFirst {
				expirytest.Set(t, x.Log, 10)
			}
			h.write(x)
			if !setFirst {
				expirytest.Set(t, x.Log, 10)
			}
			if got := x.sweep(jobs.NewSweeper(x), 20); got != h.expire {
				t.Errorf("with %s, %d claims expire, want %d", name, got, h.expire)
			}
		}
	}
}

func TestWhatComesBetweenAPlanAndItsStepHoldsAllOfItsClaims(t *testing.T) {
	all := holders()
	all["turning expiry off"] = holder{write: func(x *expiring) { x.write(new(assertion.Expiry)) }}
	all["a pause"] = holder{write: func(x *expiring) { x.write(&assertion.Expiry{Pause: true}) }}
	all["a longer duration"] = holder{write: func(x *expiring) { expirytest.Set(x.t, x.Log, 1000) }}

	for name, h := range all {
		x := newExpiring(t)
		expirytest.Set(t, x.Log, 10)
		x.beforeStep = func() { h.write(x) }
		if got := x.sweep(jobs.NewSweeper(x), 20); got != 0 || x.beforeStep != nil {
			t.Errorf("%d claims expire in spite of %s", got, name)
		}
	}
}

func TestASweepKeepsToItsPrefixesAndItsHorizon(t *testing.T) {
	x := newExpiring(t)
	x.update("pump", 10)
	expirytest.Set(t, x.Log, 15, "ta")
	s := jobs.NewSweeper(x)

	if got := x.sweep(s, 0); got != 4 {
		t.Errorf("with six updates before the horizon, %d have expired", got)
	}
	if got := x.sweep(s, 100); got != 8 {
		t.Errorf("with all ten before the horizon, %d have expired", got)
	}

	v, err := x.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	last := x.updates[9].Timestamp
	tank, _ := v.Thinned("tank", "level")
	pump, _ := v.Thinned("pump", "level")
	if state := v.Expiry(); tank != (expiry.Past{AsOf: last, KnownAt: last}) || pump != (expiry.Past{}) || v.Count() != 12 || state.Last.Index != 9 || state.Logged.Index < 10 {
		t.Errorf("the questions are whole from %v and %v on, %d claims are left, and the state is %+v", tank, pump, v.Count(), state)
	}
}

func TestACopyAfterTheHorizonHoldsItsSource(t *testing.T) {
	for source, want := range map[assertion.Hash]uint64{expirytest.Update("", 0, 0).SourceHash: 0, {1}: 8} {
		x := newExpiring(t)
		x.Clock += 100
		x.write(expirytest.Update("tank", 1, x.Clock, func(a *assertion.Assertion) { a.SourceHash, a.DerivedFrom = source, []assertion.Hash{{2}} }))
		expirytest.Set(t, x.Log, 10)
		if got := x.sweep(jobs.NewSweeper(x), 0); got != want {
			t.Errorf("%d claims expire, want %d", got, want)
		}
	}
}

func TestAQuestionWhoseStepHadNoEffectIsPlannedAgain(t *testing.T) {
	x := newExpiring(t)
	expirytest.Set(t, x.Log, 10)
	x.beforeStep = func() { holders()["a vote"].write(x) }
	s := jobs.NewSweeper(x)
	if first, second := x.sweep(s, 20), x.sweep(s, 2); first != 0 || second != 7 {
		t.Errorf("%d and then %d claims have expired", first, second)
	}
}

func TestALongHistoryExpiresInTheOrderOfTheLog(t *testing.T) {
	for window := 1; window < 30; window += 4 {
		x := newExpiring(t)
		for range 10 {
			x.write(expirytest.Update("pump", 1, x.Clock+2), expirytest.Update("vat", 1, x.Clock), expirytest.Update("vat", 1, x.Clock-100))
		}
		expirytest.Set(t, x.Log, 10)
		s := jobs.NewSweeper(x)
		s.Window = window

		var afterFirst expiry.State
		x.beforeStep = func() { x.beforeStep = func() { afterFirst = expirytest.State(t, x.Log) } }
		if got := x.sweep(s, 20); got != 8+8+17 || afterFirst.Cursor.Index == 0 && window < 10 {
			t.Errorf("in windows of %d claims, %d expire, and the first step leaves the state %+v", window, got, afterFirst)
		}
	}
}

func TestAClaimThatIsSentAgainExpiresAgain(t *testing.T) {
	x := newExpiring(t)
	plain := expirytest.Update("tank", 1, x.updates[4].Timestamp, func(a *assertion.Assertion) { a.SourceMetadata = nil })
	expirytest.Set(t, x.Log, 10)
	s := jobs.NewSweeper(x)
	x.sweep(s, 20)

	for i, claim := range []*assertion.Assertion{x.updates[4], plain} {
		x.write(claim)
		if early, late := x.sweep(s, 0), x.sweep(s, 20); early != uint64(8+i) || late != early+1 {
			t.Errorf("after claim %d came, %d and then %d have expired", i, early, late)
		}
	}
}

func TestAClaimFromAFastClockReplacesWhenItsDateHasPassed(t *testing.T) {
	x := newExpiring(t)
	x.write(expirytest.Update("tank", 1, x.Clock+100))
	expirytest.Set(t, x.Log, 10)
	s := jobs.NewSweeper(x)
	if early, late := x.sweep(s, 20), x.sweep(s, 100); early != 8 || late != 9 {
		t.Errorf("%d and then %d claims have expired", early, late)
	}
}

func TestAQuestionWithManyHeldClaimsIsNotReadForEachUpdate(t *testing.T) {
	x := newExpiring(t)
	var held []assertion.Entry
	for i := range uint64(4200) {
		c := *x.updates[0]
		c.Timestamp, c.Confidence = c.Timestamp-1-i, float64(i%2)
		held = append(held, &c)
	}
	x.write(held...)
	expirytest.Set(t, x.Log, 10)
	s := jobs.NewSweeper(x)
	first := x.sweep(s, 20)

	x.update("tank", 500)
	if got := x.sweep(s, 20); got != first {
		t.Errorf("%d more claims have expired before the question has grown by an eighth", got-first)
	}
	x.update("tank", 50)
	if got := x.sweep(s, 20); got != first+550 {
		t.Errorf("%d more claims have expired after that, want 550", got-first)
	}
}
