package review

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
)

const (
	// maxVettingCost bounds the search for overturned answers in one report. An answer costs
	// answerCost, and 1 for each of its claims.
	maxVettingCost = 100_000
	answerCost     = 10
	// maxUndisputed bounds the questions without a dispute that are searched for one source.
	maxUndisputed = 500
	// maxNext is how many questions are put forward to test a source.
	maxNext = 5
)

// contestOf compares the present answer with the one that a rule gives. It reports false if they are the same.
func contestOf(present, after *answer) (c contest, differs bool) {
	dropped := slices.IndexFunc(present.Shown, func(v lens.Value) bool { return present.indexOf(after.Shown, v) < 0 })
	added := slices.IndexFunc(after.Shown, func(v lens.Value) bool { return present.indexOf(present.Shown, v) < 0 })
	if dropped < 0 && added < 0 {
		return c, false
	}
	if present.Preferred != nil {
		c.preferred = present.Preferred.Source
	}
	if added < 0 && present.Shown[dropped].Verdict == lens.Tied {
		return c, true
	}
	var margin float64
	if dropped >= 0 {
		margin = present.Shown[dropped].Share
	}
	if added >= 0 {
		others := slices.Concat(present.Rivals, present.Compatible)
		if i := present.indexOf(others, after.Shown[added]); i >= 0 {
			margin -= others[i].Share
		}
	}
	c.margin = int(math.Round(100 * margin))
	return c, true
}

// indexOf finds a value among others, in any spelling. It returns -1 if that is not there.
func (a *answer) indexOf(among []lens.Value, v lens.Value) int {
	return slices.IndexFunc(among, func(o lens.Value) bool { return a.SameValues([]lens.Value{o}, []lens.Value{v}) })
}

// overturn is an open question that a rule would give another value.
type overturn struct {
	contest
	v1.RuleExample
}

// overturns are the result of a search.
type overturns struct {
	found []overturn
	// examined is the share of the disputes that the search has looked at. It is above 0.
	examined float64
	cost     int
}

func (o overturns) sampled() bool { return o.examined < 1 }

func (o overturns) contests() []contest {
	all := make([]contest, len(o.found))
	for i := range o.found {
		all[i] = o.found[i].contest
	}
	return all
}

// questionsFor returns the open questions that a rule may change on its predicates: first up to most of the disputes, which it also counts.
func questionsFor(t *disputes.Tracker, r query.Reader, x rule, predicates []string, most int) (questions []assertion.Question, disputes int, err error) {
	if x.lens != "" {
		questions, err = t.UnsettledDisputes(r, assertion.Filter{})
		questions = slices.DeleteFunc(questions, func(q assertion.Question) bool { return !slices.Contains(predicates, q.Predicate) })
		return shuffled(questions, most), len(questions), err
	}
	questions, err = t.UnsettledDisputes(r, assertion.Filter{Predicate: x.predicate, Source: &x.source})
	if err != nil {
		return nil, 0, err
	}
	disputes = len(questions)
	names, _, err := r.PredicateNames(x.predicate)
	if err != nil {
		return nil, 0, err
	}
	// Without a dispute, a preferred source can still shorten a list, or bring back a value that was out of date.
	questions, _, err = withStated(r, shuffled(questions, most), x.source, names, maxUndisputed)
	return questions, disputes, err
}

// findOverturns answers the open questions with and without a rule, until the cost reaches room, which must be above 0.
func findOverturns(t *disputes.Tracker, r query.Reader, x rule, predicates []string, room int) (overturns, error) {
	out := overturns{examined: 1}
	questions, disputes, err := questionsFor(t, r, x, predicates, room/answerCost+2) // more than the room is enough for
	if err != nil {
		return out, err
	}
	for i, q := range questions {
		if out.cost >= room {
			if i < disputes {
				out.examined = float64(i) / float64(disputes)
			}
			break
		}
		_, described, err := r.PredicateNames(q.Predicate)
		if err != nil {
			return out, err
		}
		before, after, err := beforeAndAfter(r, q, x.addTo(q.Predicate, described, ""))
		if err != nil {
			return out, err
		}
		out.cost += 2*answerCost + before.Scanned + after.Scanned
		if changesValue(before, after) {
			c, _ := contestOf(before, after)
			out.found = append(out.found, overturn{c, exampleOf(q, before, after)})
		}
	}
	return out, nil
}

// shuffled returns up to most questions in an order that looks random, but is the same in every report.
// The first ones are then a fair sample, also if a source is good only for the subjects that sort first.
func shuffled(questions []assertion.Question, most int) []assertion.Question {
	type drawn struct {
		assertion.Question
		hash [32]byte
	}
	all := make([]drawn, len(questions))
	for i, q := range questions {
		all[i] = drawn{q, blake3.Sum256([]byte(q.Subject + "\x00" + q.Predicate))}
	}
	var first []assertion.Question
	for _, d := range paging.Least(all, most, func(a, b drawn) int { return bytes.Compare(a.hash[:], b.hash[:]) }) {
		first = append(first, d.Question)
	}
	return first
}

// next returns the questions whose decisions would say most about a source: those out of its reach, and then
// the clearest, because a win there speaks for all the others.
func (o overturns) next(record trackRecord) []v1.RuleExample {
	reached := map[contest]int{}
	for _, x := range o.found {
		if record.reaches(x.contest) {
			reached[x.contest] = 1
		}
	}
	ranked := slices.Clone(o.found)
	slices.SortStableFunc(ranked, func(a, b overturn) int {
		return cmp.Or(cmp.Compare(reached[a.contest], reached[b.contest]), cmp.Compare(b.margin, a.margin))
	})
	var questions []v1.RuleExample
	for _, x := range paging.First(ranked, maxNext) {
		questions = append(questions, x.RuleExample)
	}
	return questions
}
