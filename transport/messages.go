package transport

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Handler answers the other nodes. Its methods are called from many goroutines
// at once; each must return soon after its context ends. An error crosses the
// wire by the code of the Err… that it wraps, of this package or of cluster; any
// other one arrives as cluster.ErrOutcomeUnknown.
type Handler interface {
	// Hello says who this node is. It is answered to anyone who can connect, and
	// also serves to tell an HTTP client where the HTTP API is.
	Hello(ctx context.Context, req HelloRequest) (HelloResponse, error)
	// Forward writes entries that another node has verified; leader only.
	Forward(ctx context.Context, req ForwardRequest) (cluster.WriteResult, error)
	// ReadIndex returns a log index that a linearizable read must wait for;
	// leader only.
	ReadIndex(ctx context.Context, req ReadIndexRequest) (ReadIndexResponse, error)
	// Join adds a node to the cluster's configuration or corrects its entry;
	// leader only, idempotent.
	Join(ctx context.Context, req JoinRequest) (JoinResponse, error)
	// Member changes or tells of the membership: most actions leader only, those of
	// one node at that node; idempotent. It is refused by cluster.ErrNoMember,
	// ErrQuorumAtRisk or ErrMembership.
	Member(ctx context.Context, req MemberRequest) (MemberResponse, error)
	// Term returns the raft term that this node has entered by now.
	Term(ctx context.Context, req TermRequest) (TermResponse, error)
	// History tells whether a node has the cluster's history; leader only.
	History(ctx context.Context, req HistoryRequest) (HistoryResponse, error)
	// Examine reports how this node is doing, for the console's cluster page, or searches its audit log.
	Examine(ctx context.Context, req ExamineRequest) (ExamineResponse, error)
	// Grant promises this node to one proposer of a new cluster.
	Grant(ctx context.Context, req GrantRequest) (GrantResponse, error)
}

// HelloRequest introduces the asking node.
type HelloRequest struct {
	NodeID    string `cbor:"1,keyasint,omitempty"`
	ClusterID string `cbor:"2,keyasint,omitempty"` // empty: none yet
	// MemberID is the node's id among the members, empty if that is its name; Process
	// is a random number of its process, and ClusterAddr where that listens.
	MemberID    string `cbor:"3,keyasint,omitempty"`
	Process     uint64 `cbor:"4,keyasint,omitempty"`
	ClusterAddr string `cbor:"5,keyasint,omitempty"`
}

// Of is the asking node's id among the members.
func (r HelloRequest) Of() string { return cmp.Or(r.MemberID, r.NodeID) }

// Memory is how far a process of a member had come, as another member remembers it.
type Memory struct {
	// Starts counts the processes of the member, this one included; Process is its
	// random number.
	Starts  uint64 `cbor:"1,keyasint,omitempty" json:"starts"`
	Process uint64 `cbor:"2,keyasint,omitempty" json:"process"`
	// Term is the highest raft term that it was in; TipTerm and TipIndex are of the
	// last entry of its log.
	Term     uint64 `cbor:"3,keyasint,omitempty" json:"term"`
	TipTerm  uint64 `cbor:"4,keyasint,omitempty" json:"tip_term"`
	TipIndex uint64 `cbor:"5,keyasint,omitempty" json:"tip_index"`
}

