// Package claimtest makes signing keys and signed claims for tests.
package claimtest

import (
	"crypto/ed25519"
	"encoding/binary"
	"fmt"
	"sync"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// keys holds the keys that were derived, by name. Deriving a key, and preparing it for its
// first signature, costs more than signing with it.
var keys sync.Map

// Key is the signing key of somebody, by a name or a number. Callers must not change it.
func Key(who any) ed25519.PrivateKey {
	name := fmt.Sprint(who)
	key, found := keys.Load(name)
	if !found {
		seed := blake3.Sum256([]byte(name))
		key, _ = keys.LoadOrStore(name, ed25519.NewKeyFromSeed(seed[:]))
	}
	return key.(ed25519.PrivateKey)
}

// Agent is who signs with the Key of the same name or number.
func Agent(who any) assertion.AgentID { return assertion.AgentOf(Key(who)) }

// Claim is the i-th of an endless family of different claims, each valid and signed
// by the same agent.
func Claim(i int) *assertion.Assertion { return ClaimBy(Key(0), i) }

// ClaimBy is the i-th claim of another agent. No two agents have a source in common.
func ClaimBy(key ed25519.PrivateKey, i int) *assertion.Assertion {
	a := &assertion.Assertion{
		Subject: fmt.Sprintf("subject-%d", i%97), Predicate: "value", Object: assertion.Number(float64(i)),
		Confidence: 0.5, SourceClass: assertion.Clinical, SourceHash: assertion.Hash(assertion.AgentOf(key)), Timestamp: 1_700_000_000 + uint64(i),
	}
	binary.BigEndian.PutUint64(a.SourceHash[:], uint64(i))
	a.Sign(key, a.Timestamp)
	return a
}

// Claims are count of the Claims, from the i-th on.
func Claims(i, count int) []*assertion.Assertion {
	claims := make([]*assertion.Assertion, count)
	for n := range claims {
		claims[n] = Claim(i + n)
	}
	return claims
}
