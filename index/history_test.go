package index

import (
	"errors"
	"fmt"
	"log/slog"
	"math"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// newestFormat stands for the newest cluster version, which package fsm defines. The index only asks whether one is reached.
const newestFormat = math.MaxUint16

// fewQuestions is the profile of the random histories in this package. Its signers have the testSigningKeys.
func fewQuestions() kindtest.Profile {
	return kindtest.Profile{
		Subjects: []string{"s", "s", "s", "sa", "t"}, Predicates: []string{"p", "q"}, Signers: []string{"0", "1", "2", "3"},
		Values:      []assertion.ObjectValue{assertion.Number(0), assertion.Number(1), assertion.Number(2), assertion.Number(3)},
		Confidences: []float64{1, 0.7, 0.3, 0.1, 0}, Classes: assertion.SourceClasses()[:3], Ages: []uint64{0, 1, 1000, 50_000_000},
		Weights: map[string]int{"cosignature": 8, "retraction": 8, "review": 6, "quarantine": 15, "transition": 15, "period": 4, "denial": 4},
	}.Excluding("the sweeper imports this package, so tests/expiry and index/erasure try it", "expiry")
}

// keepingThePast is fewQuestions for a test that reads earlier states.
func keepingThePast() kindtest.Profile {
	return fewQuestions().Excluding("it is meant to change the past", "erasure", "erasure of a name")
}

// forSums returns a profile for a test that compares the sums with a plain count.
func forSums(p kindtest.Profile) kindtest.Profile {
	return p.Excluding("only version 0.1 stored one. The sums keep its copy silent if its source is retracted, but no answer counts copies from sums", "ownerless")
}

// operation is one entry of a log: a record, or else a slice of so many steps.
type operation struct {
	e     assertion.Entry
	c     assertion.Commit
	ad    assertion.Admission
	steps int
}

// applyOne puts one entry of the log into a batch.
func applyOne(t rapid.TB, b *Batch, o operation) (outcome cluster.Outcome) {
	var record []byte
	var err error
	if o.ad.Member != nil {
		o.e = &assertion.Admitted{Entry: o.e, Admission: o.ad}
	}

	switch e := o.e.(type) {
	case nil:
		b.SetApplied(cluster.Applied{Index: o.c.Index, Term: 1, CommittedAt: o.c.At})
		err = b.Slice(o.steps)
	case *assertion.Admitted:
		record, _ = assertion.AppendEntry(nil, e)
		outcome, _, err = b.Stage(record, o.c)
	case *assertion.Assertion:
		outcome, err = b.Assert(new(*e), e.ContentHash(), o.c, o.ad)
	case *assertion.Correction:
		outcome, err = b.Correct(e, e.Claim.ContentHash(), o.c, o.ad)
	case *assertion.Transaction:
		outcome, _, err = b.Transact(e, o.c)
	case *assertion.Settlements:
		outcome, _, _, err = b.Settle(e, o.c, o.ad)
	default:
		record, _ = e.MarshalBinary()
		outcome, _, err = b.Put(e, record, o.c, o.ad)
	}
	if err != nil {
		t.Fatal(err)
	}

	b.SetApplied(cluster.Applied{Index: o.c.Index, Term: 1, CommittedAt: o.c.At})
	return outcome
}

// replica is an index and the log that was applied to it. As a kindtest.Driver, it gives each record an entry of its own.
type replica struct {
	t      *rapid.T
	random kindtest.Random
	db     *DB
	fs     vfs.FS
	clock  uint64

	log      []operation
	outcomes []cluster.Outcome
	claims   []*assertion.Assertion
	// treeFrom, if it is not 0, is the log index from which on records are applied in the format of the tree.
	treeFrom uint64
	// around, if it is set, has to apply each new entry of the log, and may change it or look at the index.
	around func(o *operation, apply func() cluster.Outcome)
}

func newReplica(t *rapid.T, format uint16) *replica {
	x := &replica{t: t, fs: vfs.NewMem(), clock: testNow, random: func(n int) int { return rapid.IntRange(0, n-1).Draw(t, "choice") }}
	x.open()
	t.Cleanup(func() { x.db.Close() })
	raiseTo(t, x.db, format)
	return x
}

func raiseTo(t fataler, db *DB, format uint16) {
	b, err := db.NewBatch()
	succeed(t, err)
	succeed(t, errors.Join(b.RaiseFormat(format), b.Commit(), b.Close()))
}

func (x *replica) must(err error) {
	x.t.Helper()
	if err != nil {
		x.t.Fatal(err)
	}
}

func (x *replica) open() {
	var err error
	x.db, err = Open("db", Options{FS: x.fs, MemTableBytes: 1 << 20, Logger: slog.New(slog.DiscardHandler)})
	x.must(err)
}

func (x *replica) reopen() {
	x.must(errors.Join(x.db.Flush(), x.db.Close()))
	x.open()
}

func (x *replica) history(profile kindtest.Profile) *kindtest.History {
	return kindtest.NewHistory(x.t, x, x.random, profile)
}

// apply commits entries of a log in one batch, except that a slice has a batch of its own.
func (x *replica) apply(operations ...operation) {
	for len(operations) > 0 {
		n := 1
		for n < len(operations) && operations[0].e != nil && operations[n].e != nil {
			n++
		}
		x.commit(operations[:n])
		operations = operations[n:]
	}
}

// commit raises an old format only where an entry would not work in it, so that the legacy spaces hold content too.
func (x *replica) commit(operations []operation) {
	b, err := x.db.NewBatch()
	x.must(err)
	defer b.Close()

	for _, o := range operations {
		if x.treeFrom > 0 && o.c.Index >= x.treeFrom && o.e != nil {
			x.must(b.RaiseFormat(proof.Format))
		}
		switch o.e.(type) {
		case *assertion.Erasure, *assertion.Tombstone:
			x.must(b.RaiseFormat(assertion.ErasureFormat))
		case *assertion.Publication:
			x.must(b.RaiseFormat(assertion.StageFormat))
		}

		outcome := applyOne(x.t, b, o)
		x.log, x.outcomes = append(x.log, o), append(x.outcomes, outcome)
		if outcome.Stored() && o.ad.Member == nil {
			x.claims = append(x.claims, kindtest.ClaimsIn(o.e)...)
		}
	}
	x.must(b.Commit())
}

// add applies a new entry of the log, up to two seconds after the last.
func (x *replica) add(o operation) cluster.Outcome {
	x.clock += uint64(x.random(3))
	o.c = assertion.Commit{Position: assertion.Position{Index: uint64(len(x.log) + 1)}, At: x.clock}
	apply := func() cluster.Outcome {
		x.apply(o)
		return x.outcomes[len(x.log)-1]
	}

	if x.around == nil {
		return apply()
	}
	x.around(&o, apply)
	return x.outcomes[len(x.log)-1]
}

func (x *replica) Now() (time, index uint64) { return x.clock, uint64(len(x.log)) }

func (x *replica) Write(entries ...assertion.Entry) bool {
	first := len(x.log)
	for _, e := range entries {
		o := operation{e: e}
		if admitted, ok := e.(*assertion.Admitted); ok {
			o.e, o.ad = admitted.Entry, admitted.Admission
		}
		if x.random.OneIn(8) {
			o.ad.Authority = "ops"
		}
		x.add(o)
	}
	return x.outcomes[first].Stored()
}

func (x *replica) Decide(decision assertion.Entry) bool { return x.Write(kindtest.Unaided(decision)) }

func (x *replica) Slice(steps int) {
	x.add(operation{steps: steps})
	if steps == kindtest.AllSteps {
		x.finishWork()
	}
}

func (x *replica) Sweep() { x.t.Fatal("this driver cannot sweep") }

func (x *replica) work() (left cluster.Work) {
	viewing(x.t, x.db, func(v *View) { left = v.Work() })
	return left
}

func (x *replica) finishWork() {
	for x.work().Jobs > 0 {
		x.add(operation{steps: SliceSteps})
	}
}

func (x *replica) Erase(claims []assertion.Hash, subjects, prefixes []string) {
	if x.work().Stages > 0 { // a node waits for that too
		x.finishWork()
	}

	var parts []*assertion.Erasure
	viewing(x.t, x.db, func(v *View) {
		planner, err := erasure.NewPlanner(x.t.Context(), v, erasure.Request{Claims: claims, Subjects: subjects, Prefixes: prefixes})
		x.must(err)

		plan, err := planner.Next(x.t.Context(), v)
		if !errors.Is(err, cluster.ErrNotFound) {
			x.must(err)
			parts = plan.Parts(fmt.Sprint(len(x.log)), "ticket 1", 0)
		}
	})
	for _, part := range parts {
		x.add(operation{e: part, ad: assertion.Admission{Authority: "ops"}})
	}
}
