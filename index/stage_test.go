package index_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

var register = kindtest.Source("register")

// staging is an index in which the source "register" gets editions.
type staging struct {
	*testing.T
	indextest.Story
}

func newStaging(t *testing.T) staging { return staging{t, indextest.NewStory(t)} }

func rows(n int, value float64) (claims []*assertion.Assertion) {
	for i := range n {
		a := &assertion.Assertion{Subject: fmt.Sprint("row ", i), Predicate: "price", Object: assertion.Number(value), Confidence: 1,
			SourceClass: assertion.Expert, SourceHash: register, Timestamp: uint64(1000 + value)}
		a.Signatures = []assertion.Signature{{AgentID: claimtest.Agent("owner"), Version: assertion.SignatureV2}}
		claims = append(claims, a)
	}
	return claims
}

func (s staging) view() *index.View {
	v, err := s.DB.View()
	s.must(err)
	s.Cleanup(func() { s.must(v.Close()) })
	return v
}

func (s staging) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// stage stages an edition under an id, and returns its records.
func (s staging) stage(id byte, added, gone []*assertion.Assertion) []assertion.Entry {
	records := indextest.Edition(assertion.Hash{id}, register, 2000+uint64(id), added, gone)
	for some := range slices.Chunk(records, 500) {
		s.Tell(indextest.Staged(assertion.Hash{id}, some...)...)
	}
	return records
}

// finish does all jobs, and returns how many slices that took.
func (s staging) finish(steps int) (count int) {
	for left := (cluster.Work{Jobs: 1}); left.Jobs > 0; count++ {
		var err error
		left, err = s.Slice(steps)
		s.must(err)
	}
	return count
}

func (s staging) expect(id byte, state cluster.StageState, prices string) {
	s.Helper()
	v, counts := s.view(), map[float64]int{}
	stage, err := v.Stage(assertion.Hash{id})
	s.must(err)
	_, err = v.Walk(assertion.Filter{}, math.MaxInt, func(c *assertion.Claim) bool {
		value, _ := c.Object.Number()
		counts[value]++
		return true
	})
	s.must(err)
	if stage.State != state || fmt.Sprint(counts) != prices {
		s.Errorf("the stage is in the state %d, and the claims by price are %v; want %d and %s", stage.State, counts, state, prices)
	}
}

func (s staging) unfinished() int {
	stages, err := s.view().Unfinished()
	s.must(err)
	return len(stages)
}

func basisOf(records []assertion.Entry) assertion.Basis {
	return assertion.Basis{Source: register, Edition: records[len(records)-1].(*assertion.ImportStep).Hash()}
}

func TestOfTwoEditionsOnOneBasisOnlyTheFirstIsPublished(t *testing.T) {
	s, first := newStaging(t), rows(5, 1)
	basis := basisOf(s.stage(1, first, nil))
	s.expect(1, cluster.Open, "map[]")
	s.Tell(indextest.Publishing(assertion.Hash{1}, assertion.Basis{Source: register}))
	s.finish(index.SliceSteps)
	s.stage(2, rows(4, 2), first)
	s.stage(3, rows(3, 3), first)
	s.Tell(indextest.Publishing(assertion.Hash{2}, basis), indextest.Publishing(assertion.Hash{3}, basis))
	s.finish(20)
	s.expect(2, cluster.Published, "map[2:4]")
	s.expect(3, cluster.Overtaken, "map[2:4]")
	if outcome := s.Tell(indextest.Staged(assertion.Hash{3}, rows(1, 4)[0])...); outcome != cluster.StageClosed || s.unfinished() != 0 {
		t.Errorf("a late record is %v, and %d stages are unfinished", outcome, s.unfinished())
	}
}

