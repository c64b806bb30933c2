package changes_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// watchAll makes a watch as the route does for events=all.
func watchAll(filter assertion.Filter) *changes.Watch {
	w := &changes.Watch{All: true, Aliases: true, Claims: new(filter)}
	if !query.Narrowed(filter) {
		w.Decisions = &filter
	}
	w.Claims.Lifecycles, w.Claims.Superseded, w.Claims.Retracted = assertion.Lifecycles(), true, true
	return w
}

func newEvents(f *querytest.Fixture, w *changes.Watch) []v1.Event {
	return querytest.Run(f, func(r query.Reader, w *changes.Watch) (events []v1.Event, err error) {
		for more := true; more && err == nil; {
			more, _, err = changes.WatchEvents(r, w, func(e v1.Event) (bool, error) {
				events = append(events, e)
				return false, nil
			})
		}
		return events, err
	}, w)
}

// watchedCopy holds some questions, and reads one again only if its watch says so.
type watchedCopy struct {
	*querytest.Fixture
	filter assertion.Filter
	watch  *changes.Watch
	held   map[assertion.Question]heldQuestion
	// expired is how many claims had expired at the last check.
	expired uint64
}

// heldQuestion has the selected claims that count, and the answer if the filter has only names.
type heldQuestion struct {
	claims []string
	answer string
}

func newWatchedCopy(f *querytest.Fixture, filter assertion.Filter, subjects, predicates []string) *watchedCopy {
	c := &watchedCopy{f, filter, watchAll(filter), map[assertion.Question]heldQuestion{}, 0}
	for _, subject := range subjects {
		for _, predicate := range predicates {
			if strings.HasPrefix(subject, filter.Subject) && strings.HasPrefix(predicate, filter.Predicate) {
				q := assertion.Question{Subject: subject, Predicate: predicate}
				c.held[q] = c.read(q)
			}
		}
	}
	return c
}

func (c *watchedCopy) read(q assertion.Question) heldQuestion {
	return querytest.Run(c.Fixture, func(r query.Reader, ask query.Ask) (held heldQuestion, _ error) {
		in, outcome, err := r.Outcome(ask, c.Lens("skeptic"), lens.NeedsClaims)
		if err != nil {
			return held, err
		}

		for _, claim := range in.Stated {
			held.claims = append(held.claims, claim.Hash.Short())
		}
		slices.Sort(held.claims)
		if !query.Narrowed(c.filter) {
			held.answer = outcome.Answer.Text + " " + outcome.Answer.Verdict
		}
		return held, nil
	}, query.Ask{Filter: c.filter, Aliases: true}.About(q.Subject, q.Predicate))
}

func (c *watchedCopy) followAndCheck(after string) {
	c.Helper()
	events := newEvents(c.Fixture, c.watch)
	expired := expirytest.State(c, c.Store).Expired
	for q, held := range c.held {
		named := slices.ContainsFunc(events, func(e v1.Event) bool { return e.Questions == nil || slices.Contains(*e.Questions, q) })
		stored := c.read(q)
		if expired > c.expired { // claims expire without an event, since that changes no answer
			held.claims = slices.DeleteFunc(held.claims, func(claim string) bool { return !slices.Contains(stored.claims, claim) })
		}

		if !named && (held.answer != stored.answer || !slices.Equal(held.claims, stored.claims)) {
			c.Fatalf("after %s, the copy of %+v has %q for %v, but the database %q", after, c.filter, held, q, stored)
		}
		c.held[q] = stored
	}
	c.expired = expired
}

func TestACopyFollowsEveryKind(t *testing.T) {
	filters := []assertion.Filter{
		{Subject: kindtest.Team, SubjectPrefix: true},
		{Subject: "team/l", SubjectPrefix: true},
		{Subject: "team/cellar", Predicate: "area"},
		{SubjectPrefix: true, Predicate: "rent", Source: new(kindtest.Source("advert"))},
		{SubjectPrefix: true, Predicate: "floor", Agent: new(claimtest.Agent("rumour"))},
	}
	for seed := range uint64(8) {
		story, f := telling(t)
		subjects := kindtest.Subjects
		if seed%2 == 1 {
			f.Options.Scope = kindtest.Team
			subjects = subjects[1:]
		}
		if seed%3 == 2 {
			f.LowerLimits(2)
		}
		var copies []*watchedCopy
		for _, filter := range filters {
			copies = append(copies, newWatchedCopy(f, filter, subjects, kindtest.Predicates))
		}

		for i, e := range kindtest.Shuffled(seed / 2) {
			story.Tell(e.Entry)
			if seed >= 4 && i%3 != 0 { // the watch is behind
				continue
			}
			for _, c := range copies {
				c.followAndCheck(fmt.Sprintf("%s (seed %d)", e.Name, seed))
			}
		}
	}
}

