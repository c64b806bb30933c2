package review

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/query/disputes"
)

// maxVetted bounds the sources whose effect on the open questions one report works out.
const maxVetted = 10

// vetRules looks at what rules with enough wins would do to the open questions. It returns those that may be
// offered, the one that promises the most right answers first. The others become candidates or notes of the report.
func vetRules(t *disputes.Tracker, b *scoreboard, worthy []v1.RuleScore, out *v1.DecisionReport) (passed []v1.RuleScore, _ error) {
	worthy = withBestRules(worthy, out)
	room, promise := maxVettingCost, map[rule]float64{}
	for i, s := range worthy {
		x := ruleOf(s)
		open, err := findOverturns(t, b.r, x, b.wonOn[x], max(room/(len(worthy)-i), 1))
		if err != nil {
			return nil, err
		}
		room -= open.cost
		var fit bool
		if s.Lens != "" {
			fit = vetLens(s, open, out)
		} else {
			fit = vetSource(s, b.contests[x], open, out)
		}
		if fit {
			each, _ := outcomes{wins: s.Wins, losses: s.Losses}.gain()
			promise[x] = each * float64(len(open.found)) / open.examined
			passed = append(passed, s)
		}
	}
	// The lead would be no fair order, since the decisions that test a source are picked for its sake.
	slices.SortStableFunc(passed, func(x, y v1.RuleScore) int { return cmp.Compare(promise[ruleOf(y)], promise[ruleOf(x)]) })
	return passed, nil
}

// withBestRules keeps the first lens and the first maxVetted sources of rules that are sorted by bestFirst. A
// predicate has only one lens, so accepting another would replace the one that the decisions favour.
func withBestRules(worthy []v1.RuleScore, out *v1.DecisionReport) (kept []v1.RuleScore) {
	sources, hasLens := 0, false
	for _, s := range worthy {
		switch {
		case s.Lens == "":
			sources++
			if sources <= maxVetted {
				kept = append(kept, s)
			}
		case !hasLens:
			kept, hasLens = append(kept, s), true
		}
	}
	if sources > maxVetted {
		note(out, "Only the best %d of %d sources with enough wins were considered for an offer.", maxVetted, sources)
	}
	return kept
}

// vetLens reports whether a lens may be offered. If not, it says why in the report.
func vetLens(s v1.RuleScore, open overturns, out *v1.DecisionReport) bool {
	fit := likelyToGain(outcomes{wins: s.Wins, losses: s.Losses}, len(open.found))
	if !fit {
		note(out, "The lens %s is not offered: it would overturn %s, and its lead is too narrow to be sure that it gains there.", s.Lens, open.inWords())
	}
	return fit
}

// vetSource reports whether a source may be offered. If not, it says why in the report.
func vetSource(s v1.RuleScore, record trackRecord, open overturns, out *v1.DecisionReport) bool {
	if open.sampled() && len(open.found) == 0 {
		note(out, "The rule %q is not offered: it changes nothing in a sample of the disputes, and there are too many to check them all.", s.Rule())
		return false
	}
	standing := record.vet(open.contests())
	switch standing {
	case refuted:
		note(out, "The rule %q is not offered: it would overturn %s, and on answers as clear as some of those it wins no more decisions than it loses.", s.Rule(), open.inWords())
	case untested:
		reason := fmt.Sprintf("%s wins %d and loses %d of the decisions on %s. Preferring it would overturn %s, and too few decisions have tested it on answers that are as clear.",
			s.SourceName, s.Wins, s.Losses, s.Predicate, open.inWords())
		out.Candidates = append(out.Candidates, v1.RuleCandidate{RuleScore: s, Reason: reason, Questions: open.next(record)})
	case proven:
		if open.sampled() {
			note(out, "The rule %q was judged on a sample of the disputes, because there are too many to check them all.", s.Rule())
		}
	}
	return standing == proven
}

// inWords says how many answers are overturned.
func (o overturns) inWords() string {
	words := fmt.Sprintf("%d answers", len(o.found))
	if len(o.found) == 1 {
		words = "1 answer"
	}
	if o.sampled() {
		return "at least " + words
	}
	return words
}
