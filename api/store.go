package api

import (
	"context"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Store is the node behind the API. Its errors are those of the package cluster.
type Store interface {
	// Write makes entries durable and returns what became of each, in order. They
	// are normalised, valid and, where they are signed, verified.
	//
	// Errors: ErrNoLeader, ErrOverloaded, ErrStopping, ErrDisk, ErrDiskSpace (nothing
	// was stored); ErrOutcomeUnknown (any of them may have been).
	Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error)
	// Read returns a view of the state that satisfies c; the caller closes it.
	//
	// Errors: ErrNoLeader, ErrTooStale, ErrMinIndex, ErrBeyondLog, ErrFutureState,
	// ErrStopping, ErrRecovering, ErrDisk, ErrFailed.
	Read(ctx context.Context, c cluster.Consistency) (View, error)
	// Signers returns who has signed an entry, as far as this node has applied the
	// log; nobody if it is not there. Errors: ErrRecovering, ErrFailed.
	Signers(e assertion.Entry) ([]assertion.AgentID, error)
	// ClusterID names the cluster of the node, "" until it is in one. It does not
	// change after that.
	ClusterID() string
	// Health, Ready and Cluster tell of the node; they do not wait.
	Health(ctx context.Context) v1.Health
	Ready(ctx context.Context) v1.Readiness
	Cluster(ctx context.Context) v1.Cluster
	// ChangeMembers does an action on the membership (join, remove, promote,
	// demote, transfer, raise_format, snapshot) wherever it belongs; repeating it is safe.
	//
	// Errors: ErrNoMember, ErrQuorumAtRisk, ErrMembership, ErrNoLeader,
	// ErrStopping, ErrRemoved, ErrDisk (nothing was changed); ErrOutcomeUnknown.
	ChangeMembers(ctx context.Context, caller cluster.Caller, action string, c v1.ClusterChange) (v1.ClusterChanged, error)
	// Autopilot is the leader's judgement of the members. Errors: ErrNoLeader,
	// ErrStopping, ErrRemoved.
	Autopilot(ctx context.Context) (v1.Autopilot, error)
	// PurgeStatus says where erased content may still be. With again, the members check
	// their files once more. Errors: those of Read.
	PurgeStatus(ctx context.Context, again bool) (v1.PurgeStatus, error)
	// Backup prepares a backup of the node; the caller closes it.
	//
	// Errors: those of Read, ErrOverloaded while another one is sent, ErrLogGap,
	// ErrLogUnchanged.
	Backup(ctx context.Context, r BackupRequest) (Backup, error)
	// LogTime is the time that an entry written now is given, as far as this node
	// knows, unix seconds. It is ahead of the clocks after one that was wrong.
	LogTime() uint64
	// WaitApplied waits until the node has applied a log index.
	//
	// Errors: ErrMinIndex if ctx ends first, ErrFailed.
	WaitApplied(ctx context.Context, index uint64) error
	// SignOut ends a console session of an identity: on this node at once, and on the others
	// as soon as the log can take it. It needs no leader.
	SignOut(ctx context.Context, identity string, session assertion.SessionRef) error
	// SignedOut reports whether a session has ended so. Errors: ErrFailed.
	SignedOut(identity string, session assertion.SessionRef) (bool, error)
	// Sign signs a message with the node's key, and names the key.
	Sign(message []byte) (key assertion.AgentID, signature assertion.SignatureBytes)
}