func TestAStageSaysWhatPublishingWouldDo(t *testing.T) {
	s, claims := newStaging(t), rows(4, 1)
	s.Tell(claims[0], &assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{claims[1].ContentHash()}})
	cosigned := *claims[0]
	cosigned.Signatures = []assertion.Signature{{AgentID: claimtest.Agent("other"), Version: assertion.SignatureV2}}
	foreign := &assertion.ImportStep{Source: register, Action: assertion.ImportGone, Hashes: []assertion.Hash{claims[0].ContentHash()}}
	foreign.Sign(claimtest.Key("other"))
	for _, c := range []struct {
		entry assertion.Entry
		edit  func(*assertion.Admission)
		want  cluster.Outcome
	}{
		{claims[0], nil, cluster.Exists},
		{claims[1], nil, cluster.Erased},
		{claims[2], nil, cluster.Created},
		{claims[3], func(a *assertion.Admission) { a.Quarantine = true }, cluster.Quarantined},
		{&cosigned, nil, cluster.Cosigned},
		{foreign, nil, cluster.NotOwner},
		{&assertion.Vote{}, nil, cluster.StageClosed},
		{claims[2], func(a *assertion.Admission) { a.Member.Holder = assertion.HolderOf("stranger", "") }, cluster.StageClosed},
	} {
		staged := indextest.Staged(assertion.Hash{1}, c.entry)[0].(*assertion.Admitted)
		if c.edit != nil {
			c.edit(&staged.Admission)
		}
		if got := s.Tell(staged); got != c.want {
			t.Errorf("%+v: %v, want %v", c.entry, got, c.want)
		}
	}
	s.expect(1, cluster.Open, "map[1:1]")
	s.Tell(indextest.Publishing(assertion.Hash{1}))
	s.finish(index.SliceSteps)
	s.expect(1, cluster.Published, "map[1:2]")
}

// Whenever the revocation comes before the last slice, nothing of the edition counts.
func TestARevocationReachesAnEditionUntilItHasTakenEffect(t *testing.T) {
	for done := 0; ; done++ {
		s, first := newStaging(t), rows(3, 1)
		s.Tell(indextest.Edition(assertion.Hash{1}, register, 2000, first, nil)...)
		s.stage(2, rows(4, 2), first)
		s.Tell(indextest.Publishing(assertion.Hash{2}))
		for range done {
			s.Recount(12)
		}
		stage, err := s.view().Stage(assertion.Hash{2})
		s.must(err)
		revocation := new(assertion.Revocation)
		revocation.Sign(claimtest.Key("owner"))
		s.Tell(revocation)
		s.finish(12)
		switch {
		case stage.State == cluster.Published:
			s.expect(2, cluster.Published, "map[2:4]")
			return
		case done == 0:
			s.expect(2, cluster.KeyRevoked, "map[1:3]")
		default:
			s.expect(2, cluster.Published, "map[1:3]")
		}
	}
}

func TestASliceWithdrawsABoundedNumberOfClaims(t *testing.T) {
	s, claims := newStaging(t), rows(600, 1)
	s.Tell(indextest.Edition(assertion.Hash{1}, register, 2000, claims, nil)...)
	records := s.stage(2, nil, claims)
	s.Tell(indextest.Publishing(assertion.Hash{2}))
	withdrawing := s.finish(120)
	s.expect(2, cluster.Published, "map[]")
	s.Tell(append(indextest.Staged(assertion.Hash{3}, indextest.Undos(records, 3000)...), indextest.Publishing(assertion.Hash{3}))...)
	if restoring := s.finish(120); withdrawing < 60 || restoring < 60 {
		t.Errorf("slices of 10 claims have withdrawn 600 in %d entries, and restored them in %d", withdrawing, restoring)
	}
	s.expect(3, cluster.Published, "map[1:600]")
}

