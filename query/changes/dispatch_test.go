package changes_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// watchClient drives a watch as its connection does. Without a dispatcher it reads by itself.
type watchClient struct {
	changes.Watch
	f          *querytest.Fixture
	scope      string
	dispatcher *changes.Dispatcher
	// pageSize is the number of events after which it is full.
	pageSize int

	asleep, answered bool
	got              []string
}

func (c *watchClient) with(read func(query.Reader) error) {
	c.f.Helper()
	options := c.f.Options
	options.Scope = c.scope
	if err := c.f.Engine.With(c.f.Context(), options, read); err != nil {
		c.f.Fatal(err)
	}
}

// turn is one round of the connection's loop.
func (c *watchClient) turn() (more bool) {
	mustRead, touched := c.Collect()
	if mustRead {
		c.with(func(r query.Reader) (err error) {
			more, touched, err = changes.WatchEvents(r, &c.Watch, func(e v1.Event) (bool, error) {
				c.got = append(c.got, querytest.AsJSON(e))
				return len(c.got)%c.pageSize == 0, nil
			})
			return err
		})
	}
	if c.Lens != nil && (touched || !c.answered) {
		c.answered = true
		c.with(func(r query.Reader) error {
			change, err := changes.WatchAnswer(r, &c.Watch)
			if change != nil {
				// The earlier answer depends on when the watch has last read, and a new title of a source wakes no watch.
				change.Before = nil
				c.got = append(c.got, querytest.AsJSON(change))
			}
			return err
		})
	}

	c.asleep = !more && c.dispatcher != nil && c.dispatcher.Subscribe(&c.Watch, c.scope, func() { c.asleep = false })
	return more
}

// catchUp does nothing unless the watch was woken.
func (c *watchClient) catchUp() {
	for more := !c.asleep; more; {
		more = c.turn()
	}
}

// newDispatcher returns one that begins at the present state.
func newDispatcher(f *querytest.Fixture) *changes.Dispatcher {
	first := &watchClient{f: f, pageSize: 1}
	first.After = assertion.EndOf(f.Store.Entries)
	first.turn()
	return changes.NewDispatcher(&first.Watch)
}

func advance(f *querytest.Fixture, d *changes.Dispatcher) (more bool) {
	return querytest.Run(f, func(r query.Reader, d *changes.Dispatcher) (bool, error) { return d.Advance(r) }, d)
}

func advanceToEnd(f *querytest.Fixture, d *changes.Dispatcher) {
	for more := true; more; {
		more = advance(f, d)
	}
}

// world writes a random history, mixed with the examples of every kind.
type world struct {
	*querytest.Fixture
	random   *rand.Rand
	history  *kindtest.History
	examples []kindtest.Example
	// done repeats each change on another log.
	done []func(*historytest.Index)
}

var worldSubjects = slices.Concat(kindtest.Subjects, []string{"loft", "attic", "meter/1"})

func newWorld(t *testing.T, seed uint64) *world {
	_, f := telling(t)
	w := &world{Fixture: f, random: rand.New(rand.NewPCG(seed, 1))}
	if seed%2 == 1 {
		f.LowerLimits(3)
	}

	w.examples = kindtest.Shuffled(seed / 2)
	w.history = kindtest.NewHistory(t, worldDriver{w}, w.random.IntN, kindtest.Profile{
		Subjects: []string{"team/loft", "team/attic", "other/barn", "loft", "attic"}, Predicates: []string{"rent", "area", "size", "city"},
		Ages: []uint64{0, 100, 1e7}, Weights: map[string]int{"edition": 15, "publication": 15, "slice": 15, "erasure": 5}})
	return w
}

func pick[T any](w *world, from ...T) T { return from[w.random.IntN(len(from))] }

func (w *world) do(change func(*historytest.Index)) {
	w.done = append(w.done, change)
	change(historytest.Of(w.Fixture))
}

func (w *world) write(entries ...assertion.Entry) (stored bool) {
	w.do(func(x *historytest.Index) { stored = x.Write(entries...) })
	return stored
}