// HelloResponse introduces the answering node. Addresses are host:port.
type HelloResponse struct {
	NodeID        string `cbor:"1,keyasint"`
	ClusterID     string `cbor:"2,keyasint,omitempty"` // empty: none yet
	ClusterAddr   string `cbor:"3,keyasint,omitempty"`
	GossipAddr    string `cbor:"4,keyasint,omitempty"`
	HTTPAddr      string `cbor:"5,keyasint,omitempty"`
	HasState      bool   `cbor:"6,keyasint,omitempty"` // its raft log or a snapshot holds something
	RaftState     string `cbor:"7,keyasint,omitempty"` // "Follower", "Candidate", "Leader", …
	LeaderID      string `cbor:"8,keyasint,omitempty"`
	LeaderAddr    string `cbor:"9,keyasint,omitempty"`
	CommandFormat uint16 `cbor:"10,keyasint,omitempty"` // highest cluster version that it understands
	Version       string `cbor:"11,keyasint,omitempty"`
	NonVoter      bool   `cbor:"12,keyasint,omitempty"` // it never becomes a voter
	// ConfigIndex is the log index of the newest committed configuration of the
	// cluster that the answering node knows, 0 if it knows none; Member is whether
	// the asking node is in it.
	ConfigIndex uint64 `cbor:"13,keyasint,omitempty"`
	Member      bool   `cbor:"14,keyasint,omitempty"`
	// LastLog is the last index of its raft log; LeaderSilence is for how many
	// milliseconds it has heard nothing of the leader that it follows, 0 for a
	// leader.
	LastLog       uint64 `cbor:"15,keyasint,omitempty"`
	LeaderSilence uint32 `cbor:"16,keyasint,omitempty"`
	// MemberID is the answering node's id among the members, empty if that is its
	// name.
	MemberID string `cbor:"17,keyasint,omitempty"`
	// The number 18 is reserved, because version 0.10 sends a boolean under it.

	// Remembers is how far the asking member had come, as the answering one knows it.
	Remembers *Memory `cbor:"19,keyasint,omitempty"`
	// Process is the random number of the answering process, Uptime for how many
	// milliseconds it has run.
	Process uint64 `cbor:"20,keyasint,omitempty"`
	Uptime  uint64 `cbor:"21,keyasint,omitempty"`
	// Twin is where another process with the asking node's member id has been heard
	// from lately, if one has.
	Twin string `cbor:"22,keyasint,omitempty"`
	// ReadReplica says that NonVoter is the node's setting, and not the result of a demotion.
	ReadReplica bool `cbor:"23,keyasint,omitempty"`
	// Clock is what its clock says, unix milliseconds.
	Clock int64 `cbor:"30,keyasint,omitempty"`
	// Room is how many bytes of a snapshot its disk has room for; nil if that is not known.
	Room *uint64 `cbor:"31,keyasint,omitempty"`
	// PurgeIndex is the log index of the newest erasure that it has applied.
	PurgeIndex uint64 `cbor:"40,keyasint,omitempty"`
	// Syncs is how fast its disk is.
	Syncs Syncs `cbor:"50,keyasint"`
	// Floor is the oldest cluster version that it serves. It is 0 up to version 0.4.
	Floor uint16 `cbor:"51,keyasint,omitempty"`
	// Links is what it knows of its connections to the other members.
	Links *cluster.LinkReport `cbor:"70,keyasint,omitempty"`
}

// Of is the answering node's id among the members.
func (r HelloResponse) Of() string { return cmp.Or(r.MemberID, r.NodeID) }

// Syncs tells how fast the disk of a node is.
type Syncs struct {
	// Typical is how long its recent syncs took, 0 if it does not know.
	Typical time.Duration `cbor:"1,keyasint,omitempty"`
	// SinceHandover is how long ago a leader handed over because of its slow disk, 0 if the
	// node knows of no recent case.
	SinceHandover time.Duration `cbor:"2,keyasint,omitempty"`
}

// ForwardRequest carries encoded entries (assertion.AppendEntry) and on whose
// behalf they are written.
type ForwardRequest struct {
	ClusterID string           `cbor:"1,keyasint,omitempty"`
	Callers   []cluster.Caller `cbor:"2,keyasint,omitempty"`
	Records   [][]byte         `cbor:"3,keyasint,omitempty"`
	// GatheredBy is the sending node, if its gate has held the records back until a beat.
	GatheredBy string `cbor:"4,keyasint,omitempty"`
}

// ReadIndexRequest asks for a read index of a cluster.
type ReadIndexRequest struct {
	ClusterID   string `cbor:"1,keyasint,omitempty"`
	TraceParent string `cbor:"2,keyasint,omitempty"` // as that of a Caller
	// NodeID is the asking node, and Term the raft term that it was in after the
	// reads began for which it asks. A node that does not say so has 0.
	NodeID string `cbor:"3,keyasint,omitempty"`
	Term   uint64 `cbor:"4,keyasint,omitempty"`
	// Renewal says that the node only measures its lag, and that no client waits. Standing is
	// sent with it.
	Renewal  bool               `cbor:"5,keyasint,omitempty"`
	Standing cluster.SelfReport `cbor:"6,keyasint,omitzero"`
}

// ReadIndexResponse is a read index. The key 1 was reserved for a term; it stays
// unused.
type ReadIndexResponse struct {
	Index uint64 `cbor:"2,keyasint,omitempty"`
	// CommitTerm, if not 0, is a term in or before which Index was committed.
	CommitTerm uint64 `cbor:"3,keyasint,omitempty"`
	// Members is the leader's view of the cluster, in the answer to a renewal.
	Members []cluster.MemberHealth `cbor:"4,keyasint,omitempty"`
}

// TermRequest asks a node of a cluster, and no other at its address, for its term.
type TermRequest struct {
	ClusterID string `cbor:"1,keyasint,omitempty"`
	NodeID    string `cbor:"2,keyasint,omitempty"`
}

// TermResponse is the raft term that the node was in when it answered.
type TermResponse struct {
	Term uint64 `cbor:"1,keyasint,omitempty"`
}

