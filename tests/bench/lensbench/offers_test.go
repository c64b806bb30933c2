package lensbench

import (
	"flag"
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

var offerRuns = flag.Int("offer-runs", 0, "measure the harm of offers on the flights, and on so many crowds of each kind")

// decidedTogether is how many questions a reviewer decides before looking at the queue again.
const decidedTogether = 10

// offerTally counts offers, each of which was accepted by itself.
type offerTally struct {
	sources, harmfulSources, lenses, harmfulLenses int
	// Of all reports, so many offered source 0.
	reports, withFirstSource int
}

func (a *offerTally) add(b offerTally) {
	a.sources += b.sources
	a.harmfulSources += b.harmfulSources
	a.lenses += b.lenses
	a.harmfulLenses += b.harmfulLenses
	a.reports += b.reports
	a.withFirstSource += b.withFirstSource
}

func (a offerTally) String() string {
	return fmt.Sprintf("harmful are %d of %d offers of a source, and %d of %d offers of a lens", a.harmfulSources, a.sources, a.harmfulLenses, a.lenses)
}

func (a offerTally) tooHarmful() bool {
	return 20*a.harmfulSources > a.sources || 20*(a.harmfulSources+a.harmfulLenses) > a.sources+a.lenses
}

// next returns the questions that a reviewer sees first. With tests, those of the best candidate come before the queue, as at the desk.
func (d desk) next(tests bool) (next []assertion.Question) {
	if tests {
		if candidates := d.report(false).Candidates; len(candidates) > 0 {
			for _, q := range candidates[0].Questions {
				next = append(next, assertion.Question{Subject: q.Subject, Predicate: q.Predicate})
			}
		}
	}
	req := disputes.ConflictsRequest{Verdicts: v1.WaitingVerdicts(), ByDissent: true, Limit: decidedTogether}
	for _, c := range querytest.Run(d.Fixture, d.tracker.Conflicts, req).Questions {
		q := assertion.Question{Subject: c.Subject, Predicate: c.Predicate}
		if len(next) < decidedTogether && !slices.Contains(next, q) {
			next = append(next, q)
		}
	}
	return next
}

// tryOffers accepts each offer and takes it back. It also returns the accuracy with the best one, if there is any.
func (d desk) tryOffers() (tally offerTally, withBest float64) {
	tally.reports = 1
	before := d.accuracy()
	withBest = before
	for i, o := range d.report(false).Offers {
		var accept, takeBack []assertion.Entry
		for j := range o.Descriptions {
			accept = append(accept, &o.Descriptions[j])
			takeBack = append(takeBack, &assertion.Schema{Name: o.Descriptions[j].Name, Removed: true})
		}
		d.Write(accept...)
		after := d.accuracy()
		d.Write(takeBack...)
		if i == 0 {
			withBest = after
		}
		offers, harmful := &tally.lenses, &tally.harmfulLenses
		if o.Source != nil {
			offers, harmful = &tally.sources, &tally.harmfulSources
			if *o.Source == sourceHash("0") {
				tally.withFirstSource++
			}
		}
		*offers++
		if after < before {
			*harmful++
			d.Logf("%s (%d:%d) lowers the right answers from %.4f to %.4f", o.Rule(), o.Wins, o.Losses, before, after)
		}
	}
	return tally, withBest
}

// simulateReview decides questions rightly, and tries the offers after each of some numbers of decisions.
func simulateReview(t *testing.T, set *Dataset, tests bool, stops []int) (tally offerTally, withBest []float64) {
	t.Helper()
	d, decided := newDesk(t, set), 0
	for _, stop := range stops {
		for ; decided < stop; decided += decidedTogether {
			if next := d.next(tests); len(next) > 0 {
				d.decide(next, func(q assertion.Question) *assertion.ObjectValue { return new(set.Gold[q]) })
			}
		}
		tried, accuracy := d.tryOffers()
		tally.add(tried)
		withBest = append(withBest, accuracy)
	}
	return tally, withBest
}

// simulateCrowd reviews several crowds of one kind.
func simulateCrowd(t *testing.T, c crowd, runs, questions int, tests bool, stops []int) (sum offerTally) {
	t.Helper()
	for seed := range uint64(runs) {
		t.Run(c.name, func(t *testing.T) { // which closes the index
			tally, _ := simulateReview(t, c.generate(seed+1, questions), tests, stops)
			sum.add(tally)
		})
	}
	t.Logf("%s: %s. Source 0 is offered in %d of %d reports.", c.name, sum, sum.withFirstSource, sum.reports)
	if c.flawless && tests && 2*sum.withFirstSource < sum.reports {
		t.Errorf("%s: want the flawless source on offer in at least half of the reports", c.name)
	}
	return sum
}

func TestOffersDoNoHarmInSmallCrowds(t *testing.T) {
	suite.System(t, suite.Slow)
	var sum offerTally
	for _, c := range crowds {
		sum.add(simulateCrowd(t, c, 1, 150, true, []int{20, 30}))
	}
	if sum.tooHarmful() {
		t.Errorf("%s, want at most one in twenty", sum)
	}
}

func TestHarmOfOffers(t *testing.T) {
	if *offerRuns == 0 {
		t.Skip("it takes minutes, so go test ./tests/bench/lensbench -offer-runs=5 runs it")
	}
	stops := []int{10, 20, 40, 80, 150}
	for _, order := range []struct {
		name  string
		tests bool
	}{{"by dissent alone", false}, {"as at the desk", true}} {
		t.Run(order.name, func(t *testing.T) {
			var sum offerTally
			for _, c := range crowds {
				sum.add(simulateCrowd(t, c, *offerRuns, 300, order.tests, stops))
			}
			t.Run("flights", func(t *testing.T) {
				flights, err := Flights(folderWith(t, "flights-small"))
				if err != nil {
					t.Fatal(err)
				}
				tally, withBest := simulateReview(t, flights, order.tests, stops)
				sum.add(tally)
				t.Logf("flights: %s. Right after %v decisions and the best offer: %.4f", tally, stops, withBest)
				if slices.Min(withBest) < 0.94 {
					t.Error("want at least 0.94")
				}
			})
			t.Logf("in all: %s", sum)
			if sum.tooHarmful() {
				t.Error("want at most one in twenty")
			}
		})
	}
}