// worldDriver applies the history of a world.
type worldDriver struct{ w *world }

func (d worldDriver) Now() (time, index uint64)            { return historytest.Of(d.w.Fixture).Now() }
func (d worldDriver) Decide(decision assertion.Entry) bool { return d.Write(d.w.WithBasis(decision)) }
func (d worldDriver) Slice(steps int)                      { d.w.do(func(x *historytest.Index) { x.Slice(steps) }) }
func (d worldDriver) Sweep()                               { d.w.do((*historytest.Index).Sweep) }

func (d worldDriver) Write(entries ...assertion.Entry) bool { return d.w.write(entries...) }

func (d worldDriver) Erase(claims []assertion.Hash, subjects, prefixes []string) {
	d.w.do(func(x *historytest.Index) { x.Erase(claims, subjects, prefixes) })
}

func (w *world) change() {
	switch choice := w.random.IntN(40); {
	case choice < 18 && len(w.examples) > 0:
		w.write(w.examples[0].Entry)
		w.examples = w.examples[1:]
	case choice == 18:
		w.updateMeter()
	default:
		w.history.Step()
	}
}

// updateMeter writes a history of which most expires at once.
func (w *world) updateMeter() {
	for i := range 25 {
		w.write(expirytest.Update("meter/1", float64(i), w.Store.Clock))
	}
	w.do(func(x *historytest.Index) {
		expirytest.Set(w, x.Log, 10, "meter/")
		expirytest.Sweep(w, x.Log)
	})
}

// installSnapshot replaces the index by that of another node, which is well ahead.
func (w *world) installSnapshot(t *testing.T) {
	w.Store = indextest.NewStory(t).Log
	for _, change := range w.done {
		change(historytest.Of(w.Fixture))
	}
	for range 15 {
		w.change()
	}
}

// randomWatch returns a watch of any kind, as its route makes it.
func (w *world) randomWatch() watchClient {
	c := watchClient{f: w.Fixture, scope: pick(w, "", "", kindtest.Team), pageSize: pick(w, 1, 2, 1000)}
	c.After = pick(w, assertion.Position{}, assertion.EndOf(w.Store.Entries), assertion.EndOf(w.Store.Entries+2))
	subject := pick(w, worldSubjects...)
	for !strings.HasPrefix(subject, c.scope) {
		subject = pick(w, worldSubjects...)
	}

	filter := assertion.Filter{Subject: subject, Predicate: pick(w, "rent", "rent", "area", "size", "city", "floor")}
	if w.random.IntN(6) == 0 {
		filter.Source = new(kindtest.Source(pick(w, "advert", "lease", "one")))
	}
	c.Aliases = w.random.IntN(5) > 0
	kind := w.random.IntN(8)
	if kind < 3 {
		c.After = assertion.Position{}
		c.Lens = w.Lens(pick(w, "skeptic", "recency", "votes"))
		c.Ask = query.Ask{Filter: filter, Aliases: c.Aliases, Decay: pick(w, nil, nil, nil, new(assertion.Decay))}
		return c
	}

	c.All = w.random.IntN(2) == 0
	if kind == 3 {
		return c
	}
	filter.Predicate = pick(w, filter.Predicate, "")
	if w.random.IntN(2) == 0 {
		length := len(c.scope) + w.random.IntN(len(subject)-len(c.scope)+1)
		filter.Subject, filter.SubjectPrefix = subject[:length], length > 0
	}
	filtered := watchAll(filter)
	c.Claims, c.Decisions = filtered.Claims, filtered.Decisions
	return c
}

// comparedWatch is one watch four times: with and without the dispatcher, for a quick and for a slow client.
type comparedWatch struct {
	alone, shared, slowAlone, slowShared watchClient
}

func newComparedWatch(c watchClient, d *changes.Dispatcher) *comparedWatch {
	w := &comparedWatch{c, c, c, c}
	w.shared.dispatcher, w.slowShared.dispatcher = d, d
	return w
}

func (w *comparedWatch) String() string {
	c := &w.alone
	return fmt.Sprintf("the watch of %+v (all: %t, aliases: %t, scope %q, answer to %+v)", c.Claims, c.All, c.Aliases, c.scope, c.Ask)
}

