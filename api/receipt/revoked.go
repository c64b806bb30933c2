package receipt

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// CheckRevocations fails if a receipt rests on a signature that an administrator has voided since,
// according to the cluster's list of keys. The error wraps ErrInvalid.
func CheckRevocations(r *v1.Receipt, keys *v1.NodeKeysResponse) error {
	for _, void := range keys.Revoked {
		if r.Statement.Index >= void.LogIndex {
			continue
		}
		if what := signedBy(r, void); what != "" {
			return invalid("%s was signed with the key %s, which has been revoked since; ask for a new receipt", what, void.AgentID)
		}
	}
	return nil
}

// signedBy names a record of the evidence that may be void, or is "". A vote does not say where it
// is in the log, so it is taken to be as late as the receipt.
func signedBy(r *v1.Receipt, void v1.VoidKey) string {
	voided := func(agent assertion.AgentID, index uint64) bool {
		return agent == void.AgentID && index >= void.VoidFrom
	}
	for i := range r.Evidence.Claims {
		claim := &r.Evidence.Claims[i]
		if slices.ContainsFunc(claim.Signatures, func(s v1.Signature) bool { return voided(s.AgentID, s.LogIndex) }) {
			return "claim " + claim.Hash.String()
		}
	}
	switch {
	case slices.ContainsFunc(r.Evidence.Editions, func(e v1.ImportStep) bool { return voided(e.AgentID, e.LogIndex) }):
		return "an edition"
	case slices.ContainsFunc(r.Evidence.Votes, func(v assertion.Vote) bool { return voided(v.AgentID, r.Statement.Index) }):
		return "a vote"
	}
	return ""
}
