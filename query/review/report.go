package review

import (
	"fmt"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
)

// DefaultDecisions and MaxDecisions are the usual and the largest Request.Limit.
const (
	DefaultDecisions = 1000
	MaxDecisions     = 10_000
)

const (
	// maxWeighed bounds the claims that the scores take, each counted once for every rule that is tried on it.
	maxWeighed = 1_000_000
	// maxSources bounds the scores of sources in a report.
	maxSources = 1000
)

// Request asks for a report.
type Request struct {
	// Limit is how many of the newest decisions and reopenings are read.
	Limit int
	// Preview asks for what each offer would change.
	Preview bool
	// Prefer, if not nil, asks instead for the offers to prefer that source for each of the Predicates.
	Prefer     *assertion.Hash
	Predicates []string
}

// Report scores the lenses and sources on the decisions that stand, and offers the best as rules.
func Report(t *disputes.Tracker, r query.Reader, req Request) (*v1.DecisionReport, error) {
	out := &v1.DecisionReport{Lenses: []v1.RuleScore{}, Sources: []v1.RuleScore{}, Offers: []v1.RuleOffer{}, Index: r.Index()}
	if req.Prefer != nil {
		return out, offerAsked(t, r, req, out)
	}

	b, err := score(r, req.Limit, out)
	if err != nil {
		return nil, err
	}
	var all []v1.RuleScore
	for _, s := range b.scores {
		all = append(all, *s)
	}
	slices.SortFunc(all, bestFirst)
	for _, s := range all {
		if s.Lens != "" {
			out.Lenses = append(out.Lenses, s)
		} else {
			out.Sources = append(out.Sources, s)
		}
	}
	if len(out.Sources) > maxSources {
		note(out, "Only the best %d of %d scores of sources are listed.", maxSources, len(out.Sources))
		out.Sources = paging.First(out.Sources, maxSources)
	}
	contenders := b.contenders()
	switch worthy := slices.DeleteFunc(all, func(s v1.RuleScore) bool { return !worthOffering(s, contenders) }); {
	case len(worthy) == 0:
		note(out, "No rule is on offer. For that, it has to %s.", offerTerms)
	case r.Scope != "":
		note(out, noOfferInScope)
	default:
		worthy, err = vetRules(t, b, worthy, out)
		if err == nil && len(worthy) > 0 {
			err = offer(t, b, worthy, req.Preview, out)
		}
	}
	return out, err
}

func note(out *v1.DecisionReport, format string, args ...any) {
	out.Notes = append(out.Notes, fmt.Sprintf(format, args...))
}

// score goes through the decisions, newest first, and says in the report what it has left out.
func score(r query.Reader, limit int, out *v1.DecisionReport) (*scoreboard, error) {
	b := &scoreboard{r: r, labels: map[assertion.Question]bool{}, scores: map[rule]*v1.RuleScore{}, names: map[assertion.Hash]string{},
		records: map[rule][]byte{}, contests: map[rule]trackRecord{}, wonOn: map[rule][]string{}}
	var questions []assertion.Question
	onValues := func(q assertion.Question) bool { return !assertion.IsMatching(q.Predicate) }
	err := r.View.WalkSettlements([]string{r.Scope}, onValues, assertion.Position{Index: math.MaxUint64}, limit+1,
		func(s assertion.Recorded[*assertion.Settlement]) (bool, error) {
			questions = append(questions, assertion.Question{Subject: s.Entry.Subject, Predicate: s.Entry.Predicate})
			return true, nil
		})
	if err != nil || len(questions) == 0 {
		return b, err
	}
	if err := b.prepareLenses(out); err != nil {
		return nil, err
	}
	seen := map[assertion.Question]bool{}
	for i, q := range questions {
		if i == limit || b.weighed > maxWeighed {
			note(out, "Only the newest %d decisions and reopenings were read.", i)
			break
		}
		names, err := namesOf(r, q)
		if err == nil && !seen[names[0]] {
			seen[names[0]], err = true, b.add(names)
		}
		if err != nil {
			return nil, err
		}
	}
	out.Decisions = b.decisions
	if b.labelled > 0 {
		note(out, "The lenses truth and trust learn from gold labels, so they are not judged on the settled questions that have one (%d).", b.labelled)
	}
	if b.undated > 0 {
		note(out, "The lens recency is not judged on the settled questions where a claim has only the date of its file (%d).", b.undated)
	}
	if b.large > 0 {
		note(out, "The settled questions with over %d claims were left out (%d).", query.ShortScan, b.large)
	}
	return b, nil
}

// prepareLenses finds the lenses that can be tried, and the labels that some of them have learnt from.
func (b *scoreboard) prepareLenses(out *v1.DecisionReport) error {
	state, err := b.r.TruthState()
	if err != nil {
		return err
	}
	out.Learning, out.Notes = state.Learning, append(out.Notes, state.Notes...)
	for _, l := range lens.All() {
		_, unfit := lens.Described(&assertion.Schema{Lens: l.Name()})
		if filters := l.Needs()&lens.NeedsEpochs != 0; unfit == nil && !filters && (l.Needs()&lens.NeedsTruth == 0 || state.Model != nil) {
			b.lenses = append(b.lenses, l)
		}
	}
	labels, err := b.r.View.Labels()
	for _, l := range labels {
		b.labels[assertion.Question{Subject: l.Entry.Subject, Predicate: l.Entry.Predicate}] = true
	}
	return err
}