// checkQuick lets the quick clients read. They have to get exactly the same.
func (w *comparedWatch) checkQuick(heartbeat bool) error {
	w.alone.catchUp()
	w.shared.catchUp()
	if !slices.Equal(w.alone.got, w.shared.got) {
		return fmt.Errorf("alone it gets %d events and shared %d. Only alone: %v. Only shared: %v",
			len(w.alone.got), len(w.shared.got), without(w.alone.got, w.shared.got), without(w.shared.got, w.alone.got))
	}
	if !heartbeat {
		return nil
	}

	w.shared.turn()
	alone, shared := w.alone.After, w.shared.After
	if w.alone.Lens != nil { // an answer that is read in vain moves a watch to the end of the same log entry
		alone.Offset, shared.Offset = 0, 0
	}
	if alone != shared {
		return fmt.Errorf("its heartbeat has the position %v alone, and %v shared", alone, shared)
	}
	return nil
}

// checkSlow lets the slow clients read. Names may have changed since an event, so a slow client may select other
// events than a quick one. With the dispatcher it gets those on which the two agree, and none that it would not get alone.
func (w *comparedWatch) checkSlow() error {
	w.slowAlone.catchUp()
	w.slowShared.catchUp()
	if w.alone.Lens != nil {
		if !slices.Equal(positions(w.slowAlone.got), positions(w.slowShared.got)) {
			return fmt.Errorf("a slow client gets answers at %v alone, and at %v shared", positions(w.slowAlone.got), positions(w.slowShared.got))
		}
		return nil
	}

	quick, alone, shared := positions(w.alone.got), positions(w.slowAlone.got), positions(w.slowShared.got)
	missed := without(without(alone, without(alone, quick)), shared)
	extra := without(withoutCompleteFrom(w.slowShared.got), withoutCompleteFrom(w.slowAlone.got))
	inOrder := slices.Equal(shared, without(alone, without(alone, shared)))
	if len(missed) > 0 || len(extra) > 0 || !inOrder {
		return fmt.Errorf("a slow client gets %v alone, and %v shared. It misses %v, and should not get %v", alone, shared, missed, extra)
	}
	return nil
}

func without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(others, s) })
}

func positions(events []string) (found []string) {
	for _, e := range events {
		_, rest, _ := strings.Cut(e, `"position":"`)
		position, _, _ := strings.Cut(rest, `"`)
		found = append(found, position)
	}
	return found
}

// withoutCompleteFrom leaves out the warning of expired claims, which a watch needs only if it may have missed some.
func withoutCompleteFrom(events []string) (bare []string) {
	for _, e := range events {
		before, rest, found := strings.Cut(e, `,"complete_from":"`)
		if found {
			_, after, _ := strings.Cut(rest, `"`)
			e = before + after
		}
		bare = append(bare, e)
	}
	return bare
}

func TestWatchesGetTheSameWithAndWithoutADispatcher(t *testing.T) {
	const steps, snapshotAt = 130, 70
	kindtest.EachSeed(t, 6, func(t *testing.T, seed uint64) {
		w := newWorld(t, seed)
		w.change()
		d := newDispatcher(w.Fixture)
		var watches []*comparedWatch
		for range 20 {
			watches = append(watches, newComparedWatch(w.randomWatch(), d))
		}

		events, asleep := 0, 0
		for step := range steps {
			for range pick(w, 1, 1, 1, 3) {
				w.change()
			}
			switch {
			case step == snapshotAt:
				w.installSnapshot(t)
			case step%8 == 0:
				watches = append(watches, newComparedWatch(w.randomWatch(), d))
			case step%50 == 0: // the dispatcher fails halfway
				advance(w.Fixture, d)
				d.EndSubscriptions()
			}
			advanceToEnd(w.Fixture, d)

			for _, watch := range watches {
				if watch.shared.asleep {
					asleep++
				}
				err := watch.checkQuick(w.random.IntN(10) == 0)
				if err == nil && (w.random.IntN(12) == 0 || step == steps-1) {
					err = watch.checkSlow()
				}
				if err != nil {
					t.Fatalf("seed %d, step %d, log index %d, %v: %v", seed, step, w.Store.Entries, watch, err)
				}
			}
		}

		for _, watch := range watches {
			events += len(watch.shared.got)
		}
		if events < 5*steps || asleep < steps*len(watches)/4 {
			t.Errorf("seed %d compares too little: %d events, and watches slept through %d steps", seed, events, asleep)
		}
	})
}

