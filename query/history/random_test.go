package history_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/history"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// rescans are the scanners of a random history, with what each said last.
type rescans struct {
	*kindtest.History
	driver   *historytest.Index
	scanners []scanner
	said     map[string][]string
	editions map[string][]*assertion.Assertion
	values   []string
	// A scanner changes its mind once in about steady scans.
	steady int
	// doubts are those from which each scan draws.
	doubts []float64
	// agree makes the scanners take over what one of them has found.
	agree bool
}

// writeRandomHistory mixes long runs of rescans with everything else that can happen. In a steady one, the scanners
// mostly agree, on single values without leases, so that their repetitions can be skipped.
func writeRandomHistory(t *testing.T, seed uint64, steady bool) fixture {
	f := newFixture(t)
	s := rescans{driver: historytest.Of(f.Fixture), said: map[string][]string{}, editions: map[string][]*assertion.Assertion{}}
	s.History = kindtest.NewHistory(t, s.driver, kindtest.Seeded(seed), kindtest.Profile{
		Predicates: []string{"state", "state", "state", "status"},
		Values:     []assertion.ObjectValue{assertion.Text("open"), assertion.Text("fixed"), assertion.Text("muted")},
		Weights:    map[string]int{"claim": 15, "schema": 12, "decision": 8},
	})

	s.steady, s.values = kindtest.Pick(s.Random, 1, 4, 15, 15), []string{"open", "fixed", "Open", "muted"}
	for i := range kindtest.Pick(s.Random, 0, 0, 30) {
		s.values = append(s.values, fmt.Sprint("state ", i))
	}
	for range 1 + s.Random(3) {
		s.scanners = append(s.scanners, scanner{
			name: kindtest.Pick(s.Random, "one", "two", "scan", "audit"), signer: kindtest.Pick(s.Random, "owner", "owner", "replica"),
			class: kindtest.Pick(s.Random, assertion.Expert, assertion.Expert, assertion.Anecdotal, assertion.Community),
			lease: kindtest.Pick[uint64](s.Random, 0, 0, 0, 25), incomplete: s.Random.OneIn(3),
		})
	}
	if s.Random.OneIn(2) {
		schema := &assertion.Schema{Name: "state", Values: assertion.ValuesOne, Changes: true, RivalsWithin: kindtest.Pick(s.Random, "0s", "30s")}
		s.Note("the schema %+v", *schema)
		s.driver.Write(schema)
	}

	calm, pause, inEditions := kindtest.Pick(s.Random, 2, 6, 30), kindtest.Pick[uint64](s.Random, 10, 10, 9*day), s.Random.OneIn(3)
	s.doubts = kindtest.Pick(s.Random, []float64{0}, []float64{0}, []float64{0, 0.1, 0.2}, []float64{0, 0, 0.7})
	if steady {
		s.steady, s.agree, calm, inEditions = 25, true, 30, false
		for i := range s.scanners {
			s.scanners[i].lease = 0
		}
	}

	for range 90 {
		s.driver.Tick = kindtest.Pick(s.Random, 0, 1, 3, pause, pause)
		by := kindtest.Pick(s.Random, s.scanners...)
		switch {
		case s.Random.OneIn(calm):
			s.Step()
		case inEditions && by.signer == "owner" && !s.Random.OneIn(20):
			s.load(by)
		default:
			s.rescan(by)
		}
	}

	f.Store.Clock += 10
	f.Options.At = f.Store.Clock - 1
	return f
}

// next returns the claims of a scanner's next scan, and whether it has drawn their values anew.
func (s *rescans) next(by scanner) (claims []*assertion.Assertion, anew bool) {
	finder := by.name
	if s.agree {
		finder = ""
	}

	anew = s.said[finder] == nil || s.Random.OneIn(s.steady)
	if anew {
		s.said[finder] = []string{kindtest.Pick(s.Random, s.values...)}
		if other := kindtest.Pick(s.Random, s.values...); !s.agree && s.Random.OneIn(6) && other != s.said[finder][0] {
			s.said[finder] = append(s.said[finder], other)
		}
	}

	subject := "b/1"
	if s.Random.OneIn(25) {
		subject = "b/2"
	}
	by.doubt = kindtest.Pick(s.Random, s.doubts...)
	s.Note("at %d, %+v gives %s the state %q", s.driver.Log.Clock-querytest.Now, by, subject, s.said[finder])
	return by.claims(subject, s.driver.Log.Clock, s.said[finder]...), anew
}

