package query_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

func says(flat, predicate, text, source string) *assertion.Assertion {
	return offer(flat, predicate, assertion.Text(text), source, "")
}

// watching returns a function that reads the next change of an answer, after the first one.
func (f *fixture) watching(subject, predicate string) func() *v1.ResolutionChange {
	w := &query.Watch{Lens: f.lens("skeptic"), Ask: ask(subject, predicate)}
	next := func() *v1.ResolutionChange { return run(f, query.Reader.WatchAnswer, w) }
	next()
	return next
}

// diffOf writes entries and returns what they changed for a subject, or a prefix with *.
func (f *fixture) diffOf(subject string, entries ...assertion.Entry) *v1.DiffResponse {
	f.Helper()
	d := query.DiffRequest{Lens: f.lens("skeptic"), Axis: query.AxisKnown, From: f.log.Clock - 5, ToPresent: true, Limit: 100}
	d.Filter.Subject, d.Filter.SubjectPrefix = strings.CutSuffix(subject, "*")
	f.write(entries...)
	d.Aliases, d.To, f.options.At = true, f.log.Clock, f.log.Clock
	diff, err := f.engine.Diff(f.Context(), f.options, d)
	if err != nil {
		f.Fatal(err)
	}
	return diff.Response
}

func TestAWatchForgetsWhatWasErased(t *testing.T) {
	f := newFixture(t)
	private := says("loft", "street", "Hidden Lane", "letter")
	f.write(says("loft", "street", "High Street", "advert"), says("loft", "street", "High Street", "lease"), says("loft", "street", "Mill Road", "map"), private)
	next := f.watching("loft", "street")
	f.write(&assertion.Erasure{ID: "request", Reason: "a test", Claims: []assertion.Hash{private.ContentHash()}})
	if change := next(); change != nil {
		t.Fatalf("the erasure changed the answer: %+v", change)
	}
	f.write(&assertion.Settlement{Subject: "loft", Predicate: "street", Value: new(assertion.Text("Mill Road")), Reason: "a test"})
	if sent, err := json.Marshal(next()); err != nil || strings.Contains(string(sent), "Hidden Lane") || !strings.Contains(string(sent), "High Street") {
		t.Errorf("the watch sends %s, %v", sent, err)
	}
}

func TestChangesAreOfValuesAndNotOfTheirText(t *testing.T) {
	type entries = []assertion.Entry
	list := func(n int) (items entries) {
		for i := range n {
			items = append(items, says("loft", "has", fmt.Sprintf("item %03d", i), "advert"))
		}
		return items
	}
	weaker := func(text string) *assertion.Assertion {
		return rent("loft", 0, "blog", now-100, func(a *assertion.Assertion) { a.Predicate, a.Object, a.Confidence = "has", assertion.Text(text), 0.6 })
	}
	replacement := entries{supersede(weaker("lift"), assertion.Retracts, now), weaker("stairs")}
	for name, c := range map[string]struct {
		predicate     string
		before, later entries
		changed       bool
	}{
		"an equal value": {"notice", entries{says("loft", "notice", "14 days", "a"), says("loft", "notice", "14 days", "b")},
			entries{says("loft", "notice", "2 weeks", "c"), says("loft", "notice", "2 weeks", "d"), says("loft", "notice", "2 weeks", "e")}, false},
		"another order":           {"has", list(3), entries{says("loft", "has", "item 002", "lease")}, false},
		"a value beyond the text": {"has", append(list(13), weaker("lift")), replacement, true},
		"a value beyond the list": {"has", append(list(105), weaker("lift")), replacement, true},
		"another unit": {"rent", entries{&assertion.Predicate{Name: "rent", Type: assertion.TypeNumber, Unit: "EUR"}, rent("loft", 700, "a", now-100)},
			entries{&assertion.Predicate{Name: "rent", Type: assertion.TypeNumber, Unit: "USD"}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.write(&assertion.Predicate{Name: "has", Values: assertion.ValuesMany})
			f.write(c.before...)
			next := f.watching("loft", c.predicate)
			diff := f.diffOf("loft", c.later...)
			if len(diff.Questions) != 1 {
				t.Fatalf("the diff is %+v", diff)
			}
			q := diff.Questions[0]
			if !c.changed && q.Before.Answer.Text == q.After.Answer.Text {
				t.Fatalf("the text stays %q, so the case shows nothing", q.After.Answer.Text)
			}
			if fired := next() != nil; q.Changed != c.changed || q.SameAnswer() == c.changed || fired != c.changed {
				t.Errorf("%q to %q: changed %t, the watch fired %t; want %t", q.Before.Answer.Text, q.After.Answer.Text, q.Changed, fired, c.changed)
			}
			if byClient := name != "an equal value" && name != "a value beyond the list"; byClient && q.Before.SameAnswer(&q.After) == c.changed {
				t.Errorf("to a client, changed is %t", !c.changed)
			}
		})
	}
}

func TestImpactIsOnTheAnswer(t *testing.T) {
	f := newFixture(t)
	advert := rent("loft", 700, "advert", now-100)
	f.write(advert, &assertion.Settlement{Subject: "loft", Predicate: "rent", Value: new(assertion.Number(720)), Reason: "a test"})
	f.write(says("loft", "street", "Mill Road", "advert"),
		says("loft", "notice", "14 days", "advert"), says("loft", "notice", "14 days", "lease"), says("loft", "notice", "14 days", "agent"),
		says("barn", "notice", "14 days", "advert"), rent("barn", 0, "lease", now-100, func(a *assertion.Assertion) {
			a.Predicate, a.Object, a.Confidence = "notice", assertion.Text("2 weeks"), 0.5
		}))
	got := map[string]string{}
	for _, q := range run(f, query.Reader.Impact, query.ImpactRequest{Source: advert.SourceHash, Lens: f.lens("skeptic"), Limit: 10}).Questions {
		got[q.Subject+" "+q.Predicate] = fmt.Sprintf("%s/%s/%t", q.WithText, q.WithoutText, q.Changes)
	}
	for question, want := range map[string]string{"loft rent": "720/720/false", "loft street": "Mill Road//true", "barn notice": "14 days/2 weeks/false"} {
		if got[question] != want {
			t.Errorf("%s: %s, want %s", question, got[question], want)
		}
	}
}

// crowdedView has too many claims to walk through more than one question.
type crowdedView struct{ query.View }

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
		f := newFixture(t)
		if c.crowded {
			f.engine = query.New(func(ctx context.Context, c cluster.Consistency) (query.View, error) {
				v, err := f.log.Read(ctx, c)
				return crowdedView{v}, err
			}, nil, nil)
		}
		f.write(&assertion.Alias{Name: "unit2", Canonical: "flat2"}, &assertion.Alias{Name: "unit3", Canonical: "flat3"}, &assertion.Alias{Name: "door3", Canonical: "flat3"},
			says("flat1", "city", "Ghent", "a"), says("flat1", "city", "Gand", "b"), says("barn", "city", "Ghent", "a"), says("barn", "city", "Gand", "b"),
			says("flat2", "city", "Ghent", "a"), says("unit2", "city", "Gand", "b"), says("unit3", "city", "Ghent", "a"), says("door3", "city", "Gand", "b"),
			says("flat4", "city", "Ghent", "a"), says("flat5", "city", "Liege", "a"), says("flat5", "city", "Namur", "b"))
		for _, removed := range []bool{false, true} {
			diff := f.diffOf(c.subject, &assertion.Alias{Name: "Gand", Canonical: "Ghent", Removed: removed})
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
