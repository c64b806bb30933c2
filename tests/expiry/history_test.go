package expiry

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

var (
	subjects   = []string{"tank", "vat", kindtest.SpareName("tank")}
	predicates = []string{"level", "state"}
	sources    = []string{"sensor", "gauge", "register"}
)

const (
	keptSeconds = 12
	// mostRetracted is how many values are retracted in the thinned past of a question. The manual allows for a dozen,
	// but here they have two spellings and come in lists.
	mostRetracted = 4
)

// updates is a profile in which a source's way of writing seldom changes, and a few series are long, so that claims expire.
func updates(random kindtest.Random) kindtest.Profile {
	rare, busy := kindtest.Pick(random, 1, 5, 25), kindtest.Pick(random, predicates...)
	p := kindtest.Profile{
		Subjects:    slices.Repeat([]string{"tank", "tank", "tank", "tank", "tank", "tank", "tank", "vat"}, 25),
		Predicates:  append([]string{busy, busy, busy, busy}, predicates...),
		Sources:     append(slices.Repeat([]string{"sensor", "sensor", "sensor", "gauge"}, 4), sources...),
		Confidences: []float64{1, 1, 0.9, 0.3}, Classes: []assertion.SourceClass{assertion.Expert, assertion.Expert, assertion.Community},
		Ages: []uint64{0}, Span: keptSeconds, Habit: 64 * rare, Repeats: 3, Seldom: 4 * rare, Sparse: kindtest.Pick(random, 2, 6),
		Weights: map[string]int{"claim": 70, "set": 93, "list": 10, "job again": 1, "retraction of a value": 1}}
	if random.OneIn(2) { // or else the spare name stays unused
		p.Subjects = append(p.Subjects, subjects[2])
	}
	for _, name := range []string{"import and updates", "passing alias"} {
		if random.OneIn(2) {
			p.Weights[name] = 1
		}
	}
	for i := range kindtest.Pick(random, 2, 4, 30) { // each value has two spellings
		value := fmt.Sprintf("ode %c%c", 'a'+i/26, 'a'+i%26)
		p.Values = append(p.Values, assertion.Text("m"+value), assertion.Text("m"+value), assertion.Text("m"+value), assertion.Text("M"+value))
	}

	return p.Excluding("the test sets it for one twin, and sweeps", "expiry").
		Excluding("what is erased with a claim depends on which claims are left, so the twins would need different entries", "erasure", "erasure of a name")
}

// twins are two indexes with the same log, in one of which claims expire. They are the driver of their history,
// and leave out what docs/reference/expiry.md makes no promise for.
type twins struct {
	*historytest.Index
	t           *testing.T
	history     *kindtest.History
	whole, thin *querytest.Fixture
	sweeper     *jobs.Sweeper
	// writer takes claims for the thin twin as a node does, and leftOut counts those that it has not stored.
	writer  *ingest.Writer
	leftOut int

	claims []*assertion.Assertion
	byHash map[assertion.Hash]*assertion.Assertion
	// aliased says that there has been an alias, and mixed that one may have joined claims.
	aliased, mixed bool
	// disturbed has the questions whose thinned past a later write has reached into, and retracted counts the
	// values that such writes have hidden.
	disturbed map[assertion.Question]bool
	retracted map[assertion.Question]int
}

func newTwins(t *testing.T, seed uint64) *twins {
	w := &twins{t: t, whole: querytest.Empty(t), thin: querytest.Empty(t),
		byHash: map[assertion.Hash]*assertion.Assertion{}, disturbed: map[assertion.Question]bool{}, retracted: map[assertion.Question]int{}}
	random := kindtest.Seeded(seed)
	w.Index = &historytest.Index{T: t, Log: w.thin.Store}
	w.history = kindtest.NewHistory(t, w, random, updates(random))

	expirytest.Set(t, w.thin.Store, keptSeconds)
	w.whole.Store.Entries++
	w.sweeper = jobs.NewSweeper(thinLog{w.thin.Store, w.whole.Store})
	w.writer = newWriter(t, w.thin.Store)
	w.Write(&assertion.Schema{Name: "state", Values: assertion.ValuesOne, Changes: true, RivalsWithin: pick(w, "0s", "3s")})
	return w
}

// thinLog keeps the log indexes of both twins in step.
type thinLog struct {
	*indextest.Log
	other *indextest.Log
}

