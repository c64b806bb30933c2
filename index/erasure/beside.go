package erasure

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// An erased claim takes its names along, so nobody could tell afterwards which answer has changed. An erasure
// therefore lists one claim that stays on each such question. That is a hash, and names nothing that goes.

// findBeside returns Plan.Beside for some claims.
func (p *Planner) findBeside(ctx context.Context, view View, claims []assertion.Hash) (beside map[assertion.Hash]assertion.Hash, _ error) {
	staying := map[assertion.Question]assertion.Hash{}
	for _, hash := range claims {
		c, err := view.Get(hash)
		if errors.Is(err, cluster.ErrNotFound) || errors.Is(err, cluster.ErrErased) {
			continue
		}
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}

		q := assertion.Question{Subject: c.Subject, Predicate: c.Predicate}
		if _, known := staying[q]; !known {
			staying[q], err = p.stayingOn(view, q)
			if err != nil {
				return nil, err
			}
		}
		if staying[q].IsZero() {
			continue
		}

		if beside == nil {
			beside = map[assertion.Hash]assertion.Hash{}
		}
		beside[hash] = staying[q]
	}
	return beside, nil
}

// stayingOn returns a claim that stays under any names of a question, or the zero hash.
func (p *Planner) stayingOn(view View, q assertion.Question) (found assertion.Hash, _ error) {
	subjects, predicates, err := namesOf(view, q, "")
	if err != nil {
		return found, err
	}

	// Its own name comes first, since another one may belong to another team.
	for _, subject := range append([]string{q.Subject}, subjects...) {
		for _, predicate := range predicates {
			f := assertion.Filter{Subject: subject, Predicate: predicate, Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Void: true}
			_, err := view.Walk(f, math.MaxInt, func(c *assertion.Claim) bool {
				if !p.claims[c.Hash] {
					found = c.Hash
				}
				return found.IsZero()
			})
			if err != nil || !found.IsZero() {
				return found, err
			}
		}
	}
	return found, nil
}

// namesOf returns all names of a question's subject that lie within a prefix, and all names of its predicate.
func namesOf(view View, q assertion.Question, prefix string) (subjects, predicates []string, _ error) {
	subjects, _, err := view.AliasesWithin(q.Subject, prefix)
	if err != nil {
		return nil, nil, err
	}

	described, err := view.Predicate(q.Predicate)
	if err != nil || described == nil {
		return subjects, []string{q.Predicate}, err
	}
	return subjects, described.Entry.Names(), nil
}

// besideAll returns the claims that stay beside those of one part, each once.
func (p *Plan) besideAll(claims []assertion.Hash) (beside []assertion.Hash) {
	for _, claim := range claims {
		if stays, found := p.Beside[claim]; found && !slices.Contains(beside, stays) {
			beside = append(beside, stays)
		}
	}
	return beside
}
