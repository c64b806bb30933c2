package v1

import "github.com/stemedb/stemedb/assertion"

// HashKind is what a hash identifies.
type HashKind string

// The kinds of hashes that can be given by their first digits.
const (
	HashOfClaim  HashKind = "claim"
	HashOfSource HashKind = "source"
	HashOfEpoch  HashKind = "epoch"
	// HashOfAgent is the id of an agent that has signed a claim.
	HashOfAgent HashKind = "agent"
)

// HashResponse answers GET /v1/hashes/{prefix}.
type HashResponse struct {
	Hash  assertion.Hash `json:"hash"`
	Kind  HashKind       `json:"kind" constraint:"enum=claim|source|epoch|agent"`
	Index uint64         `json:"index"`
}