// View is the state at one log index, as it was committed at the time that
// the read asked for. It does not change until it is closed.
type View interface {
	// Applied is the last log entry of the state, Digest that of its records.
	Applied() cluster.Applied
	Digest() assertion.Hash
	ClusterID() string
	// Format is the command format that the cluster writes.
	Format() uint16
	// Get returns the claim of a hash; ErrNotFound if there is none.
	Get(h assertion.Hash) (*assertion.Claim, error)
	// ClaimHashes and its likes return up to limit hashes that begin with a prefix, in order.
	ClaimHashes(p assertion.HashPrefix, limit int) ([]assertion.Hash, error)
	SourceHashes(p assertion.HashPrefix, limit int) ([]assertion.Hash, error)
	EpochHashes(p assertion.HashPrefix, limit int) ([]assertion.Hash, error)
	AgentHashes(p assertion.HashPrefix, limit int) ([]assertion.Hash, error)
	// Page returns a page of the claims that f selects, newest first, from where
	// cursor continues; next is empty at the end. ErrBadCursor if the cursor is
	// not one of this filter.
	Page(f assertion.Filter, cursor string, limit int) (claims []*assertion.Claim, next string, err error)
	// Support counts the visible claims on one question at a time without reading
	// them, false if it cannot.
	Support(subject, predicate string, at uint64, how assertion.Counting) (*assertion.Tally, bool, error)
	// Outline says how many values a question has, and how many claims on it hold for a
	// time only or deny a value; both 0 if no claim answers it.
	Outline(subject, predicate string) (values, qualified uint64, err error)
	// Narrower returns up to limit subjects below one, as "a:b" is below "a", with visible
	// claims on a predicate, and whether there are more.
	Narrower(subject, predicate string, limit int) (subjects []string, more bool, err error)
	// Predicate is the description of a predicate by any of its names, Settlement what was
	// decided on a question; nil if there is none.
	Predicate(name string) (*assertion.Recorded[*assertion.Predicate], error)
	Settlement(subject, predicate string) (*assertion.Recorded[*assertion.Settlement], error)
	// PredicateNames returns up to limit names that claims or descriptions have, Settlements
	// the settled questions, in their order, after one.
	PredicateNames(after string, limit int) ([]string, error)
	Settlements(after assertion.Question, limit int) ([]assertion.Recorded[*assertion.Settlement], error)
	// Opinions is how many values an agent gives on a question.
	Opinions(subject, predicate string, agent assertion.AgentID) (values uint64, err error)
	// WalkOthers visits the visible claims of an agent on the question of a that state another value.
	WalkOthers(a *assertion.Assertion, agent assertion.AgentID, scan int, visit func(*assertion.Claim) bool) error
	// Since counts the claims on a question that came after a place in the log, up to most.
	Since(subject, predicate string, after assertion.Position, most int) (int, error)
	// Claims returns up to most claims that f selects, newest first, and reads up
	// to scan for them. Scanned is how many it read, truncated whether a bound
	// has cut off the rest.
	Claims(f assertion.Filter, most, scan int) (claims []*assertion.Claim, scanned int, truncated bool, err error)
	// Walk visits the claims that f selects until visit returns false, reads up to scan for
	// them, and reports whether it reached the end.
	Walk(f assertion.Filter, scan int, visit func(*assertion.Claim) bool) (complete bool, err error)
	// SubjectSpellings and PredicateSpellings map names to their other spellings, if any.
	// StatedPredicates lists those of a subject. All three include the names of hidden claims.
	SubjectSpellings(names ...string) (map[string][]string, error)
	PredicateSpellings(names ...string) (map[string][]string, error)
	StatedPredicates(subject string, limit int) ([]string, error)
	// HasAliases reports whether any names were ever joined.
	HasAliases() (bool, error)
	History
	Close() error
}

