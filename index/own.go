package index

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// fewSources is up to how many sources of a question are cheaper to read than its claims.
const fewSources = 64

// OtherClaims returns the visible claims of an agent on the question of a claim that state
// another value, newest first. It reads at most scan claims.
func (v *View) OtherClaims(a *assertion.Assertion, agent assertion.AgentID, scan int) (claims []*assertion.Claim, err error) {
	filter := assertion.Filter{Subject: a.Subject, Predicate: a.Predicate, Agent: &agent}
	said, complete, err := v.statementsOf(question(a.Subject, a.Predicate), agent)
	if err != nil {
		return nil, err
	}
	if !complete || len(said) > scan {
		claims, _, _, err = v.Claims(filter, scan, scan)
		return slices.DeleteFunc(claims, func(c *assertion.Claim) bool { return c.Object == a.Object }), err
	}
	slices.SortFunc(said, func(x, y statement) int { return bytes.Compare(x.order[:], y.order[:]) })
	stated := idOf(a.Object)
	for i := range said {
		if said[i].value == stated {
			continue
		}
		c, err := v.load(said[i].order.seq())
		if err != nil {
			return nil, err
		}
		if filter.Match(c) {
			claims = append(claims, c)
		}
	}
	return claims, nil
}

// statementsOf reads what an agent says on a question from the records of its sources. That is
// complete in the common case, in which each source has one plain claim with one signer.
func (v *View) statementsOf(q []byte, agent assertion.AgentID) (said []statement, complete bool, err error) {
	raw, err := v.db.get(v.snapshot, topicKey(q))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	t, err := decodeTopic(raw)
	if err != nil || t.qualified > 0 || v.known != nil || agent.Ownerless() {
		return nil, false, v.db.explain(err)
	}
	sources, repeated := supportKey(supportSource, t.id[:]), supportKey(supportEarlier, t.id[:])
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: sources, UpperBound: upperBound(sources)})
	if err != nil {
		return nil, false, v.db.explain(err)
	}
	defer func() { err = v.db.explain(errors.Join(err, it.Close())) }()
	for read, ok := 0, it.First(); ok; read, ok = read+1, it.Next() {
		record, err := decodeSource(it.Value())
		if err != nil || record.kept > 0 || read == fewSources {
			return nil, false, err
		}
		if record.agent == agent {
			said = append(said, record.only)
		}
	}
	if err := it.Error(); err != nil {
		return nil, false, err
	}
	it.SetBounds(repeated, upperBound(repeated))
	return said, !it.First(), nil
}
