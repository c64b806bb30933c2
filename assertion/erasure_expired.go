package assertion

import "slices"

// ExpiredClaims describes the claims that an erasure could not list, because they had expired. With it, they are
// recognised if a backup or a client brings them back. Like the rest of an erasure, it holds only hashes.
type ExpiredClaims struct {
	// Until is the horizon of expiry at the erasure, in Unix seconds. No claim with a later date had expired.
	Until uint64 `json:"until"`
	// History is the hash of the first leaf of the cluster's tree, which it shares with its backups and with the
	// clusters that are restored from them.
	History Hash `json:"history"`
	// Erased has the subjects, mentions and prefixes that go wherever they occur.
	Erased []Block `json:"erased,omitempty"`
	// InTeam has the prefix of the team to which the erasure is kept, if there is one. Its other blocks are the
	// names and the values of aliases that count only there.
	InTeam []Block `json:"in_team,omitempty"`
	// Kept are the longer names of others, in which an erased name is no mention.
	Kept []NameHash `json:"kept,omitempty"`
}

// expiredElements is the length of the record of an Erasure that has ExpiredClaims.
const expiredElements = 8

func (x *ExpiredClaims) validate() error {
	if max(len(x.Erased), len(x.InTeam), len(x.Kept)) > MaxErased {
		return &Error{Code: CodeInvalidField, Field: "expired", Detail: "a list is too long", Fix: "split the erasure into parts"}
	}

	for _, block := range slices.Concat(x.Erased, x.InTeam) {
		if err := block.validate(); err != nil {
			return err
		}
	}
	return nil
}

// appendExpired writes [until, history, [block, …], [block, …], [[hash, length], …]].
func appendExpired(b []byte, x *ExpiredClaims) []byte {
	b = appendBytes(appendUint(appendArray(b, 5), x.Until), x.History[:])
	return appendNameHashes(appendBlocks(appendBlocks(b, x.Erased), x.InTeam), x.Kept)
}