// History is what a View knows beside the claims. A method that is asked for
// one thing returns ErrNotFound if it is not there.
type History interface {
	// Votes returns the newest vote of each agent on a claim that is not later
	// than until, unix seconds.
	Votes(claim assertion.Hash, until uint64) ([]assertion.Recorded[*assertion.Vote], error)
	// Transitions returns the claims whose parent a claim is, in log order.
	Transitions(claim assertion.Hash) ([]*assertion.Claim, error)
	// Derived returns up to limit claims that name a claim in derived_from.
	Derived(claim assertion.Hash, limit int) ([]*assertion.Claim, error)
	// Supersessions returns those that name a claim, in log order.
	Supersessions(claim assertion.Hash) ([]assertion.Recorded[*assertion.Supersession], error)
	Epoch(h assertion.Hash) (assertion.Recorded[*assertion.Epoch], error)
	// SupersededEpochs maps each epoch that is replaced or retracted to the one
	// that does.
	SupersededEpochs() (map[assertion.Hash]assertion.Hash, error)
	Source(h assertion.Hash) (assertion.SourceRecord, error)
	// Sources returns up to limit registered sources in their order after one.
	Sources(after *assertion.Hash, limit int) ([]assertion.Hash, error)
	// Aliases returns every name of the entity that a name belongs to, itself
	// first, and what joins them.
	Aliases(name string) ([]string, []assertion.Recorded[*assertion.Alias], error)
	// CommonName is the same one of an entity's names for all of them, "" without aliases.
	CommonName(name string) string
	AliasPage(after *assertion.Alias, limit int) ([]assertion.Recorded[*assertion.Alias], error)
	// Endorsements returns the newest of each pair of agents, of one endorsing
	// agent if it is not nil.
	Endorsements(by *assertion.AgentID) ([]assertion.Recorded[*assertion.Endorsement], error)
	Labels() ([]assertion.Recorded[*assertion.Label], error)
	Seeds() (*assertion.Seeds, bool, error)
	// Computed returns the newest result of a background computation.
	Computed(k assertion.Kind) (assertion.Recorded[*assertion.Computed], bool, error)
	// Reviews returns a page of the claims in a state of review, in log order, after
	// a position; Pending is how many wait for a decision; Decisions are those on
	// one claim, in log order.
	Reviews(state assertion.Review, after assertion.Position, limit int) (claims []*assertion.Claim, more bool, err error)
	Pending() uint64
	Decisions(claim assertion.Hash) ([]assertion.Recorded[*assertion.Decision], error)
	// Found returns visible claims on a question in which the content defence found
	// something, the newest for each value.
	Found(subject, predicate string) ([]*assertion.Claim, error)
	// ComputedAt is the place in the log of the newest one, whatever time the view
	// is of; it does not read it.
	ComputedAt(k assertion.Kind) (assertion.Position, bool, error)
	// Decided reports whether there is an entry of the same kind on the same thing,
	// for kinds of which the newest counts.
	Decided(e assertion.Entry) (bool, error)
	NodeKeys() ([]assertion.Recorded[*assertion.NodeKey], error)
	// APIKeys returns the newest state of every API key, by id, whatever time the
	// view is of.
	APIKeys() ([]*assertion.APIKey, error)
	// APIKeyStates returns every state that an API key has had, by id and then by revision.
	APIKeyStates() ([]*assertion.APIKey, error)
	// APIKey returns the newest state of one key, or cluster.ErrNotFound.
	APIKey(id string) (*assertion.APIKey, error)
	// Subjects returns up to limit subjects that begin with a prefix, and the
	// cursor of the next page; Predicates those of one subject.
	Subjects(begin, cursor string, limit int) (subjects []string, next string, err error)
	Predicates(subject string, limit int) ([]string, error)
	// Contested returns up to limit questions of several values, about the most
	// contested first, and the cursor of the next page.
	Contested(cursor string, limit int) (questions []assertion.Question, next string, err error)
	// Records is Feed with what that conceals: hidden claims and API keys.
	Records(after assertion.Position, limit int, kinds ...assertion.Kind) (events []assertion.Event, more bool, err error)
	// Erasures returns every part of every erasure, in log order.
	Erasures() ([]assertion.Recorded[*assertion.Erasure], error)
	// PurgeIndex rises with every erasure.
	PurgeIndex() (uint64, error)
	// PositionBefore is where the feed continues with what was committed at or after a time.
	PositionBefore(at uint64) (assertion.Position, error)
	// Feed returns a page of the events after a position of the log, of some kinds if
	// any are named, and whether more may follow.
	Feed(after assertion.Position, limit int, kinds ...assertion.Kind) (events []assertion.Event, more bool, err error)
}