func (l thinLog) Expire(ctx context.Context, step *expiry.Step) error {
	l.other.Entries++
	return l.Log.Expire(ctx, step)
}

func pick[T any](w *twins, from ...T) T { return kindtest.Pick(w.history.Random, from...) }

func (w *twins) oneIn(n int) bool { return w.history.Random.OneIn(n) }

func (w *twins) now() uint64 { return w.thin.Store.Clock }

func (w *twins) pass(seconds uint64) {
	w.whole.Store.Clock += seconds
	w.thin.Store.Clock += seconds
}

func (w *twins) Decide(decision assertion.Entry) bool { return w.Write(w.thin.WithBasis(decision)) }

func (w *twins) Slice(steps int) {
	w.Index.Slice(steps)
	(&historytest.Index{T: w.t, Log: w.whole.Store}).Slice(steps)
	w.Log.Entries = max(w.Log.Entries, w.whole.Store.Entries) // one may have needed more slices
	w.whole.Store.Entries = w.Log.Entries
}

// Write gives both twins what the one with expiry takes.
func (w *twins) Write(entries ...assertion.Entry) bool {
	if !w.admitsAll(entries) {
		return false
	}
	w.noteClaims(kindtest.ClaimsIn(entries...))

	stored, entries := w.writeThin(entries)
	w.remember(kindtest.ClaimsIn(entries...))
	if !stored && slices.ContainsFunc(entries, func(e assertion.Entry) bool { return e.Kind() == assertion.KindTransaction }) {
		entries = nil // a condition on the expired past may fail although it holds
	}
	if _, err := w.whole.Store.Write(w.t.Context(), cluster.Caller{}, entries...); err != nil {
		w.t.Fatal(err)
	}
	return stored
}

// admitsAll is admits for a write. Of all the claims of a value, a retraction finds only those that are left.
func (w *twins) admitsAll(entries []assertion.Entry) bool {
	if s, ok := entries[0].(*assertion.Supersession); ok && len(entries) > 1 {
		newest := w.byHash[s.Superseded]
		if newest == nil || w.retracted[questionOf(newest)] >= mostRetracted {
			return false
		}

		q := questionOf(newest)
		w.disturb(q)
		if w.disturbed[q] {
			w.retracted[q]++
		}
		return true
	}

	return !slices.ContainsFunc(entries, func(e assertion.Entry) bool { return !w.admits(kindtest.Unwrapped(e)) })
}

// admits reports whether the twins must still agree after an entry, and notes which questions it disturbs.
func (w *twins) admits(entry assertion.Entry) bool {
	switch e := entry.(type) {
	case *assertion.Assertion:
		return w.admitsClaim(e)
	case *assertion.Transaction:
		return w.admitsClaim(e.Claims[0])
	case *assertion.Correction:
		return w.admitsClaim(e.Claim) && w.admits(e.Supersessions[0])
	case *assertion.Supersession:
		return (e.By == nil || !w.expired(*e.By)) && w.mayHide(e.Superseded)
	case *assertion.Tombstone:
		return w.mayHide(*e.Supersedes)
	case *assertion.QuarantineReview:
		return w.mayHide(e.Claim)
	case *assertion.Settlement:
		return !slices.ContainsFunc(e.Evidence, w.expired)
	case *assertion.Settlements:
		return w.admits(e.Settlement(0))
	case *assertion.Vote:
		return !w.expired(e.AssertionHash)
	case *assertion.ImportStep:
		return w.admitsStep(e)
	case *assertion.Revocation: // from before the horizon, it may bring back a value that was not the previous one
		return e.After == nil || e.After.Index == w.Log.Entries
	case *assertion.Alias: // what was thinned apart cannot be joined exactly
		spare := max(e.Name, e.Canonical)
		used := slices.ContainsFunc(w.claims, func(a *assertion.Assertion) bool { return a.Subject == spare })
		if spare == kindtest.SpareName(min(e.Name, e.Canonical)) && !used && !w.mixed {
			w.aliased = true
		} else if slices.Contains(subjects, e.Name) || slices.Contains(subjects, e.Canonical) {
			w.join()
		}
	case *assertion.Schema:
		if len(e.Aliases) > 0 {
			w.join()
		}
	}
	return true
}

