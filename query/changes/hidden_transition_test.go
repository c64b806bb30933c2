package changes_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAQuarantinedTransitionIsNoticedButNotShown(t *testing.T) {
	f := querytest.Empty(t)
	rent := querytest.Rent("north/1", 700, "lease", now-100)
	f.Write(rent)
	start, from := assertion.EndOf(f.Store.Entries), f.Store.Clock-1
	answer := &changes.Watch{Lens: f.Lens("skeptic"), Ask: querytest.Ask("north/1", "rent")}
	querytest.Run(f, changes.WatchAnswer, answer)

	deprecation := querytest.Rent("north/1", 700, "lease", f.Store.Clock, func(a *assertion.Assertion) {
		a.ParentHash, a.Lifecycle = new(rent.ContentHash()), assertion.Deprecated
	})
	for _, claim := range []*assertion.Assertion{deprecation, querytest.Rent("north/2", 1, "spam", f.Store.Clock)} {
		f.Write(&assertion.Admitted{Entry: claim, Admission: assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "pattern"}}}})
	}
	f.Options.At = f.Store.Clock - 1

	if !isTouched(f, answer) {
		t.Error("the watch of the answer sleeps on")
	}
	for _, axis := range []string{changes.AxisKnown, changes.AxisAsOf} {
		d := changes.DiffRequest{Lens: f.Lens("skeptic"), Axis: axis, From: from, To: f.Options.At, Limit: 10}
		page, err := changes.Diff(t.Context(), f.Engine, f.Options, d)
		if err != nil || len(page.Response.Questions) != 1 || page.Response.Unchanged != 0 {
			t.Errorf("the diff along %s is %s, %v", axis, querytest.AsJSON(page.Response), err)
		}
	}

	if page := querytest.Run(f, changes.Feed, changes.FeedRequest{After: start, Limit: 1}); len(page.Events) > 0 || page.More {
		t.Errorf("the feed has %s", querytest.AsJSON(page))
	}
	if events := newEvents(f, &changes.Watch{After: start}); len(events) > 0 {
		t.Errorf("a watch of the feed gets %s", querytest.AsJSON(events))
	}

	const notice = `[{"position":"2.0","kind":"quarantined_transition","committed_at":1800000010,"questions":[{"subject":"north/1","predicate":"rent"}]}]`
	for scope, want := range map[string]string{"": notice, "north/": notice, "south/": "null"} {
		f.Options.Scope = scope
		if got := querytest.AsJSON(newEvents(f, &changes.Watch{All: true, After: start})); got != want {
			t.Errorf("scope %q: a watch of all events gets %s, want %s", scope, got, want)
		}
	}
}

// isTouched reports whether a watch with a lens would read its answer again.
func isTouched(f *querytest.Fixture, w *changes.Watch) bool {
	return querytest.Run(f, func(r query.Reader, w *changes.Watch) (touched bool, err error) {
		_, touched, err = changes.WatchEvents(r, w, nil)
		return touched, err
	}, w)
}