// HistoryRequest is the question of a node that has another history than the cluster, as
// far as it knows.
type HistoryRequest struct {
	ClusterID string `cbor:"1,keyasint,omitempty"`
	MemberID  string `cbor:"2,keyasint,omitempty"` // the asking member
	// Index is that of a log entry, Term the one that the entry has at the asking node. If
	// it is 0, Digest is that of its state after the entry.
	Index  uint64 `cbor:"3,keyasint,omitempty"`
	Term   uint64 `cbor:"4,keyasint,omitempty"`
	Digest []byte `cbor:"5,keyasint,omitempty"`
}

// HistoryResponse says whether the leader has the same history.
type HistoryResponse struct {
	Same bool `cbor:"1,keyasint,omitempty"`
	// Wait says for what the asking node has to wait, "" if the cluster goes on without
	// its history.
	Wait string `cbor:"2,keyasint,omitempty"`
}

// ExamineRequest asks the node of a name, and no other at its address, for its report.
type ExamineRequest struct {
	ClusterID string `cbor:"1,keyasint,omitempty"`
	NodeID    string `cbor:"2,keyasint,omitempty"`
	// Audit, unless it is empty, asks for a search of the node's audit log instead. It is opaque to this package.
	Audit []byte `cbor:"3,keyasint,omitempty"`
}

// ExamineResponse carries the report, which is opaque to this package.
type ExamineResponse struct {
	Report []byte `cbor:"1,keyasint,omitempty"`
	// Audit is what a search has found.
	Audit []byte `cbor:"2,keyasint,omitempty"`
}

// JoinRequest asks the leader to make a node a member at an address. A newcomer
// becomes a non-voter, a member keeps its suffrage.
type JoinRequest struct {
	NodeID        string `cbor:"1,keyasint"`
	ClusterAddr   string `cbor:"2,keyasint"`
	ClusterID     string `cbor:"3,keyasint,omitempty"` // empty: the node has no state of any
	CommandFormat uint16 `cbor:"6,keyasint,omitempty"`
	// MemberID is its id among the members, empty if that is its name.
	MemberID string `cbor:"7,keyasint,omitempty"`
	// Empty says that its log holds nothing: it is not the member that has the same id.
	Empty bool `cbor:"8,keyasint,omitempty"`
}

// Of is the joining node's id among the members.
func (r JoinRequest) Of() string { return cmp.Or(r.MemberID, r.NodeID) }

// JoinResponse names the cluster and the log index that the new member has to
// reach.
type JoinResponse struct {
	ClusterID string `cbor:"1,keyasint,omitempty"`
	Index     uint64 `cbor:"2,keyasint,omitempty"`
}

// The actions of a MemberRequest. The first group is for the leader, the second
// for the node that is asked.
const (
	ActionJoin      = "join"
	ActionRemove    = "remove"
	ActionPromote   = "promote"
	ActionDemote    = "demote"
	ActionTransfer  = "transfer"
	ActionAutopilot = "autopilot" // changes nothing
	// ActionRaiseFormat raises the cluster version to the newest one that the
	// members understand.
	ActionRaiseFormat = "raise_format"

	ActionSnapshot = "snapshot"
	ActionHold     = "hold"    // stay a non-voter until promoted
	ActionRelease  = "release" // end a hold that does not end by itself, as those of version 0.2
	ActionPurge    = "purge"   // report on erased content; with Force, check the files again
)

// MemberRequest asks for an action on the membership.
type MemberRequest struct {
	ClusterID   string `cbor:"1,keyasint,omitempty"`
	Action      string `cbor:"2,keyasint"`
	NodeID      string `cbor:"3,keyasint,omitempty"` // the node that it is about
	ClusterAddr string `cbor:"4,keyasint,omitempty"` // of a node that joins
	Force       bool   `cbor:"5,keyasint,omitempty"` // skip the guards
	RequestID   string `cbor:"6,keyasint,omitempty"` // names the request in logs
	Index       uint64 `cbor:"7,keyasint,omitempty"` // of the log entry that a hold or release follows
	// By is who asks for a change. If it is zero, the leader acts by itself.
	By assertion.Actor `cbor:"8,keyasint,omitzero"`
}

// MemberResponse is what became of a MemberRequest.
type MemberResponse struct {
	NodeID  string `cbor:"1,keyasint,omitempty"`
	Index   uint64 `cbor:"2,keyasint,omitempty"`
	Changed bool   `cbor:"3,keyasint,omitempty"`
	// Refusal is the code of a refusal, Detail its reason; nothing was done then. Handler
	// and Client have an error in their place.
	Refusal   string       `cbor:"4,keyasint,omitempty"`
	Detail    string       `cbor:"5,keyasint,omitempty"`
	Autopilot *Autopilot   `cbor:"6,keyasint,omitempty"`
	Purge     *PurgeReport `cbor:"7,keyasint,omitempty"`
	// Recorded says that the log has the act of the change. Otherwise the node that asked records it.
	Recorded bool `cbor:"8,keyasint,omitempty"`
}

