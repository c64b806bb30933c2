package index

import (
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// CountedFor returns the claims that count for some sources in a tally of Support without lists and
// copies, and perhaps some that those have replaced. Its cost does not grow with the question.
func (v *View) CountedFor(subject, predicate string, how assertion.Counting, sources []assertion.Hash) (claims []*assertion.Claim, err error) {
	raw, err := v.db.get(v.snapshot, questionStateKey(question(subject, predicate)))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	t, err := decodeQuestionState(raw)
	if err != nil {
		return nil, v.db.checkCorruption(err)
	}
	c, wanted := supportCounter{view: v, question: t.id, many: how.Many}, map[seq]bool{}
	defer func() { err = v.db.checkCorruption(errors.Join(err, c.close())) }()
	for e := range t.inlineList.entries {
		wanted[e.seq()] = true
	}
	err = c.addClaimsBelow(wanted, supportKey(supportQualified, t.id[:]), len(wanted)+maxQualified)
	for i := 0; i < len(sources) && err == nil; i++ {
		err = c.walkStatements(sources[i][:], nil, func(w signedStatement) error {
			wanted[w.order.seq()] = true
			return nil
		})
	}
	if err != nil {
		return nil, err
	}
	for s := range wanted {
		claim, err := v.load(s)
		if err != nil {
			return nil, err
		}
		if !claim.SourceRetracted && slices.Contains(sources, claim.SourceHash) {
			claims = append(claims, claim)
		}
	}
	return claims, nil
}
