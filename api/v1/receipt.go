package v1

import "github.com/stemedb/stemedb/assertion"

// Receipt is a node's signed statement of an answer, with everything that is needed to resolve the
// question again without any node (docs/use/receipts.md).
type Receipt struct {
	Statement ReceiptStatement `json:"statement"`
	// Evidence is what the statement's evidence_hash names.
	Evidence ReceiptEvidence `json:"evidence"`
	// NodeKey is the node key that signed the statement.
	NodeKey   assertion.AgentID        `json:"node_key"`
	Signature assertion.SignatureBytes `json:"signature"`
}

// ReceiptStatement is what the node signs.
type ReceiptStatement struct {
	// Version is the version of the rules by which the claims are counted.
	Version   int    `json:"version" constraint:"enum=1|2|3|4|5|6|7|8|9"`
	ClusterID string `json:"cluster_id"`
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	Lens      string `json:"lens"`
	// Parameters are what was asked for in addition to the question.
	Parameters map[string]any `json:"parameters,omitempty"`
	// Tolerance says how far apart numbers may be and still count as one value.
	Tolerance string `json:"tolerance,omitempty"`
	// Hierarchy says that a concept path counted for the strongest path below it.
	Hierarchy bool `json:"hierarchy,omitempty"`
	// Description is the description of the predicate; since version 2.
	Description *assertion.Schema `json:"description,omitempty"`
	// Decay is how the reader chose that evidence ages; since version 2.
	Decay string `json:"decay,omitempty"`
	// DefaultDecay is the node's setting for how evidence ages if neither the reader nor the
	// description chooses; since version 4.
	DefaultDecay string `json:"default_decay,omitempty" constraint:"enum=hearsay|class"`
	// AgentVoices says that every signer on a source was a voice; since version 2.
	AgentVoices bool `json:"agent_voices,omitempty"`
	// Settled is the decision on the question, from version 3 on.
	Settled *Settled `json:"settled,omitempty"`
	// Names are the names that the question was read under, if there are several.
	Names []string `json:"names,omitempty"`
	// At is the time that confidences decayed to, in Unix seconds.
	At uint64 `json:"at"`
	// Index is the log index of the state that answered.
	Index uint64 `json:"index"`
	// CommittedAt is the time of that state's last commit, in Unix seconds.
	CommittedAt uint64 `json:"committed_at"`
	// Digest is the digest of the whole state at this index.
	Digest assertion.Hash `json:"digest"`
	Answer ReceiptAnswer  `json:"answer"`
	// TrustHash names the computation of trust that weighed the voices.
	TrustHash *assertion.Hash `json:"trust_hash,omitempty"`
	// TruthHash names the model of the truth lens that weighed the voices.
	TruthHash *assertion.Hash `json:"truth_hash,omitempty"`
	// Claims are all claims that the filters select, newest first.
	Claims       []assertion.Hash `json:"claims"`
	EvidenceHash assertion.Hash   `json:"evidence_hash"`
}

// ReceiptAnswer is the short form of the answer.
type ReceiptAnswer struct {
	// Text is the answer in words, with every shown value. It is there from version 3 on.
	Text string `json:"text,omitempty"`
	// Verdict is as in an Answer, from version 3 on.
	Verdict string `json:"verdict,omitempty"`
	// Dissent is as in an Answer, from version 3 on.
	Dissent float64 `json:"dissent,omitempty" constraint:"minimum=0,maximum=1"`
	// Denied says that the answer is "not Object".
	Denied bool `json:"denied,omitempty"`
	// Object is the first shown value, a decided one if there is a decision. Before version 3 it is
	// the lens's winner. It is absent if nothing answers the question.
	Object *assertion.ObjectValue `json:"object,omitempty"`
	// Confidence is the lens's own confidence in the winner, or the share of a decided value.
	Confidence float64 `json:"confidence"`
	// ConflictScore is the skeptic's conflict score.
	ConflictScore float64 `json:"conflict_score" constraint:"minimum=0,maximum=1"`
	// Disagreement is the skeptic's measure of disagreement.
	Disagreement float64 `json:"disagreement" constraint:"minimum=0,maximum=1"`
	Status       string  `json:"status"`
	// Values counts the distinct values.
	Values int `json:"values"`
	// Voices counts the voices for all values.
	Voices uint64 `json:"voices"`
}

// ReceiptEvidence is what the answer follows from.
type ReceiptEvidence struct {
	// Claims are the claims that the statement lists, in the same order.
	Claims []Assertion `json:"claims"`
	// Votes are the newest vote of each agent on each claim, for a lens that counts them.
	Votes []assertion.Vote `json:"votes,omitempty"`
	// SupersededEpochs maps epochs of the claims to those that replace or retract
	// them.
	SupersededEpochs map[string]assertion.Hash `json:"superseded_epochs,omitempty"`
	// Trust is the part of the trust scores that these voices need, encoded as in the log.
	Trust []byte `json:"trust,omitempty"`
	// Truth is the part of the model of the truth lens that these voices need, encoded as in the
	// log.
	Truth []byte `json:"truth,omitempty"`
	// Paths are the concept paths that values stand for by alias.
	Paths map[string]string `json:"paths,omitempty"`
	// Aliases are the names that values joined by aliases have in common.
	Aliases map[string]string `json:"aliases,omitempty"`
	// Spellings are the words in which the answer shows some of the values.
	Spellings map[string]string `json:"spellings,omitempty"`
	// Originals are the withdrawn claims that others are copies of, by their hashes.
	Originals map[string]ReceiptOriginal `json:"originals,omitempty"`
	// Rulings are the decided values, with what the node attests about the support that they have lost.
	Rulings []assertion.Ruling `json:"rulings,omitempty"`
	// Editions are the latest editions that the claims belong to. From version 4 on, they are in the
	// order of their positions, and then of the names of their sources.
	Editions []ImportStep `json:"editions,omitempty"`
	// Speakers maps preferred sources to the only agent whose claims they answer with. The node
	// attests this; since version 5.
	Speakers map[string]assertion.AgentID `json:"speakers,omitempty"`
	// Imported are those sources of the Community and Anecdotal claims that a recorded import has
	// brought in. The node attests this; since version 4.
	Imported []assertion.Hash `json:"imported,omitempty"`
	// ImportedClaims are the Community and Anecdotal claims that an import has brought in or repeats. From
	// version 5 on, only these do not age, whatever else their sources say. The node attests this.
	ImportedClaims []assertion.Hash `json:"imported_claims,omitempty"`
	// Successions make the keys of signers and voters one voice with others. The node attests those
	// of administrators, which have no signatures.
	Successions []assertion.Succession `json:"successions,omitempty"`
}

// ReceiptOriginal is what a node attests of a claim that no longer counts.
type ReceiptOriginal struct {
	SourceHash  assertion.Hash   `json:"source_hash"`
	DerivedFrom []assertion.Hash `json:"derived_from,omitempty"`
	// Object is absent if the claim is erased or in quarantine.
	Object assertion.ObjectValue `json:"object,omitzero"`
	Denies bool                  `json:"denies,omitempty"`
}
