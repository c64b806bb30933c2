package transport

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// raftTimeout bounds a dial, and a small message of raft's with its answer. Large messages have
// no such limit, and end when they stall.
const raftTimeout = 5 * time.Second

// raftPool is how many idle connections raft keeps to each peer.
const raftPool = 3

// RaftRules say what raft may send and hear, and where the members are. The zero
// value lets everything pass.
type RaftRules struct {
	// Address is where a member is reached now, given the address that raft's
	// configuration has.
	Address func(member raft.ServerID, configured raft.ServerAddress) raft.ServerAddress
	// Moved reports whether the leader's configuration now has another address for a member.
	Moved func(member raft.ServerID, from raft.ServerAddress) bool
	// Hear looks at a request of another member before raft does, and reports whether
	// it has answered it in raft's place (see RefuseRaft). It must not block.
	Hear func(call raft.RPC) (answered bool)
	// Say judges a request for a vote before it is sent to a member.
	Say func(to raft.ServerID, request any) error
	// Term is this node's current term. Without it, every heartbeat waits for raft's main loop.
	Term func() uint64
	// CommitIndex is the leader's commit index, or a lower one.
	CommitIndex func() uint64
	// Replicates reports whether this node leads in a term, and the member belongs to its cluster.
	Replicates func(member raft.ServerID, term uint64) bool
	// Entry returns an entry of this node's log, or nil if there is none at that index.
	Entry func(index uint64) *raft.Log
	// Appended is told of the outcome of every append except heartbeats. It must not block.
	Appended func(member raft.ServerID, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse, err error)
	// ElectionTimeout is how long this node waits for votes at present.
	ElectionTimeout func() time.Duration
	// BatchWindow is for how long a leader may gather small entries for a follower.
	BatchWindow time.Duration
}

// RaftTransport is raft's transport over the node-to-node port. Embedding
// keeps the optional interfaces. Each connection names the member that it means.
type RaftTransport struct {
	// The embedded transport receives everything, and sends heartbeats, votes and small appends.
	*raft.NetworkTransport

	// bulk sends large appends, pipelines and snapshots, on connections of their own.
	bulk *raft.NetworkTransport

	rules    RaftRules
	requests chan raft.RPC
	done     chan struct{}
	once     sync.Once
	workers  *workers

	heartbeats heartbeats
	appends    appender
	distances  distances
	contacts   contacts
}

var (
	_ raft.Transport   = (*RaftTransport)(nil)
	_ raft.WithPreVote = (*RaftTransport)(nil)
	_ raft.WithClose   = (*RaftTransport)(nil)
)

// RaftTransport makes raft's transport; call it once. Close it once raft has been
// told to shut down, and before the Transport.
func (t *Transport) RaftTransport(logger hclog.Logger, rules RaftRules) *RaftTransport {
	if rules.CommitIndex == nil {
		rules.CommitIndex = func() uint64 { return 0 }
	}
	if rules.Replicates == nil {
		rules.Replicates = func(raft.ServerID, uint64) bool { return false }
	}
	if rules.Appended == nil {
		rules.Appended = func(raft.ServerID, *raft.AppendEntriesRequest, *raft.AppendEntriesResponse, error) {}
	}
	r := &RaftTransport{rules: rules, requests: make(chan raft.RPC), done: make(chan struct{})}
	r.NetworkTransport = raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: t.raft, MaxPool: raftPool, Timeout: raftTimeout, Logger: logger,
	})
	r.bulk = raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: bulkLayer{t.raft, r.contacts.heard}, MaxPool: raftPool, Logger: hclog.NewNullLogger(), // it logs only what it accepts
	})
	r.workers = newWorkers(&t.wg, r.done)
	r.distances.slow = map[raft.ServerID]int{}
	r.appends = appender{
		send: r.sendAppend, workers: r.workers, pace: &appendPace{commitIndex: rules.CommitIndex, window: rules.BatchWindow},
		next: map[raft.ServerID]*earlyAppend{},
	}
	r.heartbeats.kept = make(chan raft.RPC, 1)
	r.NetworkTransport.SetHeartbeatHandler(r.hearHeartbeat)
	t.wg.Go(r.relay)
	t.wg.Go(r.relayKeptHeartbeats)
	return r
}

