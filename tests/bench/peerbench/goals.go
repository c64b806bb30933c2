package peerbench

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/tests/bench/harness"
)

// goal bounds the ratio of one of StemeDB's medians to another median.
type goal struct {
	metric   metric
	relation string
	factor   float64
	of       cell
}

const (
	atLeast  = "at least"
	atMost   = "at most"
	lessThan = "less than"
)

// ofBaseline is the goal of being no worse than the newest release.
func ofBaseline(m metric, relation string) goal {
	return goal{m, relation, 1, cell{nameBaseline, m}}
}

// ofBareNode is the goal that production adds little to the CPU time of a load.
func ofBareNode(label string) goal {
	return goal{busiestOf(label), atMost, 1.6, cell{nameTLS, busiestOf(label)}}
}

func ofOneCopy(label string, factor float64) goal {
	return goal{ofCopies(10, label), atMost, factor, cell{nameStemeDB, ofCopies(1, label)}}
}

var goals = []goal{
	ofBaseline(airportsWhole, atMost),
	ofBaseline(airportsPrivate, atMost),
	ofBaseline(airportsSearchable, atMost),
	ofBaseline(airportsOnlySearch, atMost),
	ofBaseline(airportsListedBoth, atMost),
	ofBaseline(concurrentReads, atMost),
	{airportsReload, lessThan, 0.1, cell{nameStemeDB, airportsStored}},
	ofOneCopy(copiesSeconds, 12),
	ofOneCopy(copiesClient, 2),
	ofOneCopy(copiesNode, 2),
	ofBaseline(costOf(batchesOf100), atMost),
	ofBaseline(busiestOf(batchesOf100), atMost),
	ofBaseline(rateOf(batchesOf10), atLeast),
	ofBaseline(rateOf(batchesOf100), atLeast),
	ofBaseline(rateOf(writesBy1), atLeast),
	ofBaseline(rateOf(writesBy2), atLeast),
	ofBaseline(rateOf(writesBy4), atLeast),
	ofBaseline(rateOf(writesBy16), atLeast),
	ofBaseline(rateOf(writesBy100), atLeast),
	ofBaseline(rateOf(pointReads), atLeast),
	ofBaseline(rateOf(applicationUpdates), atLeast),
	ofBaseline(rateOf(applicationAnswers), atLeast),
	ofBaseline(rateOf(shortUpdates), atLeast),
	ofBaseline(rateOf(shortAnswers), atLeast),
	ofBareNode(applicationUpdates),
	ofBareNode(applicationAnswers),
	ofBareNode(pacedAnswers),
	ofBareNode(shortUpdates),
	ofBareNode(shortAnswers),
	{rateOf(writesBy16), atLeast, 1, cell{nameEtcd, rateOf(writesBy16)}},
	{rateOf(shortAnswers), atLeast, 1, cell{nameEtcd, rateOf(shortAnswers)}},
	{rateOf(applicationAnswers), atLeast, 0.7, cell{nameEtcd, rateOf(applicationAnswers)}},
	ofBaseline(airportsTable, atMost),
	ofBaseline(failoverGap, atMost),
}

func (g goal) metBy(ratio float64) bool {
	switch g.relation {
	case atLeast:
		return ratio >= g.factor
	case atMost:
		return ratio <= g.factor
	}
	return ratio < g.factor
}

// verdicts has a row for each goal that was measured. The ratios of single rounds show how far chance reaches.
func (r *report) verdicts() (rows [][]string) {
	for _, g := range goals {
		own := cell{nameStemeDB, g.metric}
		ratio, ok := r.quotient(own, g.of)
		if !ok {
			continue
		}
		reference := r.systems[slices.IndexFunc(r.systems, func(s system) bool { return s.name == g.of.system })].title
		if g.of.metric != g.metric {
			reference += ", " + g.of.metric.label
		}
		var rounds []float64
		for i := range min(len(r.values[own]), len(r.values[g.of])) {
			rounds = append(rounds, r.values[own][i]/r.values[g.of][i])
		}
		bound := fmt.Sprintf("%s %g × %s", g.relation, g.factor, reference)
		rows = append(rows, []string{g.metric.label, bound, fmt.Sprintf("%.3f ×", ratio), harness.Range(rounds, 2), harness.Verdict(g.metBy(ratio))})
	}
	return rows
}
