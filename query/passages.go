package query

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
)

// maxDrawn bounds the claims that are looked at for one passage. An answer that leaves some out is truncated.
const maxDrawn = 200

// standings are those of drawn claims, the worst first.
var standings = []string{v1.VerdictOutdated, v1.VerdictDisputed, v1.StandingCurrent}

var passageReasons = map[string]string{
	v1.VerdictQuotation: "This is a quotation. It shows what was said, and not whether that is true.",
	v1.VerdictDisputed:  "A claim that was drawn from this passage is contradicted.",
	v1.VerdictOutdated:  "A claim that was drawn from this passage no longer holds.",
}

// markPassage replaces the verdict of a lens, which would call every passage uncontradicted.
func markPassage(a *v1.Answer, verdict string) {
	a.Verdict, a.Reason, a.Status = verdict, passageReasons[verdict], v1.StatusQuoted
	if verdict == v1.VerdictDisputed {
		a.Status = string(lens.Contested)
	}
	for i := range a.Shown {
		a.Shown[i].Verdict = ""
	}
}

// DrawnFrom returns the current answers to the claims that were drawn from a passage, and marks the
// passage's own answer by the worst of them. It does nothing for any other question.
func (r Reader) DrawnFrom(q *QuestionInput, passage *v1.Answer) (drawn []v1.Drawn, _ error) {
	if passage.Verdict != v1.VerdictQuotation {
		return nil, nil
	}
	var claims []*assertion.Claim
	for _, copied := range q.Stated { // each agent that has stored the text has a claim of its own
		more, err := r.View.Derived(copied.Hash, maxDrawn+1)
		if err != nil {
			return nil, err
		}
		passage.Truncated = passage.Truncated || len(more) > maxDrawn
		claims = append(claims, slices.DeleteFunc(more, func(c *assertion.Claim) bool {
			return !r.Sees(c.Subject) || c.Review.Hides() || c.Transition() || assertion.IsPassage(c.Predicate)
		})...)
	}
	passage.Truncated, claims = passage.Truncated || len(claims) > maxDrawn, paging.First(claims, maxDrawn)
	for len(claims) > 0 {
		a := Ask{Aliases: true, WithSources: true}.About(claims[0].Subject, claims[0].Predicate)
		now, resolution, err := r.ResolveOneOfMany(a, ParsedDefaultLens)
		if err != nil {
			return nil, err
		}
		answer, err := r.AnswerFrom(a, &now, resolution)
		if err != nil {
			return nil, err
		}
		worst := len(standings) - 1
		claims = slices.DeleteFunc(claims, func(c *assertion.Claim) bool {
			same := c.Subject == a.Filter.Subject && c.Predicate == a.Filter.Predicate
			if same {
				worst = min(worst, slices.Index(standings, r.compareWithAnswer(c, &now, resolution)))
			}
			return same
		})
		drawn = append(drawn, v1.Drawn{Standing: standings[worst], Answer: *answer})
	}
	return MarkByWorst(passage, drawn), nil
}

// MarkByWorst marks the answer of a passage by the worst standing of its claims. It returns as many of
// them as an answer lists, the worst first.
func MarkByWorst(passage *v1.Answer, drawn []v1.Drawn) []v1.Drawn {
	slices.SortStableFunc(drawn, func(a, b v1.Drawn) int {
		return cmp.Compare(slices.Index(standings, a.Standing), slices.Index(standings, b.Standing))
	})
	if len(drawn) > 0 && drawn[0].Standing != v1.StandingCurrent {
		markPassage(passage, drawn[0].Standing)
		if drawn[0].Repeated {
			passage.Reason = "This passage names a value that is " + drawn[0].Standing + "."
		}
	}
	passage.Unlisted += max(len(drawn)-maxOthers, 0)
	return paging.First(drawn, maxOthers)
}

// IsUnread reports whether no reply of a model on a passage was accepted. Clients vote on each passage for which one was.
func (r Reader) IsUnread(passage assertion.Hash) (bool, error) {
	votes, err := r.View.Votes(passage, Forever)
	return len(votes) == 0, err
}

// StandingOf says what has become of one claim, and gives the current answer to its question.
func (r Reader) StandingOf(c *assertion.Claim) (v1.Drawn, error) {
	a := Ask{Aliases: true, WithSources: true}.About(c.Subject, c.Predicate)
	now, resolution, err := r.ResolveOneOfMany(a, ParsedDefaultLens)
	if err != nil {
		return v1.Drawn{}, err
	}
	answer, err := r.AnswerFrom(a, &now, resolution)
	if err != nil {
		return v1.Drawn{}, err
	}
	return v1.Drawn{Standing: r.compareWithAnswer(c, &now, resolution), Answer: *answer}, nil
}

// compareWithAnswer compares what a claim says with the answer to its question. So it does not matter who has
// changed that answer or how, and a value that has come back is current again.
func (r Reader) compareWithAnswer(c *assertion.Claim, q *QuestionInput, resolution *lens.Resolution) string {
	j, said := resolution.Judgement, c.Qualifiers()
	value, _ := q.Listed(j, c.Object)
	among := func(values []lens.Value, denied bool) bool {
		return slices.ContainsFunc(values, func(v lens.Value) bool { return v.Object == value && v.Denied == denied })
	}
	switch {
	case among(j.Shown, said.Denies):
		own := q.About(resolution, value).Judgement
		if own.Verdict != lens.Settled && (len(own.Rivals) > 0 || slices.Contains([]lens.AnswerVerdict{lens.Disputed, lens.Tied, lens.Challenged}, own.Verdict)) {
			return v1.VerdictDisputed
		}
	case !c.Visible() || c.SourceRetracted:
		return v1.VerdictOutdated
	case said.From != nil && *said.From > int64(r.At): // it is yet to come
	case among(j.Rivals, said.Denies), among(j.Rivals, !said.Denies) && among(j.Compatible, said.Denies):
		return v1.VerdictDisputed
	case !among(j.Compatible, said.Denies):
		return v1.VerdictOutdated
	}
	return v1.StandingCurrent
}
