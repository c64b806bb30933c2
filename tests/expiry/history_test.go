package expiry

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

var (
	subjects   = []string{"tank", "vat"}
	predicates = []string{"level", "state"}
	sources    = []string{"sensor", "gauge", "register"}
)

const keptSeconds = 12

// twins are two indexes with the same log, in one of which claims expire.
type twins struct {
	t           *testing.T
	random      *rand.Rand
	whole, thin *querytest.Fixture
	sweeper     *jobs.Sweeper

	// rare is how seldom anything but an update happens, and values is how many different ones there are.
	rare, values int
	writers      map[cell]*writer
	keys         map[string]int
	claims       []*assertion.Assertion
	events       int
	// disturbed has the questions whose thinned past a later write has reached into, and retracted those of them on
	// which that was a retraction.
	disturbed, retracted map[assertion.Question]bool
	story                []string
}

// cell is one source on one question.
type cell struct {
	assertion.Question
	source string
}

// writer is how a cell is written. It changes seldom, so that there are runs.
type writer struct {
	signer     string
	confidence float64
	class      assertion.SourceClass
	values     []assertion.ObjectValue
	last       *assertion.Assertion
}

func newTwins(t *testing.T, seed uint64) *twins {
	w := &twins{t: t, random: rand.New(rand.NewPCG(seed, 126)), whole: querytest.Empty(t), thin: querytest.Empty(t),
		writers: map[cell]*writer{}, keys: map[string]int{}, disturbed: map[assertion.Question]bool{}, retracted: map[assertion.Question]bool{}}
	w.rare, w.values = pick(w, 16, 80, 400), pick(w, 2, 4, 30)

	expirytest.Set(t, w.thin.Store, keptSeconds)
	w.whole.Store.Entries++
	w.sweeper = jobs.NewSweeper(thinLog{w.thin.Store, w.whole.Store})
	w.write("a schema", &assertion.Predicate{Name: "state", Values: assertion.ValuesOne, Changes: true, RivalsWithin: pick(w, "0s", "3s")})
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

func pick[T any](w *twins, from ...T) T { return from[w.random.IntN(len(from))] }

func (w *twins) oneIn(n int) bool { return w.random.IntN(n) == 0 }

func (w *twins) now() uint64 { return w.thin.Store.Clock }

func (w *twins) pass(seconds uint64) {
	w.whole.Store.Clock += seconds
	w.thin.Store.Clock += seconds
}

func (w *twins) write(what string, entries ...assertion.Entry) {
	w.t.Helper()
	w.story = append(w.story, fmt.Sprintf("%d: %s", w.now()-querytest.Now, what))
	for _, f := range []*querytest.Fixture{w.whole, w.thin} {
		if _, err := f.Store.Write(w.t.Context(), cluster.Caller{}, entries...); err != nil {
			w.t.Fatal(err)
		}
	}
}

func (w *twins) sweep() {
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

func (w *twins) expired(a *assertion.Assertion) bool {
	v, err := w.thin.Store.View()
	if err != nil {
		w.t.Fatal(err)
	}
	defer v.Close()

	_, err = v.Get(a.ContentHash())
	return err != nil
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

// disturb notes that a write reaches into the thinned past of a question, if it has one.
func (w *twins) disturb(q assertion.Question) {
	w.disturbed[q] = w.disturbed[q] || w.past(q) != expiry.Past{}
}

func (w *twins) key(signer string) assertion.PrivateKey {
	return claimtest.Key(fmt.Sprint(signer, w.keys[signer]))
}

// value has two spellings of each meaning.
func (w *twins) value() assertion.ObjectValue {
	return assertion.Text(fmt.Sprint(pick(w, "mode ", "mode ", "mode ", "Mode "), string(rune('a'+w.random.IntN(w.values)/26)), string(rune('a'+w.random.IntN(w.values)%26))))
}

func (w *twins) someCell() (cell, *writer) {
	c := cell{pick(w, allQuestions()...), pick(w, "sensor", "sensor", "sensor", "gauge", "gauge", "register")}
	by := w.writers[c]
	if by == nil || w.oneIn(4*w.rare) {
		by = &writer{signer: pick(w, "ann", "ann", "bob"), confidence: pick(w, 1, 1, 0.9, 0.3), class: pick(w, assertion.Expert, assertion.Expert, assertion.Community)}
		w.writers[c] = by
	}

	if by.values == nil || w.oneIn(3) {
		by.values = []assertion.ObjectValue{w.value()}
		if other := w.value(); w.oneIn(5) && other != by.values[0] {
			by.values = append(by.values, other)
		}
	}
	return c, by
}

// say stores what a cell's writer says. The metadata may be empty.
func (w *twins) say(c cell, by *writer, at uint64, complete bool, metadata string, edits ...func(*assertion.Assertion)) {
	var claims []*assertion.Assertion
	for _, value := range by.values {
		a := &assertion.Assertion{Subject: c.Subject, Predicate: c.Predicate, Object: value, Confidence: by.confidence, SourceClass: by.class,
			SourceHash: blake3.Sum256([]byte(c.source)), Timestamp: at}
		if metadata != "" {
			a.SourceMetadata = []byte(metadata)
		}
		for _, edit := range edits {
			edit(a)
		}
		claims = append(claims, a)
	}

	w.events++
	err := assertion.MarkLists(claims...)
	if complete {
		err = assertion.MarkComplete(fmt.Sprint(w.events), claims...)
	}
	if err != nil {
		w.t.Fatal(err)
	}

	var entries []assertion.Entry
	for _, a := range claims {
		a.Sign(w.key(by.signer), at)
		entries = append(entries, a)
	}
	w.claims, by.last = append(w.claims, claims...), claims[0]
	w.write(fmt.Sprintf("%v by %s, %v, %v, at %d: %v complete=%t %s", c, by.signer, by.confidence, by.class, at-querytest.Now, by.values, complete, metadata), entries...)
}

// someStored returns a claim that both twins have.
func (w *twins) someStored() *assertion.Assertion {
	for {
		if a := pick(w, w.claims...); !w.expired(a) {
			return a
		}
	}
}

func date(seconds uint64) string { return time.Unix(int64(seconds), 0).UTC().Format(time.RFC3339) }

// step writes an update, or now and then something else.
func (w *twins) step() {
	c, by := w.someCell()
	if by.last == nil || !w.oneIn(w.rare/4) {
		w.say(c, by, w.now(), !w.oneIn(15), "")
		return
	}

	pick(w,
		func() { w.say(c, by, w.now()+uint64(w.random.IntN(8)), true, "") },
		func() {
			w.say(c, by, w.now(), w.oneIn(2), fmt.Sprintf(`{"valid_until":%q}`, date(w.now()+uint64(w.random.IntN(40)))))
		},
		func() {
			w.say(c, by, w.now(), w.oneIn(2), fmt.Sprintf(`{"valid_from":%q}`, date(w.now()+uint64(w.random.IntN(40)))))
		},
		func() { w.deny(c, by) },
		func() { w.copy(c, by) },
		func() { w.late(c, by) },
		func() { w.retract(c, by) },
		w.replay, w.replay, w.vote, w.describe, w.alias, w.rotate, w.edition,
		func() {
			w.write(fmt.Sprint("a decision on ", c), &assertion.Settlement{Subject: c.Subject, Predicate: c.Predicate, Value: &by.values[0], Reason: "seen"})
		},
	)()
}

func (w *twins) deny(c cell, by *writer) {
	if w.oneIn(2) {
		w.say(c, by, w.now(), false, `{"denies":true}`)
	}
}

// copy reaches into the past, because a copy has a voice if its source has ever given the value at first hand.
func (w *twins) copy(c cell, by *writer) {
	original := w.someStored()
	c.Question = questionOf(original)
	w.disturb(c.Question)

	copier := *by
	copier.values = []assertion.ObjectValue{original.Object}
	w.say(c, &copier, w.now(), true, "", func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{original.ContentHash()} })
}

func (w *twins) late(c cell, by *writer) {
	at := w.now() - uint64(w.random.IntN(4*keptSeconds))
	if at <= w.past(c.Question).AsOf {
		w.disturb(c.Question)
	}
	last := by.last
	w.say(c, by, at, w.oneIn(2), "")
	by.last = last
}

// retract takes back a current claim. Several retractions on a thinned question may find a gap.
func (w *twins) retract(c cell, by *writer) {
	if w.retracted[c.Question] || w.expired(by.last) {
		return
	}
	w.disturb(c.Question)
	w.retracted[c.Question] = w.disturbed[c.Question]

	s := &assertion.Supersession{Superseded: by.last.ContentHash(), Type: assertion.Retracts, Reason: "wrong", Timestamp: w.now()}
	s.Sign(w.key(by.signer))
	w.write(fmt.Sprint("a retraction on ", c), s)
}

// replay sends again what a source said in some second. A part of that is a late claim.
func (w *twins) replay() {
	one := pick(w, w.claims...)
	var again []assertion.Entry
	for _, a := range w.claims {
		if questionOf(a) == questionOf(one) && a.SourceHash == one.SourceHash && a.Timestamp == one.Timestamp {
			again = append(again, a)
		}
	}

	if len(again) > 1 && w.oneIn(4) {
		again = []assertion.Entry{one}
		w.disturb(questionOf(one))
	}
	w.write(fmt.Sprintf("a replay of %d claims on %v at %d", len(again), questionOf(one), one.Timestamp-querytest.Now), again...)
}

func (w *twins) vote() {
	on := w.someStored()
	vote := &assertion.Vote{AssertionHash: on.ContentHash(), Weight: 1, Timestamp: w.now()}
	vote.Sign(claimtest.Key(pick(w, "cy", "di")))
	w.write(fmt.Sprint("a vote on ", questionOf(on), on.Timestamp-querytest.Now), vote)
}

func (w *twins) describe() {
	p := &assertion.Predicate{Name: pick(w, predicates...), Values: assertion.ValuesOne, Changes: w.oneIn(2)}
	if p.Changes {
		p.RivalsWithin = pick(w, "0s", "3s", "10s")
	} else if w.oneIn(2) {
		p.Values = assertion.ValuesMany
	}
	w.write("the schema "+querytest.AsJSON(p), p)
}

// alias joins or parts the two subjects, or two values. What was thinned apart cannot be joined exactly.
func (w *twins) alias() {
	if w.oneIn(2) {
		w.write("an alias of values", &assertion.Alias{Name: "mode aa", Canonical: "mode ab", Predicate: pick(w, predicates...), Removed: w.oneIn(3)})
		return
	}

	removed := !w.oneIn(3)
	if !removed {
		for _, q := range allQuestions() {
			w.disturb(q)
		}
	}
	w.write(fmt.Sprint("an alias, removed: ", removed), &assertion.Alias{Name: "vat", Canonical: "tank", Removed: removed})
}

func (w *twins) rotate() {
	signer := pick(w, "ann", "bob")
	old := w.key(signer)
	w.keys[signer]++

	succession := &assertion.Succession{Timestamp: w.now()}
	succession.Sign(old, w.key(signer))
	w.write("a rotation of "+signer, succession)
	if w.oneIn(2) { // or else expiry runs beside the unfinished job
		for _, f := range []*querytest.Fixture{w.whole, w.thin} {
			if _, err := f.Store.Slice(1 << 15); err != nil {
				w.t.Fatal(err)
			}
		}
	}
}

func (w *twins) edition() {
	step := &assertion.ImportStep{Import: blake3.Sum256(fmt.Append(nil, w.events)), Source: blake3.Sum256([]byte("register")), Action: assertion.ImportEdition, Timestamp: w.now()}
	step.Sign(w.key("ann"))
	w.write("an edition", step)
}

// joined returns the questions that may be, or have been, one with a question.
func (w *twins) joined(q assertion.Question) []assertion.Question {
	if !slices.ContainsFunc(w.story, func(line string) bool { return strings.HasSuffix(line, "an alias, removed: false") }) {
		return []assertion.Question{q}
	}
	return slices.DeleteFunc(allQuestions(), func(other assertion.Question) bool { return other.Predicate != q.Predicate })
}
