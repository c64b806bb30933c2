package history_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// hopOf returns a subject's cell in the column owner.rent, which has no verdict if it is empty.
func (f fixture) hopOf(subject string) v1.Answer {
	f.Helper()
	req := find.FindRequest{Lens: query.ParsedDefaultLens, Where: []string{"owner"}, Show: []string{"owner.rent"}, Since: true, Lenient: true, Window: paging.Window{Limit: 100}}
	req.Filter, req.Aliases = query.Under(subject, ""), true

	for _, match := range querytest.Run(f.Fixture, find.Find, req).Matches {
		if last := match.Answers[len(match.Answers)-1]; last.Via != nil {
			return last
		}
	}
	return v1.Answer{}
}

func TestSinceOfAHop(t *testing.T) {
	owns := func(owner, source string) *assertion.Assertion {
		return querytest.Offer("barn", "owner", assertion.Reference(owner), source, "")
	}
	rent := func(subject string) *assertion.Assertion {
		return querytest.Says(subject, "rent", subject+"'s", "lease")
	}

	for name, story := range map[string]func(f fixture) uint64{
		"a target has lost its answer": func(f fixture) uint64 {
			lost := rent("bob")
			f.write(owns("ann", "lease"), owns("bob", "lease"), rent("ann"), lost)
			return f.write(querytest.Supersede(lost, assertion.Retracts, f.Store.Clock))
		},
		"a target never had one": func(f fixture) uint64 {
			return f.write(owns("ann", "lease"), owns("bob", "lease"), rent("ann"))
		},
		"an alias has led the reference to its target": func(f fixture) uint64 {
			first := owns("annie", "lease")
			f.write(first, rent("ann"))
			joined := f.write(&assertion.Alias{Name: "annie", Canonical: "ann"})
			f.write(owns("ann", "lease"), querytest.Supersede(first, assertion.Retracts, f.Store.Clock))
			return joined
		},
		"an alias has only made two references equal": func(f fixture) uint64 {
			first := owns("annie", "lease")
			f.write(first, rent("ann"), rent("annie"), &assertion.Alias{Name: "annie", Canonical: "ann", Predicate: "owner"})
			return f.write(owns("ann", "lease"), querytest.Supersede(first, assertion.Retracts, f.Store.Clock))
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.write(&assertion.Schema{Name: "owner", Type: assertion.TypeEntity, Values: assertion.ValuesMany})
			want := story(f)
			f.Options.At = f.Store.Clock
			if got := f.hopOf("barn"); got.Since != want {
				t.Errorf("%q has %+v, want %d", got.Text, got.Held, want)
			}
		})
	}
}

func TestSinceOfAHopEqualsItsTimelines(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	profile := kindtest.Profile{
		Subjects: []string{"a", "t/b", "t/c"}, Predicates: []string{"owner", "rent"},
		Values: []assertion.ObjectValue{
			assertion.Number(100), assertion.Number(200), assertion.Reference("a"), assertion.Reference("t/b"), assertion.Reference("t/c"),
		},
		Weights: map[string]int{"expiry": 4, "conditional decision": 6},
	}.Excluding("these values name no subject", "odd value", "value alias").Excluding("owner has to stay a reference", "schema", "renaming")

	compared := 0
	kindtest.EachSeed(t, 6, func(t *testing.T, seed uint64) {
		f := newFixture(t)
		f.write(&assertion.Schema{Name: "owner", Type: assertion.TypeEntity, Values: []string{assertion.ValuesMany, assertion.ValuesMany, assertion.ValuesOne}[seed%3]})

		h := historytest.New(f.Fixture, seed, profile)
		for range 12 {
			for range 4 {
				h.Step()
			}

			f.Store.Clock += 10
			f.Options = query.Options{At: f.Store.Clock - 1, Scope: kindtest.Pick(h.Random, "", "", "t/")}
			for _, subject := range profile.Subjects {
				if !strings.HasPrefix(subject, f.Options.Scope) {
					continue
				}

				if cell := f.hopOf(subject); cell.Since != 0 {
					f.checkHopByTheTimelines(cell)
					f.checkHopByKnownAt(cell, cell.Since)
					f.checkHopByKnownAt(cell, cell.Since+uint64(h.Random(int(f.Options.At-cell.Since)+1)))
					compared++
				}
			}
		}
	})

	if compared < 20 {
		t.Errorf("only %d cells were compared", compared)
	}
}

// checkHopByTheTimelines compares the time of a cell with those of its reference, and of every subject that this names.
func (f fixture) checkHopByTheTimelines(cell v1.Answer) {
	reference := assertion.Question{Subject: cell.Subject, Predicate: "owner"}
	questions, hasAliases := []assertion.Question{reference}, false
	querytest.Run(f.Fixture, func(r query.Reader, step v1.AnswerStep) (_ bool, err error) {
		values, _ := takenFrom(r, querytest.Ask(cell.Subject, "owner"), &step)
		for _, v := range values {
			if name, ok := v.Object.Reference(); ok && !v.Denied && r.Sees(name) {
				questions = append(questions, assertion.Question{Subject: name, Predicate: "rent"})
			}
		}

		hasAliases, err = r.View.HasAliases()
		return true, err
	}, f.timeline(reference)[0])

	var latest uint64
	for _, q := range questions {
		step, _, known := f.beginningOf(q, f.timeline(q))
		if !known {
			return
		}
		latest = max(latest, step.At)
	}

	// The timeline of a reference takes two names for one value as soon as an alias joins them, and a hop only from then on.
	if cell.Since < latest || cell.Since > latest && !hasAliases {
		f.Fatalf("%s for the scope %q: %q has held since %d, and by the timelines since %d", cell.Subject, f.Options.Scope, cell.Text, cell.Since, latest)
	}
}

// checkHopByKnownAt requires that a cell had the same numbers at a time. Its other values may have been respelled.
func (f fixture) checkHopByKnownAt(cell v1.Answer, at uint64) {
	numbersOf := func(a v1.Answer) (texts []string) {
		for _, v := range a.Shown {
			if _, ok := v.Value.Number(); ok {
				texts = append(texts, fmt.Sprint(v.Value, v.Denied))
			}
		}
		return query.SortedSet(texts)
	}

	past := fixture{new(*f.Fixture)}
	past.Options.At, past.Options.Consistency.KnownAt = at, &at
	then := past.hopOf(cell.Subject)

	isTied := cell.Verdict == v1.VerdictTied || then.Verdict == v1.VerdictTied
	if then.Verdict == "" || !isTied && !slices.Equal(numbersOf(then), numbersOf(cell)) {
		f.Fatalf("%s for the scope %q: %q has held since %d, but at %d it was %q", cell.Subject, f.Options.Scope, cell.Text, cell.Since, at, then.Text)
	}
}
