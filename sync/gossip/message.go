package gossip

import (
	"cmp"
	"fmt"
	"net/netip"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/hashicorp/memberlist"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Meta is what a node says of itself. Field numbers are part of the protocol.
type Meta struct {
	NodeID        string `cbor:"1,keyasint"`
	ClusterID     string `cbor:"2,keyasint,omitempty"` // "" before the node belongs to a cluster
	ClusterAddr   string `cbor:"3,keyasint"`           // node-to-node address
	HTTPAddr      string `cbor:"4,keyasint,omitempty"`
	Version       string `cbor:"5,keyasint,omitempty"`
	CommandFormat uint16 `cbor:"6,keyasint"`            // highest cluster version that the node understands
	NonVoter      bool   `cbor:"7,keyasint,omitempty"`  // the node is not to become a voter
	Disk          uint8  `cbor:"8,keyasint,omitempty"`  // the state of the node's disk, one of Disk…
	MemberID      string `cbor:"9,keyasint,omitempty"`  // its id among the members of the cluster, "" if that is its name
	Recovering    bool   `cbor:"10,keyasint,omitempty"` // it answers no reads until it has caught up
	Search        uint8  `cbor:"11,keyasint,omitempty"` // the state of its search index, one of Search…
}

// Of is the node's id among the members of its cluster.
func (m Meta) Of() string { return cmp.Or(m.MemberID, m.NodeID) }

// The states of a node's disk. Their numbers never change their meaning; an
// older node knows only the first.
const (
	DiskOK          uint8 = iota
	DiskLow               // less is free than the node wants for writes
	DiskUnavailable       // the disk hangs or fails
)

// The states of a node's search index. An older node reports none of them.
const (
	SearchOff uint8 = iota + 1
	SearchBuilding
	SearchReady
)

func (m Meta) encode() ([]byte, error) {
	raw, err := cbor.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("encode gossip metadata: %w", err)
	}
	if len(raw) > memberlist.MetaMaxSize {
		return nil, fmt.Errorf("gossip metadata has %d bytes, %d are possible: use shorter names and addresses", len(raw), memberlist.MetaMaxSize)
	}
	return raw, nil
}

func decodeMeta(raw []byte) (m Meta, err error) {
	if err := cbor.Unmarshal(raw, &m); err != nil {
		return m, fmt.Errorf("gossip metadata that cannot be read: %w", err)
	}
	return m, nil
}

// Report is how far a node has come.
type Report struct {
	NodeID       string         `cbor:"1,keyasint"`
	Index        uint64         `cbor:"2,keyasint"` // applied log index
	Term         uint64         `cbor:"3,keyasint"`
	Digest       assertion.Hash `cbor:"4,keyasint"` // of the state at Index
	CommitIndex  uint64         `cbor:"5,keyasint"` // highest commit index that the node knows
	SentAtMillis int64          `cbor:"6,keyasint"` // the sender's clock, unix milliseconds
	// MemberID is as in Meta. Starts counts the processes of the member, Process is a
	// random number of this one. TipTerm and TipIndex are of the last entry of its log.
	MemberID string `cbor:"7,keyasint,omitempty"`
	Starts   uint64 `cbor:"8,keyasint,omitempty"`
	Process  uint64 `cbor:"9,keyasint,omitempty"`
	TipTerm  uint64 `cbor:"10,keyasint,omitempty"`
	TipIndex uint64 `cbor:"11,keyasint,omitempty"`
	// Standing is what the node says of its own health.
	Standing cluster.SelfReport `cbor:"12,keyasint,omitzero"`
	// Timing is nil in the reports of 0.10.
	Timing *Timing `cbor:"13,keyasint,omitempty"`
}

// Timing is what a report says for the metrics of lag and convergence (see package convergence). It has durations
// and no times, so the nodes' clocks need not agree.
type Timing struct {
	// Delay is how far the sender is behind.
	Delay time.Duration `cbor:"1,keyasint,omitempty"`
	// Asked are the log indexes of the commits that the sender times as the leader, and Applied are the
	// answers of another node.
	Asked   []uint64  `cbor:"2,keyasint,omitempty"`
	Applied []Applied `cbor:"3,keyasint,omitempty"`
	// Converged are the times to converge that the leader has found since its last report.
	Converged []time.Duration `cbor:"4,keyasint,omitempty"`
}

// Applied says how long before its report a node applied a log index.
type Applied struct {
	Index uint64        `cbor:"1,keyasint"`
	Ago   time.Duration `cbor:"2,keyasint,omitempty"`
	// Forgotten says that the node no longer knows when.
	Forgotten bool `cbor:"3,keyasint,omitempty"`
}

// Of is the node's id among the members of its cluster.
func (r Report) Of() string { return cmp.Or(r.MemberID, r.NodeID) }

// The first byte of a user message says what follows.
const (
	reportMessage  = 1 // an envelope with a Report
	goodbyeMessage = 2 // the name of the sender, who is about to leave
	sharedMessage  = 3 // the sender's cluster and parts of what is shared
)

func (e envelope) encode() ([]byte, error) {
	raw, err := cbor.Marshal(e)
	if err != nil {
		return nil, fmt.Errorf("encode a report: %w", err)
	}
	return append([]byte{reportMessage}, raw...), nil
}

func decodeReport(message []byte) (r envelope, err error) {
	if len(message) == 0 || message[0] != reportMessage {
		return r, fmt.Errorf("a gossip message of an unknown kind")
	}
	var raw struct {
		envelope
		Digest []byte `cbor:"4,keyasint"` // an array would take a digest of any length
	}
	if err := cbor.Unmarshal(message[1:], &raw); err != nil {
		return r, fmt.Errorf("a report that cannot be read: %w", err)
	}
	if raw.NodeID == "" {
		return r, fmt.Errorf("a report without a node")
	}
	if len(raw.Digest) != len(r.Digest) {
		return r, fmt.Errorf("a report of %q with a digest of %d bytes: %d are wanted", raw.NodeID, len(raw.Digest), len(r.Digest))
	}
	r = raw.envelope
	copy(r.Digest[:], raw.Digest)
	return r, nil
}

// State is how a member does.
type State string

// The states. A node that said goodbye is Left, one that stopped answering is
// Dead.
const (
	Alive State = "alive"
	Dead  State = "dead"
	Left  State = "left"
)

// Member is a node as the gossip sees it.
type Member struct {
	Meta
	GossipAddr string
	State      State
	Since      time.Time // when this node saw the state begin

	endpoint int // the number of the endpoint that reported the state
}

// node is the member as memberlist is told to send to it. memberlist's own
// nodes change under a lock that others cannot take.
func (m Member) node() *memberlist.Node {
	at, _ := netip.ParseAddrPort(m.GossipAddr) // it was made from an IP and a port
	return &memberlist.Node{Name: m.NodeID, Addr: at.Addr().AsSlice(), Port: at.Port()}
}