func TestACopyFollowsRandomChanges(t *testing.T) {
	profile := kindtest.Profile{Subjects: []string{"north/1", "north/2", "south/1"}, Predicates: []string{"town", "city", "place"}}
	kindtest.EachSeed(t, 20, func(t *testing.T, seed uint64) {
		_, f := telling(t)
		filter := assertion.Filter{Subject: []string{"north/", "south/"}[seed%2], SubjectPrefix: true, Predicate: []string{"", "town", "city"}[seed%3]}
		c := newWatchedCopy(f, filter, profile.Subjects, profile.Predicates)

		h := historytest.New(f, seed, profile)
		for step := range 60 {
			h.Step()
			if !h.Random.OneIn(3) && !historytest.Of(f).Publishing() { // which holds a watch back
				c.followAndCheck(fmt.Sprint("step ", step))
			}
		}
	})
}

func TestAWatchOfAllEventsLeavesOutOtherSubjects(t *testing.T) {
	own, other := querytest.Rent("north/1", 700, "lease", 100), querytest.Rent("south/1", 800, "advert", 100)
	shared := querytest.Rent("south/2", 900, "lease", 100)
	imported := querytest.Importing(own, func(s *assertion.ImportStep) { s.Hashes = append(s.Hashes, shared.ContentHash()) })
	for _, scope := range []string{"", "north/"} {
		f := querytest.Empty(t)
		f.Options.Scope = scope
		f.Write(own, other, shared, imported)
		for _, claim := range []*assertion.Assertion{other, own} {
			f.Write(querytest.Supersede(claim, assertion.Retracts, 200), querytest.Supersede(claim, assertion.Restores, 300),
				&assertion.SourceStatus{Source: claim.SourceHash, Retracted: true, Reason: "forged"})
		}
		f.Write(querytest.Undo(imported))
		w := watchAll(assertion.Filter{Subject: "north/", SubjectPrefix: true})

		var kinds []string
		for _, e := range newEvents(f, w) {
			kinds = append(kinds, e.Kind)
			if e.Questions == nil || !slices.Equal(*e.Questions, []assertion.Question{{Subject: "north/1", Predicate: "rent"}}) {
				t.Errorf("scope %q: the %s names %v", scope, e.Kind, e.Questions)
			}
			if e.Kind == "import_step" && (e.ImportStep == nil) != (scope != "") {
				t.Errorf("scope %q: an import for two teams is sent as %v", scope, e.ImportStep)
			}
		}
		if got := strings.Join(kinds, " "); got != "assertion supersession supersession source_status import_step" {
			t.Errorf("scope %q: the events are %s", scope, got)
		}

		f.Write(&assertion.Erasure{ID: "e", Reason: "on request", Claims: []assertion.Hash{other.ContentHash()}})
		if events := newEvents(f, w); len(events) != 1 || events[0].Erasure == nil || events[0].Questions != nil {
			t.Errorf("scope %q: an erasure is sent as %s", scope, querytest.AsJSON(events))
		}
	}
}

func TestAnEventNamesAllOfItsQuestionsOrNone(t *testing.T) {
	for flats, named := range map[int]bool{200: true, 300: false} {
		f := querytest.Empty(t)
		var claims []assertion.Entry
		for i := range flats {
			claims = append(claims, querytest.Rent(fmt.Sprintf("%0250d", i), 700, "lease", 100))
		}
		f.Write(claims...)
		f.Write(&assertion.SourceStatus{Source: claims[0].(*assertion.Assertion).SourceHash, Retracted: true, Reason: "forged"})

		questions := newEvents(f, watchAll(assertion.Filter{Predicate: "rent"}))[flats].Questions
		if named != (questions != nil) || named && len(*questions) != flats {
			t.Errorf("the retraction of %d claims names %v", flats, questions)
		}
	}
}