// to is the address of a member with its name, for Dial.
func (r *RaftTransport) to(id raft.ServerID, configured raft.ServerAddress) raft.ServerAddress {
	if r.rules.Address != nil {
		configured = r.rules.Address(id, configured)
	}
	return memberAt(string(id), configured)
}

// AppendEntries implements raft.Transport.
func (r *RaftTransport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if isHeartbeat(args) {
		return r.sendHeartbeat(id, target, args, resp)
	}
	// After a refusal raft looks for the follower's last matching entry, one index at a time. The
	// entries would be sent in vain until it is found.
	if r.contacts.of(id).refusing && args.PrevLogEntry > 0 {
		args.Entries = nil
	}
	err := r.replicate(id, target, args, resp)
	if err == nil {
		r.contacts.change(id, func(known *contact) { known.refusing = !resp.Success })
	}
	r.rules.Appended(id, args, resp, err)
	if err != nil {
		r.AwaitReturn(id, args.Term)
	}
	return err
}

// isHeartbeat recognises a heartbeat as raft's own transport does.
func isHeartbeat(args *raft.AppendEntriesRequest) bool {
	return args.PrevLogEntry == 0 && args.LeaderCommitIndex == 0 && len(args.Entries) == 0
}

func (r *RaftTransport) replicate(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if len(args.Entries) == 0 {
		return r.sendEmpty(id, target, args, resp)
	}
	resize(id, args, &r.rules)
	err := r.appends.appendEntries(id, target, args, resp)
	// After a success raft 1.8.0 reads its record of the member without the lock under which
	// it changes the address. After a failure it takes the lock, and repeats the append.
	if err == nil && r.rules.Moved != nil && r.rules.Moved(id, target) {
		return fmt.Errorf("%s has moved from %s meanwhile; the entries are sent again", id, target)
	}
	return err
}

// sendEmpty sends an append without entries, whose round trip shows how distant the member is.
func (r *RaftTransport) sendEmpty(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	began := time.Now()
	err := r.sendAppend(id, target, args, resp)
	if err == nil {
		r.distances.note(id, time.Since(began))
	}
	return err
}

// SendAhead begins to replicate an entry that this node, as its leader, is about to store.
// It does not wait. The entry must not change afterwards.
func (r *RaftTransport) SendAhead(entry *raft.Log) { r.appends.sendAhead(entry) }

// Hurry tells a leader's transport that a follower has clients. For a while, followers then
// get every entry and commit index at once, instead of in batches.
func (r *RaftTransport) Hurry() { r.appends.pace.hurry(time.Now()) }

// sendAppend sends a large append like a small one if no connection can be opened for it, but heartbeats still
// pass on those that are open.
func (r *RaftTransport) sendAppend(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if sizeOf(args.Entries...) > smallMessage {
		err := r.bulk.AppendEntries(id, r.to(id, target), args, resp)
		if !errors.Is(err, ErrUnreachable) || r.contacts.of(id).absent {
			return err
		}
	}
	return r.NetworkTransport.AppendEntries(id, r.to(id, target), args, resp)
}

// InstallSnapshot implements raft.Transport.
func (r *RaftTransport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	return r.bulk.InstallSnapshot(id, r.to(id, target), args, resp, data)
}

// TimeoutNow implements raft.Transport.
func (r *RaftTransport) TimeoutNow(id raft.ServerID, target raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return r.NetworkTransport.TimeoutNow(id, r.to(id, target), args, resp)
}

// CloseStreams closes the idle connections.
func (r *RaftTransport) CloseStreams() {
	r.NetworkTransport.CloseStreams()
	r.bulk.CloseStreams()
}

// Close implements raft.WithClose: unlike the embedded one it also closes the
// pooled connections and those in use.
func (r *RaftTransport) Close() error {
	err := errors.Join(r.NetworkTransport.Close(), r.bulk.Close())
	r.CloseStreams()
	r.once.Do(func() { close(r.done) })
	return err
}
