package query

import (
	"cmp"
	"errors"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
)

// allClaimsOn returns the newest claims on a question, whether they count or not.
func (r Reader) allClaimsOn(a Ask, subjects []string) (lens.Rules, []assertion.Question, *scanResult, error) {
	a.Filter = assertion.Filter{Subject: a.Filter.Subject, Predicate: a.Filter.Predicate,
		Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Quarantined: true, Void: true}
	rules, questions, err := r.RulesOf(a, subjects)
	if err != nil {
		return rules, nil, nil, err
	}
	all, err := r.scan(a, questions, ScannedForOneOfMany)
	return rules, questions, all, err
}

// saidSince reports whether a source began to say the same as a decision after it was made.
func (r Reader) saidSince(a Ask, in *lens.Input, subjects []string, v decidedValue) (bool, error) {
	_, _, all, err := r.allClaimsOn(a, subjects)
	return err == nil && slices.ContainsFunc(all.claims, func(c *assertion.Claim) bool {
		q := c.Qualifiers()
		return c.Commit.Compare(v.by.Commit.Position) > 0 && c.Timestamp <= Until(a.Filter.AsOf) && (q.From == nil || *q.From <= int64(r.At)) &&
			(q.Until == nil || *q.Until > int64(c.Commit.At)) && c.Lifecycle.Visible() && !c.Review.Hides() &&
			in.SameValues([]lens.Value{{Object: c.Object, Denied: q.Denies}}, []lens.Value{{Object: v.Value, Denied: v.Denied}})
	}), err
}

// formerBasis works out the basis of a decision that was stored without one, from the claims as
// they stood at its position in the log.
func (r Reader) formerBasis(a Ask, subjects []string, s settlement) (*assertion.DecisionBasis, error) {
	rules, questions, all, err := r.allClaimsOn(a, subjects)
	if err != nil {
		return nil, err
	}
	late := func(c assertion.Commit) bool { return c.Compare(s.Commit.Position) > 0 }
	keys, counted := r.View.Keys().Before(late), new(scanResult)
	for _, c := range all.claims {
		if late(c.Commit) {
			continue
		}
		then := *c
		then.JudgeBy(keys)
		if then.Void {
			continue
		}
		if err := r.rewind(&then, late); err != nil {
			return nil, err
		}
		if then.Visible() && !then.SourceRetracted {
			counted.claims = append(counted.claims, &then)
		}
	}
	r.At = s.Commit.At
	in, err := r.weigh(a, questions, rules, counted)
	if err != nil {
		return nil, err
	}
	basis, err := r.basisIn(&in, subjects, s.Entry)
	if s.Entry.Reason == assertion.ErasedText { // an erasure blanks the reasons of the decisions before it that cite its claims
		basis.Lapsed = slices.DeleteFunc(basis.Lapsed, func(h assertion.Hash) bool {
			_, err := r.View.Get(h)
			return errors.Is(err, cluster.ErrErased)
		})
	}
	return basis, err
}

// rewind takes back the entries that came too late, as far as they hide a claim or bring it back. An
// export has only a source's last status and a claim's last approval, so a reinstatement or an approval
// counts from the start.
func (r Reader) rewind(c *assertion.Claim, late func(assertion.Commit) bool) error {
	supersessions, err1 := r.View.Supersessions(c.Hash)
	transitions, err2 := r.View.Transitions(c.Hash)
	reviews, err3 := r.View.ReviewsOf(c.Hash)
	c.Superseded, c.SourceRetracted, c.Stage = false, false, c.Lifecycle
	for _, s := range supersessions {
		if !late(s.Commit) && s.Entry.Type != assertion.Refines {
			c.Superseded = s.Entry.Type.Hides()
		}
	}
	for _, t := range transitions {
		if !late(t.Commit) && !t.Void {
			c.Stage = t.Lifecycle
		}
	}
	for _, h := range slices.Compact([]assertion.Hash{c.SourceHash, c.NamedSource()}) {
		source, err := r.Whole.Source(h)
		if err != nil {
			return err
		}
		c.SourceRetracted = c.SourceRetracted || source.Retracted() && !late(source.Statuses[len(source.Statuses)-1].Commit)
	}
	reviews = slices.DeleteFunc(reviews, func(review assertion.Recorded[*assertion.Decision]) bool { return late(review.Commit) })
	if len(reviews) > 0 && reviews[len(reviews)-1].Entry.Approved {
		c.Review = assertion.ReviewApproved
	}
	return cmp.Or(err1, err2, err3, r.Ctx.Err())
}