func (w *twins) admitsClaim(a *assertion.Assertion) bool {
	if earlier := w.byHash[a.ContentHash()]; earlier != nil && !slices.Equal(earlier.Signatures, a.Signatures) { // a co-signature
		w.disturb(questionOf(a))
		return !w.expired(a.ContentHash())
	}
	if a.ParentHash != nil {
		return w.mayHide(*a.ParentHash)
	}

	for _, original := range a.DerivedFrom { // a copy has a voice if its source has ever given the value at first hand
		if w.expired(original) {
			return false
		}
		w.disturb(questionOf(a))
	}
	return true
}

func (w *twins) admitsStep(step *assertion.ImportStep) bool {
	switch step.Action {
	case assertion.ImportGone:
		return w.mayHide(step.Hashes[0])
	case assertion.ImportEdition, assertion.ImportUndo:
		return true
	}
	return !w.expired(step.Hashes[0])
}

// mayHide reports whether a claim may be hidden. Several such writes on a thinned question may find a gap.
func (w *twins) mayHide(claim assertion.Hash) bool {
	a := w.byHash[claim]
	if a == nil || w.retracted[questionOf(a)] > 0 || w.expired(claim) {
		return false
	}

	w.disturb(questionOf(a))
	if w.disturbed[questionOf(a)] {
		w.retracted[questionOf(a)] = mostRetracted
	}
	return true
}

// noteClaims notes the claims of a write. They disturb their question if they are late, unless they are
// all that their source has said in their seconds, sent again.
func (w *twins) noteClaims(claims []*assertion.Assertion) {
	if len(claims) == 0 {
		return
	}

	first, last, ofThatTime := claims[0], claims[len(claims)-1], 0
	for _, a := range w.claims {
		if questionOf(a) == questionOf(first) && a.SourceHash == first.SourceHash && a.Timestamp >= first.Timestamp && a.Timestamp <= last.Timestamp {
			ofThatTime++
		}
	}
	isNew := func(a *assertion.Assertion) bool { return w.byHash[a.ContentHash()] == nil }
	replayed := !slices.ContainsFunc(claims, isNew) && ofThatTime == len(claims)
	if !replayed && first.Timestamp <= w.past(w.joined(questionOf(first))...).AsOf {
		w.disturb(questionOf(first))
	}
}

func (w *twins) remember(claims []*assertion.Assertion) {
	for _, a := range claims {
		if w.byHash[a.ContentHash()] == nil {
			w.claims, w.byHash[a.ContentHash()] = append(w.claims, a), a
		}
	}
}

// disturb notes that a write reaches into the thinned past of a question, if it has one.
func (w *twins) disturb(q assertion.Question) {
	w.disturbed[q] = w.disturbed[q] || w.past(w.joined(q)...) != expiry.Past{}
}

func (w *twins) join() {
	w.aliased, w.mixed = true, true
	for _, q := range allQuestions() {
		w.disturb(q)
	}
}

// joined returns the questions that may be, or have been, one with a question.
func (w *twins) joined(q assertion.Question) []assertion.Question {
	if w.aliased {
		return allQuestions()
	}
	return []assertion.Question{q}
}

func (w *twins) Sweep() {
	w.history.Note("sweep")
	state := expirytest.State(w.t, w.thin.Store)
	if err := w.sweeper.Sweep(w.t.Context(), state, state.Target(w.now())); err != nil {
		w.t.Fatal(err)
	}
}

// past is from when on the thin twin answers a question, under whichever names it has or had.
func (w *twins) past(questions ...assertion.Question) (past expiry.Past) {
	v, err := w.thin.Store.View()
	if err != nil {
		w.t.Fatal(err)
	}
	defer v.Close()

	for _, q := range questions {
		one, err := v.Thinned(q.Subject, q.Predicate)
		if err != nil {
			w.t.Fatal(err)
		}
		past = past.Join(one)
	}
	return past
}

// expired reports whether an earlier claim is missing in the thin twin.
func (w *twins) expired(claim assertion.Hash) bool {
	v, err := w.thin.Store.View()
	if err != nil {
		w.t.Fatal(err)
	}
	defer v.Close()

	_, err = v.Get(claim)
	return err != nil && w.byHash[claim] != nil
}

func allQuestions() (all []assertion.Question) {
	for _, subject := range subjects {
		for _, predicate := range predicates {
			all = append(all, assertion.Question{Subject: subject, Predicate: predicate})
		}
	}
	return all
}

func questionOf(a *assertion.Assertion) assertion.Question {
	return assertion.Question{Subject: a.Subject, Predicate: a.Predicate}
}
