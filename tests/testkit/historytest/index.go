package historytest

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// Index is the kindtest.Driver of an index. It also does what a leader would: it plans erasures, slices and sweeps.
type Index struct {
	T   testing.TB
	Log *indextest.Log
	// Tick is how many seconds pass after each write.
	Tick uint64
	// WithBasis is that of a querytest.Fixture. If it is nil, decisions get no basis.
	WithBasis func(assertion.Entry) assertion.Entry
}

// Reader is a *querytest.Fixture, which this package cannot import, because tests below package query use it.
type Reader interface {
	testing.TB
	Index() *indextest.Log
	WithBasis(decision assertion.Entry) assertion.Entry
}

// Of returns the driver of a fixture. Like the fixture itself, it lets ten seconds pass after each write.
func Of(f Reader) *Index { return &Index{T: f, Log: f.Index(), Tick: 10, WithBasis: f.WithBasis} }

// New returns the history of a seed in a fixture.
func New(f Reader, seed uint64, profile kindtest.Profile) *kindtest.History {
	f.Helper()
	return kindtest.NewHistory(f, Of(f), kindtest.Seeded(seed), profile)
}

func (x *Index) must(err error) {
	x.T.Helper()
	if err != nil {
		x.T.Fatal(err)
	}
}

// Now implements kindtest.Driver.
func (x *Index) Now() (time, index uint64) { return x.Log.Clock, x.Log.Entries }

// Write implements kindtest.Driver.
func (x *Index) Write(entries ...assertion.Entry) bool {
	if t, ok := entries[0].(*assertion.Transaction); ok && t.Checked == 0 {
		x.checkAbsence(t)
	}

	result, err := x.Log.Write(x.T.Context(), cluster.Caller{}, entries...)
	x.must(err)

	x.Log.Clock += x.Tick
	return result.Results[0].Outcome.Stored()
}

// checkAbsence does what a node does before the log with the condition 0. If that holds, the transaction is checked
// up to the present. Otherwise the log refuses it.
func (x *Index) checkAbsence(t *assertion.Transaction) {
	view, err := x.Log.View()
	x.must(err)
	defer view.Close()

	taken, _, err := view.ChangedSince(t.Claims, 0, t.Scope)
	x.must(err)
	if len(taken) == 0 {
		t.Checked = x.Log.Entries
	}
}

// Decide implements kindtest.Driver.
func (x *Index) Decide(decision assertion.Entry) bool {
	if x.WithBasis != nil {
		decision = x.WithBasis(decision)
	}
	return x.Write(kindtest.Unaided(decision))
}

// Erase implements kindtest.Driver.
func (x *Index) Erase(claims []assertion.Hash, subjects, prefixes []string) {
	if x.Publishing() { // a node waits for that too
		x.Slice(kindtest.AllSteps)
	}
	for _, part := range x.plan(erasure.Request{Claims: claims, Subjects: subjects, Prefixes: prefixes}) {
		x.Write(part)
	}
}

// Publishing reports whether a publication is under way.
func (x *Index) Publishing() bool {
	view, err := x.Log.View()
	x.must(err)
	defer view.Close()
	return view.Work().Stages > 0
}

// plan returns the entries of an erasure, or none if its claim is not stored.
func (x *Index) plan(request erasure.Request) []*assertion.Erasure {
	view, err := x.Log.View()
	x.must(err)
	defer view.Close()

	planner, err := erasure.NewPlanner(x.T.Context(), view, request)
	x.must(err)

	plan, err := planner.Next(x.T.Context(), view)
	if errors.Is(err, cluster.ErrNotFound) {
		return nil
	}
	x.must(err)
	return plan.Parts(fmt.Sprint("e", x.Log.Entries), "a test", 0)
}

// Slice implements kindtest.Driver.
func (x *Index) Slice(steps int) {
	left, err := x.Log.Slice(steps)
	for err == nil && steps == kindtest.AllSteps && left.Jobs > 0 {
		left, err = x.Log.Slice(steps)
	}
	x.must(err)

	x.Log.Clock += x.Tick
}

// Sweep implements kindtest.Driver.
func (x *Index) Sweep() {
	if expirytest.State(x.T, x.Log).Seconds > 0 {
		expirytest.Sweep(x.T, x.Log)
		x.Log.Clock += x.Tick
	}
}
