package api

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

const (
	// maxOwnClaims bounds the claims that the answer to a write names.
	maxOwnClaims = 10
	// scannedForOwn bounds those that are read to find them.
	scannedForOwn = 1000
)

// ownClaims are the claims on the question of a that its signers have made too, that state
// another value, and that count: who corrects itself wants to take them back. The answer
// comes from this node as it is: how many values an agent gives is one lookup, and only
// who gives several has claims read.
func ownClaims(view View, a *assertion.Assertion) (own []v1.OwnClaim, err error) {
	var reader *measure.Reader
	var stated measure.Reading
	for i := range a.Signatures {
		agent := a.Signatures[i].AgentID
		if values, err := view.Opinions(a.Subject, a.Predicate, agent); err != nil || values < 2 {
			if err != nil {
				return nil, err
			}
			continue
		}
		if reader == nil {
			described, err := view.Predicate(a.Predicate)
			if err != nil {
				return nil, err
			}
			var description *assertion.Predicate
			if described != nil {
				description = described.Entry
			}
			if assertion.ManyValued(a.Predicate, description) {
				return nil, nil // they stand beside each other
			}
			reader = measure.NewReader(description)
			stated = reader.Read(a.Object)
		}
		claims, _, _, err := view.Claims(assertion.Filter{Subject: a.Subject, Predicate: a.Predicate, Agent: &agent}, scannedForOwn, scannedForOwn)
		if err != nil {
			return nil, err
		}
		for _, other := range claims {
			replaced := other.SourceHash == a.SourceHash && other.Timestamp <= a.Timestamp
			if replaced || reader.Read(other.Object) == stated {
				continue
			}
			if own = append(own, v1.OwnClaim{Hash: other.Hash, Object: other.Object, Timestamp: other.Timestamp}); len(own) == maxOwnClaims {
				return own, nil
			}
		}
	}
	return own, nil
}
