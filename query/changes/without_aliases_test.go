package changes_test

import (
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAChallengeUnderAnotherNameIsNoticedWithoutAliases(t *testing.T) {
	loft, row := assertion.Question{Subject: "loft", Predicate: "city"}, assertion.RowKey("", 1, assertion.Hash{})
	rival := querytest.Says("attic", "city", "Liege", "advert")
	for name, c := range map[string]struct {
		before []assertion.Entry
		later  assertion.Entry
	}{
		"a claim":             {[]assertion.Entry{&assertion.Alias{Name: "attic", Canonical: "loft"}}, rival},
		"an alias":            {[]assertion.Entry{rival}, &assertion.Alias{Name: "attic", Canonical: "loft"}},
		"a record in its row": {[]assertion.Entry{rival, &assertion.Alias{Name: "loft", Canonical: row}}, &assertion.Alias{Name: "attic", Canonical: row}},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			f.Write(querytest.Says("loft", "city", "Ghent", "lease"))
			f.Write(f.WithBasis(&assertion.Settlement{Subject: "loft", Predicate: "city", Value: new(assertion.Text("Ghent")), Reason: "seen"}))
			f.Write(c.before...)

			answer := &changes.Watch{Lens: f.Lens("skeptic"), Ask: querytest.Ask("loft", "city")}
			answer.Ask.Aliases = false
			querytest.Run(f, changes.WatchAnswer, answer)
			all := watchAll(assertion.Filter{Subject: "loft"})
			all.Aliases, all.After = false, answer.After

			d := changes.DiffRequest{Lens: f.Lens("skeptic"), Axis: changes.AxisKnown, From: f.Store.Clock - 1, To: f.Store.Clock, Limit: 10}
			f.Write(c.later)

			if got := diffed(f, d, "")[loft]; !strings.Contains(got, `"verdict":"challenged"`) {
				t.Errorf("the diff of everything has %q", got)
			}
			if !isTouched(f, answer) {
				t.Error("the watch of the answer sleeps on")
			}
			events := newEvents(f, all)
			if !slices.ContainsFunc(events, func(e v1.Event) bool { return e.Questions == nil || slices.Contains(*e.Questions, loft) }) {
				t.Errorf("a watch of all events gets %s", querytest.AsJSON(events))
			}
		})
	}
}