// subscribed returns a client that sleeps at the end of the log.
func subscribed(f *querytest.Fixture, d *changes.Dispatcher, w changes.Watch) *watchClient {
	c := &watchClient{Watch: w, f: f, dispatcher: d, pageSize: 1000}
	c.After = assertion.EndOf(f.Store.Entries)
	c.catchUp()
	if !c.asleep {
		f.Fatal("the watch could not subscribe")
	}
	return c
}

func TestAWatchThatHasMissedExpiredClaimsSaysSo(t *testing.T) {
	for _, dispatched := range []bool{false, true} {
		w := newWorld(t, 0)
		w.write(expirytest.Update("meter/1", 0, w.Store.Clock))
		d := newDispatcher(w.Fixture)
		c := subscribed(w.Fixture, d, changes.Watch{Claims: &assertion.Filter{Subject: "meter/1"}})

		if dispatched { // then it is the client that is late
			w.write(expirytest.Update("meter/1", 1, w.Store.Clock))
			advanceToEnd(w.Fixture, d)
			w.updateMeter()
		} else {
			w.updateMeter()
			advanceToEnd(w.Fixture, d)
		}
		c.catchUp()
		advanceToEnd(w.Fixture, d)
		c.catchUp()

		if len(c.got) == 0 || !strings.Contains(c.got[0], "complete_from") {
			t.Errorf("dispatched before the expiry: %t. The events are %v", dispatched, c.got)
		}
	}
}

// The names of a larger entity depend on the name that one starts from.
func TestAWatchFollowsAnEntityWithTooManyNames(t *testing.T) {
	f := querytest.Empty(t)
	for i := range assertion.MaxEntityNames {
		f.Write(&assertion.Alias{Name: fmt.Sprint("alias ", i), Canonical: "loft"})
	}
	f.Write(&assertion.Alias{Name: "watched", Canonical: "loft"})
	d := newDispatcher(f)
	c := subscribed(f, d, changes.Watch{Claims: &assertion.Filter{Subject: "watched"}, Aliases: true})

	f.Write(querytest.Rent("loft", 700, "lease", 100))
	advanceToEnd(f, d)
	c.catchUp()
	if len(c.got) != 1 {
		t.Errorf("the events are %v, want the claim", c.got)
	}
}

// unreadablePage fails whenever a dispatcher reads from before a log index.
type unreadablePage struct {
	query.View
	index uint64
}

func (v unreadablePage) FeedItems(after assertion.Position, limit int, kinds ...assertion.Kind) ([]cluster.FeedItem, bool, error) {
	if after.Index < v.index {
		return nil, false, errors.New("the page is unreadable")
	}
	return v.View.FeedItems(after, limit, kinds...)
}

func TestADispatcherGetsPastAPageThatAlwaysFails(t *testing.T) {
	f := querytest.New(t)
	d := newDispatcher(f)
	c := subscribed(f, d, changes.Watch{Claims: &assertion.Filter{Subject: "loft"}})
	f.Wrap = func(v query.View) query.View { return unreadablePage{v, 2} }

	for i := range 3 {
		f.Write(querytest.Rent("loft", float64(i), "lease", 100))
		_, err := querytest.Try(f, func(r query.Reader, d *changes.Dispatcher) (bool, error) { return d.Advance(r) }, d)
		c.catchUp()
		if (err != nil) != (i == 0) || len(c.got) != i+1 || !c.asleep {
			t.Fatalf("write %d: the error is %v, and the watch has %d events (subscribed: %t)", i, err, len(c.got), c.asleep)
		}
	}
}