func (s *rescans) rescan(by scanner) {
	claims, _ := s.next(by)
	s.driver.Write(entriesOf(claims)...)
}

// load is a rescan in the form of an edition, which stores only what has changed.
func (s *rescans) load(by scanner) {
	by.incomplete, by.lease = true, 0
	claims, anew := s.next(by)
	s.Note("that is an edition, with new claims: %t", anew)

	var added, gone []*assertion.Assertion
	if anew {
		added, gone, s.editions[by.name] = claims, s.editions[by.name], claims
	}
	at, index := s.driver.Now()
	records := indextest.Edition(assertion.Hash{1, byte(index), byte(index >> 8)}, claims[0].SourceHash, at, added, gone)
	s.driver.Write(slices.DeleteFunc(records, func(e assertion.Entry) bool {
		step, ok := e.(*assertion.ImportStep)
		return ok && step.Action == assertion.ImportAdded && len(step.Hashes) == 0
	})...)
}

func TestInRandomHistories(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	kindtest.EachSeed(t, 12, func(t *testing.T, seed uint64) {
		f := writeRandomHistory(t, seed, seed%3 == 2)
		if seed%3 == 0 {
			f.checkShortcuts(stateOf("b/1"), 0.75)
		}

		for _, scope := range []string{"", "b/"} {
			f.Options.Scope = scope
			questions := []assertion.Question{stateOf("b/1"), stateOf("b/2"), {Subject: "b/1", Predicate: "status"}}
			for i, held := range f.sinceOf(questions...) {
				f.checkSinceByTheTimeline(questions[i], held)
			}
			f.checkShortcuts(questions[0], 0)
		}
	})
}

// checkShortcuts compares the changes of an answer with those that a plain loop finds, and with known_at.
func (f fixture) checkShortcuts(q assertion.Question, minConfidence float64) {
	a := querytest.Ask(q.Subject, q.Predicate)
	a.Filter.MinConfidence = minConfidence
	quick, plain := f.changesOf(a, false), f.changesOf(a, true)
	for i := range max(len(quick), len(plain)) {
		if i >= len(quick) || i >= len(plain) {
			f.Fatalf("%v has %d changes, and %d without shortcuts", q, len(quick), len(plain))
		}

		got, want := quick[i], plain[i]
		if got.Answer.UnlistedAtLeast && got.Answer.Unlisted <= want.Answer.Unlisted {
			got.Answer.Unlisted, got.Answer.UnlistedAtLeast = want.Answer.Unlisted, false
		}
		if querytest.AsJSON(got) != querytest.AsJSON(want) {
			f.Fatalf("%v: the change %d from the end is\n%s\nand without shortcuts\n%s", q, i, querytest.AsJSON(got), querytest.AsJSON(want))
		}
	}

	past := *f.Fixture
	for i, change := range quick {
		if i > 0 && quick[i-1].At == change.At {
			continue
		}

		past.Options = query.Options{At: change.At, Scope: f.Options.Scope, Consistency: cluster.Consistency{KnownAt: &change.At}}
		known := querytest.Run(&past, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens})
		if known.Text != change.Answer.Text || known.Verdict != change.Answer.Verdict {
			f.Fatalf("%v at %d: known_at gives %q (%s), and the history %q (%s)", q, change.At, known.Text, known.Verdict, change.Answer.Text, change.Answer.Verdict)
		}
	}
}

// changesOf returns the answers that differ from the one before, newest first.
func (f fixture) changesOf(a query.Ask, plain bool) []v1.AnswerStep {
	req := history.Request{Ask: a, Lens: query.ParsedDefaultLens, To: f.Store.Clock - 1}
	return querytest.Run(f.Fixture, func(r query.Reader, req history.Request) (steps []v1.AnswerStep, err error) {
		h, err := history.Load(r, req)
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, h.Close()) }()

		if plain {
			h.WithoutShortcuts()
		}
		later, err := h.Last()
		for err == nil && later.HasEarlier() {
			var first, earlier *history.Answer
			first, earlier, err = h.Back(later, later.Follows)
			if earlier != nil {
				steps = append(steps, v1.AnswerStep{At: first.At, LogIndex: first.Index, Answer: *first.Answer})
			}
			later = cmp.Or(earlier, first)
		}
		return steps, err
	}, req)
}

