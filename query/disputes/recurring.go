package disputes

import (
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

const (
	// maxPaired bounds the values of one dispute that are paired with each other, the strongest first.
	maxPaired = 6
	// maxPairSubjects bounds the examples of a pair, and maxPairRunes the text of a value that is no name.
	maxPairSubjects = 3
	maxPairRunes    = 200
)

// RecurringRequest asks for the pairs of values that recur in the waiting disputes.
type RecurringRequest struct {
	// Filter selects disputes as in a ConflictsRequest.
	Filter assertion.Filter
	Limit  int
}

// Recurring counts in how many waiting disputes each two values stand against each other. It counts each
// predicate by itself, because values that mean the same for one need not do so for another.
func (t *Tracker) Recurring(r query.Reader, req RecurringRequest) (out *v1.RecurringResponse, err error) {
	waiting := ConflictsRequest{Filter: req.Filter, Verdicts: v1.WaitingVerdicts()}
	err = waiting.withSelected(r, &t.disputes, false, func(r query.Reader, disputes []*dispute) error {
		slices.SortFunc(disputes, func(a, b *dispute) int { return a.Question.Compare(b.Question) })
		out = &v1.RecurringResponse{Disputes: len(disputes), Examined: min(len(disputes), maxPreviewed), Index: r.Index()}
		if out.Examined < len(disputes) { // so that the sample does not keep hitting one predicate of each subject
			slices.SortStableFunc(disputes, func(a, b *dispute) int { return cmp.Compare(a.Predicate, b.Predicate) })
		}
		tally := pairTally{at: map[[4]string]int{}, written: map[string]int{}}
		for i := range out.Examined {
			if err := tally.add(r, disputes[i*len(disputes)/out.Examined].Question); err != nil {
				return err
			}
		}
		pairs := slices.DeleteFunc(tally.pairs, func(p v1.RecurringPair) bool { return p.Count < 2 })
		slices.SortStableFunc(pairs, func(a, b v1.RecurringPair) int {
			return cmp.Or(cmp.Compare(b.Count, a.Count), slices.Compare(a.Values, b.Values), slices.Compare(a.Predicates, b.Predicates))
		})
		out.Total = len(pairs)
		out.Pairs = append([]v1.RecurringPair{}, paging.First(pairs, req.Limit)...)
		return nil
	})
	return out, err
}

// pairTally counts pairs by their folded values, their obstacle and their predicate.
type pairTally struct {
	at    map[[4]string]int
	pairs []v1.RecurringPair
	// written counts the spellings, so that a pair is listed in the usual ones.
	written map[string]int
}

func (t *pairTally) add(r query.Reader, disputed assertion.Question) error {
	a := askOfDispute(disputed)
	a.Terse = true
	q, resolution, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
	if err != nil || assertion.ManyValued(disputed.Predicate, q.Rules.Description) { // whose values do not exclude each other
		return err
	}
	j := resolution.Judgement
	values := paging.First(slices.Concat(j.Shown, j.Rivals), maxPaired)
	for k, second := range values {
		for i, first := range values[:k] {
			// The values of one list do not stand against each other, and a denial is no spelling.
			listed := k < len(j.Shown) && (j.Verdict != lens.Tied || !slices.ContainsFunc(values[i+1:k+1], func(v lens.Value) bool { return !v.Continues }))
			if !listed && !first.Denied && !second.Denied {
				t.count(disputed, pairValueOf(r, &q.Rules, first), pairValueOf(r, &q.Rules, second))
			}
		}
	}
	return r.Ctx.Err()
}

func (t *pairTally) count(q assertion.Question, a, b pairValue) {
	if a.folded > b.folded {
		a, b = b, a
	}
	key := [4]string{a.folded, b.folded, cmp.Or(a.obstacle, b.obstacle), q.Predicate}
	if _, known := t.at[key]; !known {
		t.at[key] = len(t.pairs)
		t.pairs = append(t.pairs, v1.RecurringPair{Values: []string{a.text, b.text}, Predicates: []string{q.Predicate}, Obstacle: key[2]})
	}
	p := &t.pairs[t.at[key]]
	for i, text := range []string{a.text, b.text} {
		t.written[text]++
		if t.written[text] > t.written[p.Values[i]] {
			p.Values[i] = text
		}
	}
	p.Count++
	if len(p.Subjects) < maxPairSubjects && !slices.Contains(p.Subjects, q.Subject) {
		p.Subjects = append(p.Subjects, q.Subject)
	}
}

// pairValue is one value of a pair.
type pairValue struct{ text, folded, obstacle string }

func pairValueOf(r query.Reader, rules *lens.Rules, v lens.Value) pairValue {
	p := pairValue{text: rules.Words(v)}
	_, isText := v.Object.Text()
	reference, isReference := v.Object.Reference()
	switch {
	case !rules.TakesAliases():
		p.obstacle = "the predicate's type is " + string(rules.Description.Type) + ", and aliases join only texts, codes and entities"
	case !isText && (!isReference || reference != p.text):
		p.obstacle = "aliases join only texts and entities"
	case (&assertion.Alias{Name: p.text, Canonical: lens.NoValue}).Validate() != nil:
		p.obstacle = "a value is too long for an alias, or has characters that a name must not have"
	case !r.Sees(p.text):
		p.obstacle = "aliases of values hold for all teams, so they need an API key without a prefix"
	case r.Scope == "" && rules.Alias != nil: // the canonical name may be another team's
		p.text = cmp.Or(rules.Alias(p.text), p.text)
	}
	p.folded = strings.ToLower(strings.Join(strings.Fields(p.text), " "))
	if runes := []rune(p.text); p.obstacle != "" && len(runes) > maxPairRunes {
		p.text = string(runes[:maxPairRunes]) + "…"
	}
	return p
}
