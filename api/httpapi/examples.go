package httpapi

import (
	"crypto/ed25519"
	"encoding/json"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// The signed examples of the OpenAPI document. Their signatures are real and they
// refer to each other, so that they can be sent as they are.

const exampleTime = 1735689600

const exampleDraft = `{
  "subject": "Semaglutide",
  "predicate": "nausea_rate",
  "object": {"type": "Number", "value": 20.3},
  "confidence": 0.8,
  "source_class": "Regulatory",
  "source": "fda://label/215256",
  "timestamp": 1735689600
}`

// exampleKey is no secret, and has no more rights than any new agent's.
func exampleKey(n byte) ed25519.PrivateKey {
	seed := [ed25519.SeedSize]byte{n}
	return ed25519.NewKeyFromSeed(seed[:])
}

func exampleClaim() *assertion.Assertion {
	claim, err := assertion.DecodeJSON([]byte(exampleDraft))
	if err != nil {
		panic(err) // the text is a constant
	}
	claim.Sign(exampleKey(1), exampleTime)
	return claim
}

func signedExample[E interface{ Sign(assertion.PrivateKey) }](entry E) E {
	entry.Sign(exampleKey(1))
	return entry
}

func exampleVote() *assertion.Vote {
	return signedExample(&assertion.Vote{AssertionHash: exampleHash(v1.HashOfClaim), Weight: 1, Timestamp: exampleTime})
}

func exampleEpoch() *assertion.Epoch {
	return signedExample(&assertion.Epoch{Name: "guideline 2026", Timestamp: exampleTime})
}

func exampleRetraction() *assertion.Supersession {
	return signedExample(&assertion.Supersession{Superseded: exampleHash(v1.HashOfClaim),
		Type: assertion.Retracts, Reason: "typing error", Timestamp: exampleTime})
}

func exampleStep() *assertion.ImportStep {
	return signedExample(&assertion.ImportStep{Import: assertion.Hash{1}, Source: assertion.Hash{2}, Action: assertion.ImportEdition, Timestamp: exampleTime, Last: true, File: "prices.csv"})
}

func exampleEndorsement() *assertion.Endorsement {
	return signedExample(&assertion.Endorsement{Endorsed: assertion.AgentOf(exampleKey(2)), Weight: 1, Timestamp: exampleTime})
}

func exampleHash(of v1.HashKind) assertion.Hash {
	switch of {
	case v1.HashOfSource:
		return exampleClaim().SourceHash
	case v1.HashOfEpoch:
		return exampleEpoch().Hash()
	case v1.HashOfAgent:
		return assertion.Hash(assertion.AgentOf(exampleKey(1)))
	default:
		return exampleClaim().ContentHash()
	}
}

func exampleJSON(entry assertion.Entry) string {
	text, err := json.Marshal(entry)
	if err != nil {
		panic(err) // the entries are those above
	}
	return string(text)
}
