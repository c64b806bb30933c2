package v1

import (
	"encoding/json"

	"github.com/stemedb/stemedb/assertion"
)

// Assertion is a claim in an answer: its content, who signed it, and what the cluster knows about
// it.
type Assertion struct {
	// Hash is the content hash, the claim's identity.
	Hash           assertion.Hash        `json:"hash"`
	Subject        string                `json:"subject" constraint:"name"`
	Predicate      string                `json:"predicate" constraint:"name"`
	Object         assertion.ObjectValue `json:"object"`
	Confidence     float64               `json:"confidence" constraint:"minimum=0,maximum=1"`
	SourceClass    assertion.SourceClass `json:"source_class"`
	SourceHash     assertion.Hash        `json:"source_hash"`
	SourceMetadata json.RawMessage       `json:"source_metadata,omitempty"`
	// Lifecycle is the current stage, which is that of the newest transition.
	Lifecycle assertion.Lifecycle `json:"lifecycle"`
	// StatedLifecycle is the stage in the signed content, which never changes.
	StatedLifecycle assertion.Lifecycle   `json:"stated_lifecycle"`
	ParentHash      *assertion.Hash       `json:"parent_hash,omitempty"`
	Epoch           *assertion.Hash       `json:"epoch,omitempty"`
	VisualHash      *assertion.VisualHash `json:"visual_hash,omitempty"`
	Vector          []float32             `json:"vector,omitempty"`
	DerivedFrom     []assertion.Hash      `json:"derived_from,omitempty"`
	Timestamp       uint64                `json:"timestamp"`
	// Signatures are in the order in which they were committed.
	Signatures []Signature `json:"signatures" constraint:"minItems=1,maxItems=assertion.MaxSignatures"`
	// SignatureVersion is the lowest version among the signatures. 1 means that
	// no signature protects the object.
	SignatureVersion uint8 `json:"signature_version" constraint:"enum=1|2"`
	// SignatureValid is false if nobody owns any of the signing keys that signed the claim, and
	// absent otherwise. Anyone could have made such a claim. It was stored before these keys were
	// refused, and it counts as nobody's voice.
	SignatureValid *bool `json:"signature_valid,omitempty" constraint:"enum=false"`
	// LogIndex is the log index at which the claim was first committed.
	LogIndex uint64 `json:"log_index"`
	// CommittedAt is the leader's time of the first commit, in Unix seconds.
	CommittedAt uint64 `json:"committed_at"`
	// Superseded says that a later supersession replaces or retracts the claim. Such claims are in
	// answers only if include= asks for them.
	Superseded bool `json:"superseded,omitempty"`
	// Void says that the claim was signed with a key that is revoked, and never counts. Superseded is
	// then set too. A claim that other keys have signed as well just lacks the void signatures.
	Void bool `json:"void,omitempty"`
	// SourceRetracted says that the claim's source is retracted. Such claims are in answers only if
	// include= asks for them.
	SourceRetracted bool `json:"source_retracted,omitempty"`
	// Findings are what the content defence found in the claim, such as
	// prompt_injection: text that tries to instruct whoever reads it.
	Findings []assertion.Finding `json:"findings,omitempty"`
	// Review is the state of the review, if the content defence quarantined the claim. Answers
	// leave the claim out unless it is approved or include= asks for it.
	Review string `json:"review,omitempty" constraint:"enum=pending|approved|rejected"`
	// Authority is the id of the admin API key that authorised this claim, a transition, to change
	// a claim that its signers do not own.
	Authority string `json:"authority,omitempty"`
	// EffectiveConfidence is the confidence after decay to the answer's time. It is present in
	// answers that a lens resolved.
	EffectiveConfidence *float64 `json:"effective_confidence,omitempty" constraint:"minimum=0,maximum=1"`
}

// Signature is one signer of a claim in an answer.
type Signature struct {
	AgentID   assertion.AgentID        `json:"agent_id"`
	Signature assertion.SignatureBytes `json:"signature"`
	// Timestamp is when the signer says it signed. No signature covers it.
	Timestamp uint64 `json:"timestamp"`
	// Version is the version of the signature. Version 1 does not cover the object.
	Version uint8 `json:"version" constraint:"enum=1|2"`
	// Ownerless says that nobody owns the agent's signing key, so the signature is not valid and
	// counts as nobody's voice.
	Ownerless bool `json:"ownerless,omitempty"`
	// LogIndex is the log index at which this signature was committed.
	LogIndex uint64 `json:"log_index"`
	// CommittedAt is the leader's time of that commit, in Unix seconds.
	CommittedAt uint64 `json:"committed_at"`
}

// FromClaim makes the answer's form of a claim.
func FromClaim(c *assertion.Claim) Assertion {
	a := Assertion{
		Hash: c.Hash, Subject: c.Subject, Predicate: c.Predicate, Object: c.Object, Confidence: c.Confidence,
		SourceClass: c.SourceClass, SourceHash: c.SourceHash, SourceMetadata: c.SourceMetadata,
		Lifecycle: c.Stage, StatedLifecycle: c.Lifecycle, ParentHash: c.ParentHash, Epoch: c.Epoch,
		VisualHash: c.VisualHash, Vector: c.Vector, DerivedFrom: c.DerivedFrom, Timestamp: c.Timestamp,
		Signatures: make([]Signature, len(c.Signatures)), SignatureVersion: assertion.SignatureV2,
		LogIndex: c.Commit.Index, CommittedAt: c.Commit.At,
		Superseded: c.Superseded || c.Void, Void: c.Void, SourceRetracted: c.SourceRetracted,
		Findings: c.Findings, Review: c.Review.String(), Authority: c.Authority,
	}
	for i, s := range c.Signatures {
		commit := c.SignatureCommits[i]
		a.Signatures[i] = Signature{AgentID: s.AgentID, Signature: s.Signature, Timestamp: s.Timestamp,
			Version: s.Version, Ownerless: s.AgentID.Ownerless(), LogIndex: commit.Index, CommittedAt: commit.At}
		a.SignatureVersion = min(a.SignatureVersion, s.Version)
	}
	if c.Ownerless() {
		a.SignatureValid = new(bool)
	}
	return a
}

// Signed returns the assertion as its signers signed it, so that a reader who
// trusts no node can hash and verify it.
func (a *Assertion) Signed() *assertion.Assertion {
	signed := &assertion.Assertion{
		Subject: a.Subject, Predicate: a.Predicate, Object: a.Object, Confidence: a.Confidence,
		SourceClass: a.SourceClass, SourceHash: a.SourceHash, SourceMetadata: a.SourceMetadata,
		Lifecycle: a.StatedLifecycle, ParentHash: a.ParentHash, Epoch: a.Epoch, VisualHash: a.VisualHash,
		Vector: a.Vector, DerivedFrom: a.DerivedFrom, Timestamp: a.Timestamp,
		Signatures: make([]assertion.Signature, len(a.Signatures)),
	}
	// Whatever printed the answer may have indented or escaped the metadata; what was
	// signed is its canonical form. Metadata without one stays, and fails to verify.
	if canonical := (assertion.Assertion{SourceMetadata: a.SourceMetadata}); canonical.Normalize() == nil {
		signed.SourceMetadata = canonical.SourceMetadata
	}
	for i, s := range a.Signatures {
		signed.Signatures[i] = assertion.Signature{
			AgentID: s.AgentID, Signature: s.Signature, Timestamp: s.Timestamp, Version: s.Version}
	}
	return signed
}
