package history_test

import (
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// measure returns what some reads cost.
func (f fixture) measure(read func()) costs.Work {
	var keys atomic.Int64
	f.Wrap = func(view query.View) query.View {
		view.(*index.View).CountKeys(&keys)
		return view
	}
	defer func() { f.Wrap = nil }()
	return costs.Measure(&keys, read)
}

var units = []costs.Unit{costs.KeysRead, costs.Allocations}

func TestCostOfATimelineGrowsNoFasterThanItsHistory(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	asserting, leasing := scan, scan
	asserting.incomplete, leasing.lease = true, 25
	updates := map[string]func(f fixture, i int){
		"one value":             func(f fixture, _ int) { f.set(scan, "open") },
		"one list":              func(f fixture, _ int) { f.set(scan, "22", "443") },
		"a lease":               func(f fixture, _ int) { f.set(leasing, "up") },
		"two values in turn":    func(f fixture, i int) { f.set(scan, fmt.Sprint("state ", i%2)) },
		"a new value each time": func(f fixture, i int) { f.set(asserting, fmt.Sprint("state ", i)) },
		"two rival sources":     func(f fixture, i int) { f.set([]scanner{scan, audit}[i%2], fmt.Sprint("state ", i%2)) },
		"a lease on two values": func(f fixture, i int) { f.set(leasing, fmt.Sprint("state ", i%2)) },
		"a lease that lapses": func(f fixture, _ int) {
			f.set(leasing, "up")
			f.Store.Clock += hour
		},
		"a confidence that wavers": func(f fixture, i int) {
			unsure := scan
			unsure.doubt = float64(i*7%10) / 50
			f.set(unsure, fmt.Sprint("state ", i/3%2))
		},
		"against a decision": func(f fixture, i int) {
			f.set(scan, "open")
			if i == 0 {
				f.settle("a", "accepted")
			}
		},
	}

	const few, growth = 30, 6
	for _, name := range slices.Sorted(maps.Keys(updates)) {
		f := newFixture(t)
		var work []costs.Work
		for i := range few * growth {
			updates[name](f, i)
			if i+1 == few || i+1 == few*growth {
				work = append(work, f.measure(func() { f.timeline(stateOf("a")) }))
			}
		}

		for _, u := range units {
			t.Logf("cost: a timeline of %s: %.0f → %.0f %s", name, work[0][u], work[1][u], u)
			if work[1][u] > 1.5*growth*work[0][u] {
				t.Errorf("%s: %d times the history costs %.0f times the %s", name, growth, work[1][u]/work[0][u], u)
			}
		}
	}
}

func TestCostOfSinceIsTenAnswersForACellAndOnePassForAPage(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	const findings, scans, otherEntries = 20, 30, 2000
	var questions []assertion.Question
	for i := range findings {
		questions = append(questions, stateOf(fmt.Sprint("finding ", i)))
	}

	scanAll := func(f fixture, by scanner, value string) (claims []*assertion.Assertion) {
		for _, q := range questions {
			claims = append(claims, by.claims(q.Subject, f.Store.Clock, value)...)
		}
		return claims
	}
	set := func(f fixture, by scanner, value string) { f.write(entriesOf(scanAll(f, by, value))...) }
	rumour, review := scan, audit
	rumour.class, review.name = assertion.Anecdotal, "review"

	stories := map[string]func(f fixture, i int){
		"set again":    func(f fixture, _ int) { set(f, scan, "open") },
		"opened again": func(f fixture, i int) { set(f, rumour, []string{"open", "fixed", "open"}[3*i/scans]) },
		"outvoting a rival": func(f fixture, i int) {
			set(f, []scanner{scan, audit, review}[i%3], []string{"open", "open", "fixed"}[i%3])
		},
		"accepted": func(f fixture, i int) {
			set(f, scan, "open")
			for j := 0; j < findings && i == 2; j++ {
				f.settle(questions[j].Subject, "accepted")
			}
		},
		"in editions": func(f fixture, i int) {
			if i > 0 {
				f.write(querytest.Edition("scan", f.Store.Clock))
				return
			}

			claims := scanAll(f, rumour, "open")
			f.write(indextest.Edition(assertion.Hash{1}, claims[0].SourceHash, f.Store.Clock, claims, nil)...)
			for _, q := range questions {
				f.write(&assertion.Alias{Name: "old " + q.Subject, Canonical: q.Subject}, &assertion.Alias{Name: "other " + q.Subject, Canonical: q.Subject})
				f.write(&assertion.Alias{Name: "old " + q.Subject, Canonical: q.Subject, Removed: true})
			}
		},
	}

	for _, name := range slices.Sorted(maps.Keys(stories)) {
		f := newFixture(t)
		for i := range scans {
			stories[name](f, i)
		}

		var others []assertion.Entry
		for i := range otherEntries {
			others = append(others, &assertion.SourceStatus{Source: assertion.Hash{byte(i), byte(i >> 8)}, Retracted: true, Reason: "spam"})
		}
		f.write(others...)

		since := f.measure(func() { f.sinceOf(questions...) })
		answers, pass := f.measure(func() { f.answerAll(questions) }), f.measure(f.readEntries)
		for _, u := range units {
			inAnswers := (since[u] - pass[u]) / answers[u]
			t.Logf("cost: since, %s: a pass and %.1f answers for each cell, in %s", name, inAnswers, u)
			if inAnswers > 10 {
				t.Errorf("%s: beside one pass, a cell takes the %s of %.1f answers", name, u, inAnswers)
			}
		}
	}
}

// The keys of the repetitions are still read, but a key costs far less than its claim.
func TestCostOfSinceDecodesNoRepetitions(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	const scans = 600
	stories := map[string]func(f fixture, i int){
		"one value":    func(f fixture, _ int) { f.set(scan, "open") },
		"a change":     func(f fixture, i int) { f.set(scan, []string{"open", "fixed"}[2*i/scans]) },
		"two scanners": func(f fixture, i int) { f.set([]scanner{scan, audit}[i%2], []string{"open", "fixed"}[2*i/scans]) },
	}

	for _, name := range slices.Sorted(maps.Keys(stories)) {
		f := newFixture(t)
		for i := range scans {
			stories[name](f, i)
		}

		asked := []assertion.Question{stateOf("a")}
		since, answer := f.measure(func() { f.sinceOf(asked...) }), f.measure(func() { f.answerAll(asked) })
		inAnswers := since[costs.Allocations] / answer[costs.Allocations]
		t.Logf("cost: since, %s in %d scans: the allocations of %.1f answers", name, scans, inAnswers)
		if inAnswers > 10 {
			t.Errorf("%s: it takes the allocations of %.1f answers", name, inAnswers)
		}
	}
}

// answerAll answers some questions as a page of find does.
func (f fixture) answerAll(questions []assertion.Question) {
	querytest.Run(f.Fixture, func(r query.Reader, a query.Ask) (_ bool, err error) {
		for i := 0; i < len(questions) && err == nil; i++ {
			_, err = r.AnswerOneOfMany(a.About(questions[i].Subject, questions[i].Predicate), query.ParsedDefaultLens)
		}
		return true, err
	}, query.Ask{Aliases: true})
}

// readEntries goes once through the log entries other than claims.
func (f fixture) readEntries() {
	kinds := slices.DeleteFunc(assertion.RecordKinds(), func(k assertion.Kind) bool { return k == assertion.KindAssertion })
	querytest.Run(f.Fixture, func(r query.Reader, after assertion.Position) (bool, error) {
		for {
			events, more, err := r.View.Feed(after, r.Engine.Limits.Events, kinds...)
			if err != nil || !more {
				return true, err
			}
			after = events[len(events)-1].Commit.Position
		}
	}, assertion.Position{})
}