func TestAnAbandonedStageIsDiscardedWhole(t *testing.T) {
	s := newStaging(t)
	active := s.Clock
	s.stage(1, rows(3, 1), nil)
	for idle, want := range map[uint64]int{index.StageLifetime - 1: 0, index.StageLifetime: 1} {
		if stages, err := s.view().Abandoned(active + idle); err != nil || len(stages) != want {
			t.Errorf("after %d seconds, %d stages are abandoned (%v)", idle, len(stages), err)
		}
	}
	s.Tell(&assertion.Publication{Stage: assertion.Hash{1}, Holder: assertion.HolderOf("leader", ""), Action: assertion.Discard})
	s.finish(1)
	s.expect(1, cluster.Discarded, "map[]")
	s.must(s.view().WalkStaged(assertion.Hash{1}, func(e assertion.Entry, _ assertion.Hash) error { return fmt.Errorf("a %s is left", e.Kind()) }))
	if s.Tell(indextest.Publishing(assertion.Hash{1})) != cluster.StageClosed || s.unfinished() != 0 {
		t.Error("the stage can still be published, or is still listed")
	}
}

func TestAnErasureFindsWhatIsStaged(t *testing.T) {
	s, claims := newStaging(t), rows(3, 1)
	s.stage(1, claims[:1], nil)
	s.stage(2, claims, nil)
	s.Tell(indextest.Staged(assertion.Hash{3}, &assertion.Alias{Name: "row 2", Canonical: "the last"})...)
	for _, c := range []struct {
		request        erasure.Request
		stages, claims int
	}{
		{erasure.Request{Subjects: []string{"row 2"}}, 2, 1},
		{erasure.Request{Claims: []assertion.Hash{claims[1].ContentHash()}}, 1, 1},
		{erasure.Request{Prefixes: []string{"row "}}, 3, 3},
		{erasure.Request{Subjects: []string{"somebody else"}}, 0, 0},
	} {
		planner, err := erasure.NewPlanner(t.Context(), s.view(), c.request)
		s.must(err)
		plan, err := planner.Next(t.Context(), s.view())
		s.must(err)
		if len(plan.Stages) != c.stages || planner.Summary.Claims != c.claims {
			t.Errorf("%+v takes %d stages and %d claims, want %d and %d", c.request, len(plan.Stages), planner.Summary.Claims, c.stages, c.claims)
		}
	}
}

func TestTheClaimsOfAPlainImportAreKnownWithoutItsSteps(t *testing.T) {
	s, claims, id := newStaging(t), rows(6, 1), assertion.Hash{1}
	sent := func(a *assertion.Assertion) assertion.Entry {
		return &assertion.Admitted{Entry: a, Admission: assertion.Admission{Member: &assertion.Membership{Import: id}}}
	}
	s.Tell(claims[1])
	s.Tell(sent(claims[0]), sent(claims[1]), claims[2], sent(claims[3]), sent(claims[4]))
	s.Tell(sent(claims[5]), &assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{claims[3].ContentHash()}})
	var got []string
	for after, more := (assertion.Position{}), true; more; { // one at a time, as pages do
		more = false
		s.must(s.view().SentClaims(id, after, func(c *assertion.Claim) bool {
			got, after, more = append(got, c.Subject), c.Commit.Position, true
			return false
		}))
	}
	if want := []string{"row 0", "row 4", "row 5"}; !slices.Equal(got, want) || s.unfinished() != 1 {
		t.Errorf("it has sent %q, want %q; %d imports are unfinished", got, want, s.unfinished())
	}
	s.Tell(indextest.Edition(id, register, 2000, nil, nil)...)
	if s.unfinished() != 0 {
		t.Error("it is listed as unfinished although it has steps")
	}
}