// PurgeReport says how far a node has removed erased content from its files.
type PurgeReport struct {
	// Index is the log index of the newest erasure that the node knows of.
	Index uint64 `cbor:"1,keyasint,omitempty"`
	// Remaining is what may still hold content; Blocked says that some of it keeps failing.
	Remaining []string `cbor:"2,keyasint,omitempty"`
	Blocked   bool     `cbor:"3,keyasint,omitempty"`
}

// refuse puts an error into the response if it is a refusal.
func (r MemberResponse) refuse(err error) (MemberResponse, error) {
	if err == nil {
		return r, nil
	}
	switch e := remoteError(err); e.Code {
	case CodeNoMember, CodeQuorumAtRisk, CodeMembership:
		return MemberResponse{Refusal: e.Code, Detail: e.Message}, nil
	default:
		return r, err
	}
}

// Autopilot is the leader's judgement of the members. Durations are
// nanoseconds.
type Autopilot struct {
	Healthy          bool              `cbor:"1,keyasint,omitempty"`
	FailureTolerance int               `cbor:"2,keyasint,omitempty"`
	Leader           string            `cbor:"3,keyasint,omitempty"`
	Servers          []AutopilotServer `cbor:"4,keyasint,omitempty"`
	Stabilization    int64             `cbor:"5,keyasint,omitempty"`
	DeadAfter        int64             `cbor:"6,keyasint,omitempty"`
	MinQuorum        int               `cbor:"7,keyasint,omitempty"`
}

// AutopilotServer is one member as the leader judges it.
type AutopilotServer struct {
	NodeID      string `cbor:"1,keyasint"`
	Suffrage    string `cbor:"2,keyasint,omitempty"`
	Status      string `cbor:"3,keyasint,omitempty"`
	Healthy     bool   `cbor:"4,keyasint,omitempty"`
	NonVoter    bool   `cbor:"5,keyasint,omitempty"`
	StableSince int64  `cbor:"6,keyasint,omitempty"` // unix seconds
	LastContact int64  `cbor:"7,keyasint,omitempty"`
	LastIndex   uint64 `cbor:"8,keyasint,omitempty"`
}

// GrantRequest asks a stateless node, by name, for its promise to a proposer.
type GrantRequest struct {
	Proposer string `cbor:"1,keyasint"`
	Member   string `cbor:"2,keyasint"`
	// ProposerID is the proposer's id among the members, if that is not its name; Others
	// are those of the members besides these two.
	ProposerID string   `cbor:"3,keyasint,omitempty"`
	Others     []string `cbor:"4,keyasint,omitempty"`
}

// Of is the proposer's id among the members.
func (r GrantRequest) Of() string { return cmp.Or(r.ProposerID, r.Proposer) }

// GrantResponse is an empty yes; a no is an error.
type GrantResponse struct{}

// forwardResults is the wire form of a cluster.WriteResult: hashes in one string,
// which is smaller and much faster to read than one CBOR item each.
type forwardResults struct {
	Index    uint64 `cbor:"1,keyasint,omitempty"`
	Outcomes []byte `cbor:"2,keyasint,omitempty"`
	Hashes   []byte `cbor:"3,keyasint,omitempty"`
}

func packResults(r cluster.WriteResult) forwardResults {
	w := forwardResults{
		Index: r.Index, Outcomes: make([]byte, len(r.Results)), Hashes: make([]byte, 0, len(r.Results)*len(assertion.Hash{})),
	}
	for i := range r.Results {
		w.Outcomes[i] = uint8(r.Results[i].Outcome)
		w.Hashes = append(w.Hashes, r.Results[i].Hash[:]...)
	}
	return w
}

func (w forwardResults) unpack() (cluster.WriteResult, error) {
	if len(w.Hashes) != len(w.Outcomes)*len(assertion.Hash{}) {
		return cluster.WriteResult{}, fmt.Errorf("%w: %d outcomes come with %d bytes of hashes", ErrProtocol, len(w.Outcomes), len(w.Hashes))
	}
	r := cluster.WriteResult{Index: w.Index, Results: make([]cluster.Result, len(w.Outcomes))}
	for i := range r.Results {
		r.Results[i].Outcome = cluster.Outcome(w.Outcomes[i])
		if !r.Results[i].Outcome.Known() {
			return cluster.WriteResult{}, fmt.Errorf("%w: the unknown %s, of a newer version", ErrProtocol, r.Results[i].Outcome)
		}
		copy(r.Results[i].Hash[:], w.Hashes[i*len(assertion.Hash{}):])
	}
	return r, nil
}
