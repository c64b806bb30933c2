package query

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/lens/measure"
)

const (
	// MaxOwnClaims bounds the claims that the answer to a write names.
	MaxOwnClaims = v1.MaxOwnClaims
	// scannedForOwn bounds those that are read to find them.
	scannedForOwn = 1000
)

// Own is what the signers of a claim have stated on its question before.
type Own struct {
	Claims []v1.OwnClaim
	// Several says that a signer may give several values where one counts. Claims are read only then.
	Several bool
	// ByAssistant says that one of Claims was drawn from what an assistant has said.
	ByAssistant bool
}

// OwnClaims returns the other claims of a's signers on its question that still count and state
// another value. An agent that corrects itself usually wants to retract these. The claims that a
// replaces, and those of its own list, are not among them.
//
// A follower may not have applied the write yet, which has the given index, nor the correction that
// came with it.
func (r Reader) OwnClaims(a *assertion.Assertion, index uint64, with *assertion.Correction) (own Own, _ error) {
	var unapplied uint64
	if r.View.Applied().Index < index {
		unapplied = 1
	}
	var readings *measure.Reader
	var stated measure.Reading
	for i := range a.Signatures {
		agent := a.Signatures[i].AgentID
		if values, err := r.View.CountAgentValues(a.Subject, a.Predicate, agent); err != nil || values+unapplied < 2 {
			if err != nil {
				return Own{}, err
			}
			continue
		}
		if readings == nil {
			described, err := r.View.Predicate(a.Predicate)
			if err != nil {
				return Own{}, err
			}
			var description *assertion.Schema
			if described != nil {
				description = described.Entry
			}
			if assertion.ManyValued(a.Predicate, description) {
				return Own{}, nil // several values may hold at once
			}
			readings, own.Several = measure.NewReader(description), true
			stated = readings.Read(a.Object)
		}
		err := r.View.WalkOwnOtherValues(a, agent, scannedForOwn, func(other *assertion.Claim) bool {
			listed := other.SourceHash == a.SourceHash && a.List() != "" && other.List() == a.List()
			corrected := with != nil && slices.ContainsFunc(with.Supersessions, func(s *assertion.Supersession) bool { return s.Superseded == other.Hash })
			if !listed && !corrected && r.ShowsClaim(&other.Assertion) && readings.Read(other.Object) != stated {
				own.Claims = append(own.Claims, v1.OwnClaim{Hash: other.Hash, Object: other.Object, Timestamp: other.Timestamp})
				own.ByAssistant = own.ByAssistant || chat.ByAssistant(&other.Assertion)
			}
			return len(own.Claims) < MaxOwnClaims
		})
		if err != nil || len(own.Claims) == MaxOwnClaims {
			return own, err
		}
	}
	return own, nil
}
