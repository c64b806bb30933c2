package index

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

const person = "Zelda Quimby"

// mentioning is a profile in which the person is in many names and texts.
func mentioning() kindtest.Profile {
	p := fewQuestions()
	p.Subjects, p.Predicates = []string{"s", "s", "s", "s", "t", person, "zelda_quimby:home"}, []string{"p", "q", "p", "q", person}
	p.Values, p.Texts = append(p.Values, assertion.Reference(person), assertion.Text(person)), []string{"r", "r", person, "zelda_quimby:home"}
	maps.Copy(p.Weights, map[string]int{"erasure": 15, "copy": 25, "source": 4, "input of trust": 4})
	return forSums(p)
}

// check compares the totals with a recount, reads every past state, and looks for the person.
func (x *replica) check() (state string) {
	t := x.t
	checkSupport(t, x.db, testNow+1000, true)
	viewing(t, x.db, func(v *View) {
		it, err := v.snapshot.NewIter(nil)
		x.must(err)
		defer it.Close()
		claims := uint64(0)
		for it.First(); it.Valid(); it.Next() {
			if bytes.Contains(bytes.ToLower(slices.Concat(it.Key(), it.Value())), []byte("quimby")) {
				t.Fatalf("the name is left in %q: %q", it.Key(), it.Value())
			}
			if it.Key()[0] == spaceClaim {
				claims++
			}
		}
		digest, pending := digestOfRecords(t, v)
		if digest.Sum() != v.Digest() || pending != v.Pending() || claims != v.Count() {
			t.Fatal("the digest or a count differs from that of the records")
		}
		_, _, err = v.Feed(assertion.Position{}, 1000)
		x.must(err)
		_, _, err = v.Reviews(assertion.ReviewPending, assertion.Position{}, 1000)
		x.must(err)
		state = remembered(t, v) + v.Digest().String()
		for at := 0; at < len(x.log); at += 8 {
			v.KnownAt(testNow + uint64(at))
			state += remembered(t, v)
		}
	})
	return state
}

// known describes each claim as a view of the past computes it.
func (x *replica) known() map[assertion.Hash]string {
	claims := map[assertion.Hash]string{}
	viewing(x.t, x.db, func(v *View) {
		v.KnownAt(testNow + 1000)
		for _, a := range x.claims {
			h := a.ContentHash()
			c, err := v.Get(h)
			if !errors.Is(err, cluster.ErrErased) {
				x.must(err)
				claims[h] = fmt.Sprintf("%+v", c.Object) + fmt.Sprint(c.Subject, c.Predicate, c.Stage, c.Superseded, c.SourceRetracted, c.Review)
			}
		}
	})
	return claims
}

func TestAnErasureLeavesNothingAndChangesNothingElse(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		format := rapid.SampledFrom([]uint16{newestFormat, firstFormat}).Draw(t, "format")
		x := newReplica(t, format)
		x.history(mentioning().Excluding("an alias of the person is meant to be erased too", "alias", "value alias")).Steps(20 + x.random(31))
		x.finishWork()

		before := x.known()
		x.Erase(nil, []string{person}, nil)
		x.finishWork()
		after := x.known()
		for h, was := range before {
			if after[h] != was && !strings.Contains(was, "uimby") {
				t.Fatalf("the claim %q became %q", was, after[h])
			}
		}

		x.reopen()
		for _, claim := range x.claims {
			barred, err := x.db.ErasedResults([]assertion.Entry{claim})
			x.must(err)
			erased := after[claim.ContentHash()] == ""
			if erased != (len(barred) == 1) || erased && x.add(operation{e: claim}) != cluster.Erased {
				t.Fatalf("erased: %t, but sent again: %v", erased, barred)
			}
		}
		viewing(t, x.db, func(v *View) {
			if at, err := v.PurgeIndex(); err != nil || at != uint64(len(x.log)) {
				t.Fatalf("the log is to be purged through %d (%v), want %d", at, err, len(x.log))
			}
		})

		follower := newReplica(t, format)
		for batch := range slices.Chunk(x.log, rapid.IntRange(2, 100).Draw(t, "batch")) {
			follower.apply(batch...)
		}
		if x.check() != follower.check() || !slices.Equal(x.outcomes, follower.outcomes) {
			t.Fatal("the same log in other batches leads to another state")
		}
	})
}

