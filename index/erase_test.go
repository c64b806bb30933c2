package index

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

const person = "Zelda Quimby"

// erasable is an index of the format with erasures, and the log that was applied to it.
type erasable struct {
	t        *rapid.T
	db       *DB
	fs       vfs.FS
	log      []operation
	outcomes []cluster.Outcome
	claims   []*assertion.Assertion
	hashes   []assertion.Hash
}

func newErasable(t *rapid.T) *erasable {
	x := &erasable{t: t, fs: vfs.NewMem()}
	x.open()
	t.Cleanup(func() { x.db.Close() })
	return x
}

func (x *erasable) must(err error) {
	x.t.Helper()
	if err != nil {
		x.t.Fatal(err)
	}
}

func (x *erasable) open() {
	var err error
	x.db, err = Open("db", Options{FS: x.fs, MemTableBytes: 1 << 20, Logger: slog.New(slog.DiscardHandler)})
	x.must(err)
}

// apply commits one batch. The format is raised by the first erasure, so that the legacy
// spaces have held the content too.
func (x *erasable) apply(operations ...operation) {
	b, err := x.db.NewBatch()
	x.must(err)
	defer b.Close()
	for _, o := range operations {
		x.must(b.RaiseFormat(assertion.FormatOf(o.e)))
		x.log, x.outcomes = append(x.log, o), append(x.outcomes, applyOne(x.t, b, o))
	}
	x.must(b.Commit())
}

func (x *erasable) put(e assertion.Entry, admission assertion.Admission) cluster.Outcome {
	index := uint64(len(x.log) + 1)
	x.apply(operation{e, assertion.Commit{Position: assertion.Position{Index: index}, At: testNow + index}, admission})
	outcome := x.outcomes[index-1]
	if a, ok := e.(*assertion.Assertion); ok && outcome.Stored() {
		x.claims, x.hashes = append(x.claims, a), append(x.hashes, a.ContentHash())
	}
	return outcome
}

func (x *erasable) erase(r erasure.Request) (plan *erasure.Plan) {
	viewing(x.t, x.db, func(v *View) {
		planner, err := erasure.NewPlanner(x.t.Context(), v, r)
		x.must(err)
		plan, err = planner.Next(x.t.Context(), v)
		x.must(err)
	})
	for _, part := range plan.Parts(fmt.Sprint(len(x.log)), "ticket 1", 0) {
		x.put(part, assertion.Admission{Authority: "ops"})
	}
	return plan
}

// draw returns an entry of any kind, which often has the person in one of its texts.
func (x *erasable) draw() assertion.Entry {
	t := x.t
	or := func(harmless string) string {
		return rapid.SampledFrom([]string{harmless, harmless, harmless, harmless, person, "zelda_quimby:home"}).Draw(t, "text")
	}
	switch rapid.IntRange(0, 2).Draw(t, "group") {
	case 0:
		a := drawStatement(t, x.hashes, testNow)
		a.Subject, a.Predicate = or(a.Subject), or(a.Predicate)
		if rapid.IntRange(0, 3).Draw(t, "refers") == 0 {
			a.Object = assertion.Reference(or("s"))
		}
		return a
	case 1:
		e := drawEntry(t, x.claims, nil)
		switch e := e.(type) {
		case *assertion.Supersession:
			e.Reason = or("r")
		case *assertion.SourceStatus:
			e.Reason = or("r")
		case *assertion.Decision:
			e.Reason = or("r")
		case *assertion.Epoch:
			e.Name = or("e")
		}
		return e
	}
	value := assertion.Text(or("v"))
	derived := drawStatement(t, nil, testNow)
	if len(x.claims) > 0 {
		from := rapid.SampledFrom(x.claims).Draw(t, "from")
		derived.Subject, derived.Predicate, derived.Object = from.Subject, from.Predicate, from.Object
		derived.DerivedFrom = []assertion.Hash{from.ContentHash()}
	}
	return rapid.SampledFrom([]assertion.Entry{
		derived, derived,
		&assertion.Alias{Name: or("unrelated"), Canonical: "ZQ", Removed: rapid.Bool().Draw(t, "removed")}, // no name of drawEntry
		&assertion.Label{Subject: or("s"), Predicate: or("p"), Object: value},
		&assertion.Settlement{Subject: or("s"), Predicate: "p", Value: &value, Reason: or("r"), By: or("b")},
		&assertion.Source{Hash: assertion.Hash{1}, URI: or("u"), Title: or("t"), Content: or("c")},
		&assertion.Predicate{Name: or("d"), Description: or("d"), Aliases: []string{or("e")}},
	}).Draw(t, "entry")
}

// check compares the totals with a recount, reads every past state, and looks for the person.
func (x *erasable) check() (state string) {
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
		for at := 0; at < len(x.log); at += 5 {
			v.KnownAt(testNow + uint64(at))
			state += remembered(t, v)
		}
	})
	return state
}

// known describes each claim as a view of the past computes it.
func (x *erasable) known() map[assertion.Hash]string {
	claims := map[assertion.Hash]string{}
	viewing(x.t, x.db, func(v *View) {
		v.KnownAt(testNow + 1000)
		for _, h := range x.hashes {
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
		x := newErasable(t)
		for range rapid.IntRange(20, 50).Draw(t, "entries") {
			x.put(x.draw(), drawAdmission(t))
			if len(x.hashes) > 0 && rapid.IntRange(0, 9).Draw(t, "erase") == 9 {
				x.erase(erasure.Request{Claims: []assertion.Hash{rapid.SampledFrom(x.hashes).Draw(t, "hash")}})
			}
		}
		before := x.known()
		x.erase(erasure.Request{Subjects: []string{person}})
		after := x.known()
		for h, was := range before {
			if after[h] != was && !strings.Contains(was, "uimby") {
				t.Fatalf("the claim %q became %q", was, after[h])
			}
		}

		x.must(errors.Join(x.db.Flush(), x.db.Close()))
		x.open()
		for i, claim := range x.claims {
			barred, err := x.db.ErasedResults([]assertion.Entry{claim})
			x.must(err)
			erased := after[x.hashes[i]] == ""
			if erased != (len(barred) == 1) || erased && x.put(claim, assertion.Admission{}) != cluster.Erased {
				t.Fatalf("erased: %t, but sent again: %v", erased, barred)
			}
		}
		viewing(t, x.db, func(v *View) {
			if at, err := v.PurgeIndex(); err != nil || at != uint64(len(x.log)) {
				t.Fatalf("the log is to be purged through %d (%v), want %d", at, err, len(x.log))
			}
		})

		follower := newErasable(t)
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
			l := newLedger(t)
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
	l, claim := newLedger(t), plain(0)
	raiseFormat(t, l.db)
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
