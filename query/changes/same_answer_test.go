package changes_test

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// watching returns a function that reads the next change of an answer, after the first one.
func watching(f *querytest.Fixture, subject, predicate string) func() *v1.ResolutionChange {
	w := &changes.Watch{Lens: f.Lens("skeptic"), Ask: querytest.Ask(subject, predicate)}
	next := func() *v1.ResolutionChange { return querytest.Run(f, changes.WatchAnswer, w) }
	next()
	return next
}

// diffOf writes entries and returns what they changed for a subject, or a prefix with *.
func diffOf(f *querytest.Fixture, subject string, entries ...assertion.Entry) *v1.DiffResponse {
	f.Helper()
	d := changes.DiffRequest{Lens: f.Lens("skeptic"), Axis: changes.AxisKnown, From: f.Store.Clock - 5, ToPresent: true, Limit: 100}
	d.Filter.Subject, d.Filter.SubjectPrefix = strings.CutSuffix(subject, "*")
	f.Write(entries...)
	d.Aliases, d.To, f.Options.At = true, f.Store.Clock, f.Store.Clock
	diff, err := changes.Diff(f.Context(), f.Engine, f.Options, d)
	if err != nil {
		f.Fatal(err)
	}
	return diff.Response
}

func TestAWatchForgetsWhatWasErased(t *testing.T) {
	f := querytest.New(t)
	private := querytest.Says("loft", "street", "Hidden Lane", "letter")
	f.Write(querytest.Says("loft", "street", "High Street", "advert"), querytest.Says("loft", "street", "High Street", "lease"), querytest.Says("loft", "street", "Mill Road", "map"), private)
	next := watching(f, "loft", "street")
	f.Write(&assertion.Erasure{ID: "request", Reason: "a test", Claims: []assertion.Hash{private.ContentHash()}})
	if change := next(); change != nil {
		t.Fatalf("the erasure changed the answer: %+v", change)
	}
	f.Write(&assertion.Settlement{Subject: "loft", Predicate: "street", Value: new(assertion.Text("Mill Road")), Reason: "a test"})
	if sent, err := json.Marshal(next()); err != nil || strings.Contains(string(sent), "Hidden Lane") || !strings.Contains(string(sent), "High Street") {
		t.Errorf("the watch sends %s, %v", sent, err)
	}
}

func TestAWatchGoesByValuesAndADiffByCells(t *testing.T) {
	type entries = []assertion.Entry
	list := func(n int) (items entries) {
		for i := range n {
			items = append(items, querytest.Says("loft", "has", fmt.Sprintf("item %03d", i), "advert"))
		}
		return items
	}
	weaker := func(text string) *assertion.Assertion {
		return querytest.Rent("loft", 0, "blog", now-100, func(a *assertion.Assertion) { a.Predicate, a.Object, a.Confidence = "has", assertion.Text(text), 0.6 })
	}
	replacement := entries{querytest.Supersede(weaker("lift"), assertion.Retracts, now), weaker("stairs")}
	for name, c := range map[string]struct {
		predicate     string
		before, later entries
		changed       bool
	}{
		"an equal value": {"notice", entries{querytest.Says("loft", "notice", "14 days", "a"), querytest.Says("loft", "notice", "14 days", "b")},
			entries{querytest.Says("loft", "notice", "2 weeks", "c"), querytest.Says("loft", "notice", "2 weeks", "d"), querytest.Says("loft", "notice", "2 weeks", "e")}, false},
		"another order":           {"has", list(3), entries{querytest.Says("loft", "has", "item 002", "lease")}, false},
		"a value beyond the text": {"has", append(list(13), weaker("lift")), replacement, true},
		"a value beyond the list": {"has", append(list(105), weaker("lift")), replacement, true},
		"another unit": {"rent", entries{&assertion.Schema{Name: "rent", Type: assertion.TypeNumber, Unit: "EUR"}, querytest.Rent("loft", 700, "a", now-100)},
			entries{&assertion.Schema{Name: "rent", Type: assertion.TypeNumber, Unit: "USD"}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.New(t)
			f.Write(&assertion.Schema{Name: "has", Values: assertion.ValuesMany})
			f.Write(c.before...)
			next := watching(f, "loft", c.predicate)
			diff := diffOf(f, "loft", c.later...)
			if len(diff.Questions) != 1 {
				t.Fatalf("the diff is %+v", diff)
			}
			q := diff.Questions[0]
			if !c.changed && q.Before.Answer.Text == q.After.Answer.Text {
				t.Fatalf("the text stays %q, so the case shows nothing", q.After.Answer.Text)
			}
			if fired := next() != nil; !q.Changed || q.TableOnly == c.changed || fired != c.changed {
				t.Errorf("%q to %q: changed %t, the watch fired %t; want %t", q.Before.Answer.Text, q.After.Answer.Text, q.Changed, fired, c.changed)
			}
			if byClient := name != "an equal value" && name != "a value beyond the list"; byClient && q.Before.SameAnswer(&q.After) == c.changed {
				t.Errorf("to a client, changed is %t", !c.changed)
			}
		})
	}
}

// crowdedView has too many claims to walk through more than one question.
type crowdedView struct{ query.View }

func (v crowdedView) Fork() io.Closer { return crowdedView{v.View.Fork().(query.View)} }

func (v crowdedView) Walk(f assertion.Filter, scan int, visit func(*assertion.Claim) bool) (bool, error) {
	if f.Subject == "" || f.SubjectPrefix {
		return false, nil
	}
	return v.View.Walk(f, scan, visit)
}

func TestADiffOfManySubjectsFollowsAliasesOfValues(t *testing.T) {
	for _, c := range []struct {
		subject, want string
		crowded       bool
	}{
		{"flat*", "flat1 flat2 flat3", false}, {"", "barn flat1 flat2 flat3", false}, {"flat*", "flat1", true}, {"", "barn flat1", true},
	} {
		f := querytest.New(t)
		if c.crowded {
			f.Wrap = func(v query.View) query.View { return crowdedView{v} }
		}
		f.Write(&assertion.Alias{Name: "unit2", Canonical: "flat2"}, &assertion.Alias{Name: "unit3", Canonical: "flat3"}, &assertion.Alias{Name: "door3", Canonical: "flat3"},
			querytest.Says("flat1", "city", "Ghent", "a"), querytest.Says("flat1", "city", "Gand", "b"), querytest.Says("barn", "city", "Ghent", "a"), querytest.Says("barn", "city", "Gand", "b"),
			querytest.Says("flat2", "city", "Ghent", "a"), querytest.Says("unit2", "city", "Gand", "b"), querytest.Says("unit3", "city", "Ghent", "a"), querytest.Says("door3", "city", "Gand", "b"),
			querytest.Says("flat4", "city", "Ghent", "a"), querytest.Says("flat5", "city", "Liege", "a"), querytest.Says("flat5", "city", "Namur", "b"))
		for _, removed := range []bool{false, true} {
			diff := diffOf(f, c.subject, &assertion.Alias{Name: "Gand", Canonical: "Ghent", Removed: removed})
			var changed []string
			for _, q := range diff.Questions {
				if q.Changed {
					changed = append(changed, q.Subject)
				}
			}
			if got := strings.Join(changed, " "); got != c.want || diff.Truncated != c.crowded {
				t.Errorf("%+v, removed %t: %q, truncated %t", c, removed, got, diff.Truncated)
			}
		}
	}
}