// One batch follows only some of the claims that are derived from an erased one. Before SliceFormat
// the erasure must follow them all, because a node may go back to a version that cannot do the rest.
func TestErasingAClaimThatManyRepeat(t *testing.T) {
	suite.System(t, suite.Slow)
	const copies = 3*maxCopiesPerUpdate + 5
	original := claimOf(0, 1)
	nth := func(i int) *assertion.Assertion {
		a := *original
		if i > 0 {
			a.SourceHash, a.DerivedFrom = assertion.Hash{9, byte(i), byte(i >> 8)}, []assertion.Hash{original.ContentHash()}
		}
		return &a
	}
	for name, c := range map[string]struct {
		format uint16
		// The copies from erasedFrom on are erased in the same entry as their original.
		erasedFrom, wantBatches int
	}{
		"in the format of 0.3":    {SliceFormat - 1, copies + 1, 1},
		"over several batches":    {SliceFormat, copies + 1, 3},
		"the last copies go too":  {SliceFormat, copies - 9, 2},
		"the remaining copies go": {SliceFormat, maxCopiesPerUpdate + 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLedgerAt(t, firstFormat)
			b, err := l.db.NewBatch()
			if err == nil {
				err = errors.Join(b.RaiseFormat(c.format), b.Commit(), b.Close())
			}
			if err != nil {
				t.Fatal(err)
			}
			fill(t, l.db, 0, copies+1, 500, nth)
			erase := &assertion.Erasure{ID: "1", Reason: "r", Claims: []assertion.Hash{original.ContentHash()}}
			for i := c.erasedFrom; i <= copies; i++ {
				erase.Claims = append(erase.Claims, nth(i).ContentHash())
			}
			for batch, e := 1, assertion.Entry(erase); batch <= c.wantBatches; batch, e = batch+1, new(assertion.Clock) {
				put(t, l.db, e, assertion.Commit{Position: assertion.Position{Index: uint64(2*copies + batch)}, At: testNow}, assertion.Admission{})
				l.view(func(v *View) {
					got, summed, err := v.Support(original.Subject, original.Predicate, testNow, assertion.Counting{})
					linked, unread := v.db.hasPrefix(v.snapshot, supportKey(supportDerived))
					if done := batch == c.wantBatches; err != nil || unread != nil || summed != done || linked == done {
						t.Fatalf("after batch %d: answered from sums %t (%v), links left %t (%v)", batch, summed, err, linked, unread)
					}
					if summed && int(got.Values[0].Tiers[original.SourceClass].Voices) != c.erasedFrom-1 {
						t.Errorf("%+v, want %d voices", got, c.erasedFrom-1)
					}
				})
			}
		})
	}
}

func TestTheVotesOnAClaimAreErasedBeforeItInBoundedParts(t *testing.T) {
	l, claim := newLedgerAt(t, firstFormat), plain(0)
	raiseTo(t, l.db, supportFormat)
	fill(t, l.db, 0, 2, 2, plain)
	at := uint64(10)
	store := func(e assertion.Entry) {
		at++
		put(t, l.db, e, assertion.Commit{Position: assertion.Position{Index: at}, At: testNow}, assertion.Admission{})
	}
	store(&assertion.Vote{AssertionHash: plain(1).ContentHash(), Weight: 1})
	for i := range assertion.MaxErased + 1 {
		store(&assertion.Vote{AssertionHash: claim.ContentHash(), Weight: 1, AgentID: assertion.AgentID{byte(i), byte(i >> 8)}})
	}
	var parts []*assertion.Erasure
	l.view(func(v *View) {
		planner, err := erasure.NewPlanner(t.Context(), v, erasure.Request{Claims: []assertion.Hash{claim.ContentHash()}})
		if err != nil {
			t.Fatal(err)
		}
		plan, err := planner.Next(t.Context(), v)
		if err != nil {
			t.Fatal(err)
		}
		parts = plan.Parts("1", "r", 0)
	})
	var left []int
	for _, part := range parts {
		store(part)
		l.view(func(v *View) {
			votes, _, err := v.Feed(assertion.Position{}, 1000, assertion.KindVote)
			if err != nil {
				t.Fatal(err)
			}
			left = append(left, len(votes))
		})
	}
	if !slices.Equal(left, []int{2, 1, 1}) || len(parts[2].Claims) != 1 {
		t.Errorf("the parts leave %v votes, want 2, 1 and then the one on the other claim", left)
	}
}