func TestAJobOwnsWhatItHasMadeLast(t *testing.T) {
	s, ours, theirs := newStaging(t), assertion.Hash{100}, assertion.Hash{200}
	alias, described := &assertion.Alias{Name: "a", Canonical: "b"}, &assertion.Schema{Name: "price", Values: assertion.ValuesOne}
	load := func(id byte, job assertion.Hash, names ...assertion.Entry) []assertion.Entry {
		last := &assertion.ImportStep{Import: assertion.Hash{id}, Source: register, Action: assertion.ImportAdded, Last: true}
		last.Sign(claimtest.Key("owner"))
		s.Tell(indextest.Staged(assertion.Hash{id}, names...)...)
		records := append(s.stage(id, nil, nil), last)
		s.Tell(append(indextest.Staged(assertion.Hash{id}, last), &assertion.Publication{Stage: assertion.Hash{id}, Action: assertion.Publish, Job: job})...)
		s.finish(index.SliceSteps)
		return records
	}
	expect := func(id assertion.Hash, want string) {
		t.Helper()
		var got []string
		s.must(s.view().WalkImportRecords(id, assertion.Position{}, func(m cluster.ImportRecord) (bool, error) {
			got = append(got, m.Entry.Kind().String()+map[bool]string{true: " changed"}[m.Changed]+map[bool]string{true: " with before"}[m.Before != nil])
			return true, nil
		}))
		if strings.Join(got, ", ") != want {
			t.Errorf("%s has %q, want %q", id.Short(), got, want)
		}
	}
	load(1, ours, alias, described)
	s.Tell(&assertion.Schema{Name: "price", Values: assertion.ValuesOne, Prefer: []string{"register"}})
	s.Tell(indextest.Edition(assertion.Hash{50}, register, 2001, nil, nil)...)
	expect(ours, "alias, predicate, import_step")
	expect(assertion.Hash{1}, "alias, predicate changed, import_step")

	records := load(2, theirs, &assertion.Schema{Name: "price", Values: assertion.ValuesMany})
	expect(ours, "alias, predicate changed")
	expect(theirs, "predicate, import_step")
	expect(assertion.Hash{2}, "predicate with before, import_step")

	s.Tell(append(indextest.Staged(assertion.Hash{3}, append(indextest.Undos(records, 3000), described)...), indextest.Publishing(assertion.Hash{3}))...)
	s.finish(index.SliceSteps)
	s.Tell(&assertion.Alias{Name: "a", Canonical: "b", Removed: true})
	expect(ours, "predicate, import_step")
	expect(theirs, "")

	var erased []assertion.Redaction
	s.must(s.view().WalkImportRecords(assertion.Hash{1}, assertion.Position{}, func(m cluster.ImportRecord) (bool, error) {
		hash, err := assertion.EntryHash(m.Entry)
		erased = append(erased, assertion.Redaction{Position: m.Commit.Position, Hash: hash})
		return len(erased) < 2, err
	}))
	s.Tell(&assertion.Erasure{ID: "e", Reason: "r", Redactions: erased})
	expect(ours, "import_step")
	expect(assertion.Hash{1}, "import_step")
}

// Otherwise a stranger could end the import, and its steps would be refused after its claims are stored.
func TestAStageAndTheStepsOfItsImportBelongTogether(t *testing.T) {
	s := newStaging(t)
	s.stage(1, rows(2, 1), nil)
	ending := &assertion.ImportStep{Import: assertion.Hash{1}, Source: assertion.Hash{7}, Action: assertion.ImportAdded, Last: true}
	ending.Sign(claimtest.Key("stranger"))
	if direct, staged := s.Tell(ending), s.Tell(indextest.Staged(assertion.Hash{2}, ending)...); direct.Stored() || staged.Stored() {
		t.Errorf("a step from outside the stage is %v, and in another stage %v", direct, staged)
	}
	s.Tell(indextest.Edition(assertion.Hash{3}, assertion.Hash{8}, 2000, nil, nil)...)
	if outcome := s.Tell(&assertion.Publication{Stage: assertion.Hash{3}}); outcome != cluster.StageClosed || s.unfinished() != 2 {
		t.Errorf("opening a stage for an import that has steps is %v, and %d stages are unfinished", outcome, s.unfinished())
	}
}