// checkSinceByTheTimeline compares the time of an answer with its steps.
func (f fixture) checkSinceByTheTimeline(q assertion.Question, got v1.Held) {
	steps := f.timeline(q)
	if len(steps) == 0 || steps[0].Answer.Verdict == v1.VerdictNone {
		return
	}

	first, aged, known := f.beginningOf(q, steps)
	want := v1.Held{Since: first.At}
	if first.Cause == v1.CauseAge || first.Cause == v1.CauseHorizon {
		want = v1.Held{SinceUnknown: first.Cause}
	}
	if known && got != want && !(got.SinceUnknown == v1.CauseAge && aged) {
		f.Fatalf("%v for the scope %q: got %+v, and the timeline has %+v for %q", q, f.Options.Scope, got, want, first.Answer.Text)
	}
}

// beginningOf goes back through some steps for as long as they have the values of the newest. aged says that ageing
// had brought them just before that step. known is false if the steps do not tell.
func (f fixture) beginningOf(q assertion.Question, steps []v1.AnswerStep) (first v1.AnswerStep, aged, known bool) {
	if len(steps) == 0 {
		return first, false, true
	}

	known = querytest.Run(f.Fixture, func(r query.Reader, a query.Ask) (bool, error) {
		rules, _, err := r.RulesOf(a, []string{q.Subject})
		if err != nil {
			return false, err
		}
		if rules.Description != nil {
			rules.Description = new(*rules.Description)
			rules.Description.Tolerance = ""
		}

		in := lens.Input{Rules: rules}
		for i := range steps {
			values, ok := takenFrom(r, a, &steps[i])
			present, _ := takenFrom(r, a, &steps[0])
			if !ok {
				return false, nil
			}

			isNumber := func(v lens.Value) bool { return v.Object.Kind() == assertion.KindNumber }
			if !in.SameValues(values, present) || steps[i].Answer.Unit != steps[0].Answer.Unit && slices.ContainsFunc(values, isNumber) {
				break
			}
			first = steps[i]
		}

		aged = first.Cause != v1.CauseHorizon && f.hadValueBefore(a, first, &in)
		return true, nil
	}, querytest.Ask(q.Subject, q.Predicate))
	return first, aged, known
}

// takenFrom returns the values that a table takes from a step. It reports false for a tie of lists, of which a step does
// not tell where the first one ends.
func takenFrom(r query.Reader, a query.Ask, step *v1.AnswerStep) (values []lens.Value, ok bool) {
	for _, v := range step.Answer.Shown {
		values = append(values, lens.Value{Object: v.Value, Denied: v.Denied})
	}
	if len(values) < 2 || step.Answer.Shown[0].Verdict != v1.VerdictTied {
		return values, true
	}

	past := r.On(r.Whole.Past(step.At, cmp.Or(step.LogIndex, query.Forever)).(query.View))
	defer past.Whole.Close()
	_, schema, _ := past.PredicateNames(a.Filter.Predicate)
	if schema != nil && schema.Values == assertion.ValuesMany {
		return values, true
	}
	return values[:1], !strings.HasPrefix(step.Answer.Text, "(")
}

// hadValueBefore reports whether ageing had brought the value of a step by the second before. The timeline names the
// entry of such a step if that has changed the verdict.
func (f fixture) hadValueBefore(a query.Ask, step v1.AnswerStep, in *lens.Input) bool {
	past := *f.Fixture
	past.Options.At, past.Options.Consistency.KnownAt = step.At-1, new(step.At-1)
	before := querytest.Run(&past, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens})
	return slices.ContainsFunc(step.Answer.Shown, func(v v1.AnswerValue) bool {
		return in.SameValues([]lens.Value{{Object: before.Value}}, []lens.Value{{Object: v.Value}})
	})
}
