package receipt

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
)

// CheckRevocations fails if a receipt rests on a claim's signature that an administrator has voided
// since, according to the cluster's list of keys. The error wraps ErrInvalid.
func CheckRevocations(r *v1.Receipt, keys *v1.NodeKeysResponse) error {
	for _, void := range keys.Revoked {
		voided := func(s v1.Signature) bool { return s.AgentID == void.AgentID && s.LogIndex >= void.VoidFrom }
		for i := 0; i < len(r.Evidence.Claims) && r.Statement.Index < void.LogIndex; i++ {
			if claim := &r.Evidence.Claims[i]; slices.ContainsFunc(claim.Signatures, voided) {
				return invalid("claim %s was signed with the key %s, which has been revoked since; ask for a new receipt", claim.Hash, void.AgentID)
			}
		}
	}
	return nil
}
