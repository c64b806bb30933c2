package api

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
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
// who gives several has claims read. A follower may not have applied the write, which has the given
// index, nor the correction that came with it.
func ownClaims(view View, a *assertion.Assertion, index uint64, with *assertion.Correction) (own []v1.OwnClaim, err error) {
	var unapplied uint64
	if view.Applied().Index < index {
		unapplied = 1
	}
	var reader *measure.Reader
	var stated measure.Reading
	for i := range a.Signatures {
		agent := a.Signatures[i].AgentID
		if values, err := view.Opinions(a.Subject, a.Predicate, agent); err != nil || values+unapplied < 2 {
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
		err := view.WalkOthers(a, agent, scannedForOwn, func(other *assertion.Claim) bool {
			replaced := other.SourceHash == a.SourceHash && other.Timestamp <= a.Timestamp
			corrected := with != nil && slices.ContainsFunc(with.Supersessions, func(s *assertion.Supersession) bool { return s.Superseded == other.Hash })
			if !replaced && !corrected && reader.Read(other.Object) != stated {
				own = append(own, v1.OwnClaim{Hash: other.Hash, Object: other.Object, Timestamp: other.Timestamp})
			}
			return len(own) < maxOwnClaims
		})
		if err != nil || len(own) == maxOwnClaims {
			return own, err
		}
	}
	return own, nil
}

// restoreHint tells who sends a retracted claim again how to bring it back; "" for any other claim.
func restoreHint(view View, h assertion.Hash) (string, error) {
	claim, err := view.Get(h)
	if errors.Is(err, cluster.ErrNotFound) { // this node is behind
		return "", nil
	}
	if err != nil || !claim.Superseded {
		return "", err
	}
	return "this claim was retracted or replaced, and does not count; to bring it back: stemectl supersede --restore --key KEY " +
		h.String() + " (POST /v1/supersede with type Restores)", nil
}

// hintBatch adds that to the lines of a batch that existed.
func (s *Server) hintBatch(c *call, results []v1.BatchResult) {
	if !slices.ContainsFunc(results, func(r v1.BatchResult) bool { return r.Status == v1.StatusExists }) {
		return
	}
	s.afterWrite(c, func(r reader) (err error) {
		for i := 0; i < len(results) && err == nil; i++ {
			if results[i].Status == v1.StatusExists {
				results[i].Hint, err = restoreHint(r.view, *results[i].Hash)
			}
		}
		return err
	})
}
