package assertion

import (
	"cmp"
	"slices"
	"strings"
)

// Position is the place of a commit in the replicated log: the entry's index,
// then the place inside the entry. Positions order commits totally, the same
// way on every node.
type Position struct {
	Index  uint64
	Offset uint16
}

// Compare returns -1, 0 or 1 as p was committed before, with or after o.
func (p Position) Compare(o Position) int {
	return cmp.Or(cmp.Compare(p.Index, o.Index), cmp.Compare(p.Offset, o.Offset))
}

// EndOf is the position after everything in the log entry with an index.
func EndOf(index uint64) Position { return Position{Index: index, Offset: 1<<16 - 1} }

// EndOfLog is a position after everything that a log can hold.
func EndOfLog() Position { return Position{Index: 1<<64 - 1} }

// Commit is when the cluster took something in: where in the log, and the
// leader's time of the entry in unix seconds.
type Commit struct {
	Position
	At uint64
}

// Claim is an assertion together with what the cluster knows of it.
type Claim struct {
	// Assertion holds the signatures of all co-signers, in the order in which
	// they were committed.
	Assertion
	// Hash is the content hash.
	Hash Hash
	// Commit is that of the first signer.
	Commit Commit
	// SignatureCommits is parallel to Signatures.
	SignatureCommits []Commit
	// Stage is the current stage: that of the newest transition, or the one
	// that the assertion states.
	Stage Lifecycle
	// Superseded says that a supersession of the type Replaces or Retracts names
	// the claim.
	Superseded bool
	// SourceRetracted says that the claim's source is retracted, or the name of its text.
	SourceRetracted bool
	// Imported says that a recorded import has brought the claim in or repeats it, so that it does not fade
	// under HearsayDecay. It is set only for the classes of hearsay.
	Imported bool
	// Findings are what the content defence found as the claim came in.
	Findings []Finding
	// Review says whether they keep it out of answers.
	Review Review
	// Authority, if not "", is the id of the admin API key by which the claim, a
	// transition, changed its parent's stage although none of its signers owns the parent.
	Authority string
	// Ruled says that such a transition named the claim. Its owners can no longer
	// change its stage.
	Ruled bool
	// Void says that a revocation has voided all of the claim's signatures. A transition is void as
	// soon as one of its first signatures is, since that may be the one that had the right to make it.
	Void bool
	// Keys is the history of keys by which the signatures are judged. JudgeBy sets it.
	Keys *KeyHistory
}

// Transition reports whether the claim is a lifecycle transition. A transition changes the
// stage of its parent and repeats the parent's value, so it does not count as a voice,
// and answers leave it out.
func (c *Claim) Transition() bool { return c.ParentHash != nil }

// Visible reports whether queries show the claim unless asked otherwise, as far
// as it does not depend on its source.
func (c *Claim) Visible() bool {
	return c.Stage.Visible() && !c.Superseded && !c.Review.Hides() && !c.Transition() && !c.Void
}

// Owner reports whether an agent, or a key that it succeeds, signed the claim when it was first
// committed. Only owners can change it. An agent that co-signs later merely agrees with it, unless
// all earlier signatures are void.
func (c *Claim) Owner(agent AgentID) bool {
	var first *Position
	for i := range c.SignatureCommits {
		if c.VoidSignature(i) {
			continue
		}
		first = cmp.Or(first, &c.SignatureCommits[i].Position)
		if *first == c.SignatureCommits[i].Position && c.Keys.Inherits(agent, c.Signatures[i].AgentID) {
			return true
		}
	}
	return false
}

// NewerClaim reports whether a is newer than b: by timestamp, then by commit.
func NewerClaim(a, b *Claim) bool { return NewestFirst(a, b) < 0 }

// NewestFirst orders claims for a sort: by falling timestamp, then by falling
// commit.
func NewestFirst(a, b *Claim) int {
	return cmp.Or(cmp.Compare(b.Timestamp, a.Timestamp), b.Commit.Compare(a.Commit.Position))
}

// Filter selects claims. A zero field selects all, but for Lifecycles, whose
// nil selects the visible stages.
type Filter struct {
	// Subject is exact, or a prefix if SubjectPrefix is set.
	Subject       string
	SubjectPrefix bool
	Predicate     string
	// Lifecycles are the current stages wanted; nil means the visible ones.
	Lifecycles  []Lifecycle
	Epoch       *Hash
	SourceClass *SourceClass
	// Agent is among the signers, with any key of its line.
	Agent *AgentID
	// Source is the source_hash, or the NamedSource.
	Source *Hash
	// MinConfidence is the least stated confidence, before decay.
	MinConfidence float64
	// AsOf is the latest timestamp, unix seconds; nil is no bound. The index gives the claims as
	// they stood then: transitions and supersessions with a later timestamp have no effect.
	AsOf *uint64
	// Superseded and Retracted select superseded claims and claims on retracted
	// sources too.
	Superseded, Retracted bool
	// Quarantined selects claims that the content defence hides too.
	Quarantined bool

	// The fields below are left out of the JSON that ties a cursor to its filter unless they are
	// set, so that nodes of every version read each other's cursors.

	// Timed also selects claims that were made after AsOf, as they stand now, if they hold for a
	// limited time.
	Timed bool `json:",omitempty"`
	// Current makes AsOf a mere bound on timestamps: claims are taken as they stand now.
	Current bool `json:",omitempty"`
	// Transitions selects lifecycle transitions too.
	Transitions bool `json:",omitempty"`
	// Void selects claims that a revocation has voided too.
	Void bool `json:",omitempty"`
	// Unimported makes a page of claims leave out those that only import keys have signed. Match ignores it.
	Unimported bool `json:",omitempty"`
	// OwnSource makes Source leave out the texts that only have it as their name.
	OwnSource bool `json:"-"`
}

// Match reports whether f selects c.
func (f Filter) Match(c *Claim) bool {
	switch {
	case f.SubjectPrefix && !strings.HasPrefix(c.Subject, f.Subject),
		!f.SubjectPrefix && f.Subject != "" && c.Subject != f.Subject,
		f.Predicate != "" && c.Predicate != f.Predicate,
		f.Lifecycles == nil && !c.Stage.Visible(),
		f.Lifecycles != nil && !slices.Contains(f.Lifecycles, c.Stage),
		f.Epoch != nil && (c.Epoch == nil || *c.Epoch != *f.Epoch),
		f.SourceClass != nil && c.SourceClass != *f.SourceClass,
		f.Agent != nil && !c.HasVoice(*f.Agent),
		f.Source != nil && c.SourceHash != *f.Source && (f.OwnSource || !c.RestsOn(*f.Source)),
		f.AsOf != nil && c.Timestamp > *f.AsOf && (!f.Timed || !c.Qualifiers().Timed()),
		c.Superseded && !f.Superseded,
		c.Void && !f.Void,
		c.SourceRetracted && !f.Retracted,
		c.Review.Hides() && !f.Quarantined,
		c.Transition() && !f.Transitions,
		c.Confidence < f.MinConfidence:
		return false
	}
	return true
}
