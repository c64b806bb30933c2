package transport

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// transferMemory is for how long after its last receipt a member counts as receiving a transfer.
	transferMemory = 2 * time.Second
	// contactPoll is how often a wait for a member looks whether it has answered.
	contactPoll = 25 * time.Millisecond
)

// contacts is what a leader's transport knows of whether its followers are there.
type contacts struct {
	mu      sync.Mutex
	members map[raft.ServerID]contact
}

type contact struct {
	receiptAt time.Time // of a large message
	absent    bool      // its last heartbeat has failed
	refusing  bool      // it has refused the last append
	pending   *pendingHeartbeat
}

// pendingHeartbeat is one that was sent beside a transfer.
type pendingHeartbeat struct {
	term     uint64
	answered chan struct{}
	response raft.AppendEntriesResponse
	err      error
}

func (c *contacts) of(member raft.ServerID) contact {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.members[member]
}

func (c *contacts) change(member raft.ServerID, change func(*contact)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.members == nil {
		c.members = map[raft.ServerID]contact{}
	}
	known := c.members[member]
	change(&known)
	c.members[member] = known
}

func (c *contacts) heard(member raft.ServerID) {
	c.change(member, func(known *contact) { known.receiptAt = time.Now() })
}

// LastReceipt is when a member last showed that it is receiving a large message, or working on one.
func (r *RaftTransport) LastReceipt(member raft.ServerID) time.Time {
	return r.contacts.of(member).receiptAt
}

// sendHeartbeat sends a heartbeat. Beside a transfer, a receipt counts as its answer. The transfer
// can delay a heartbeat for longer than the lease, for example when its link has just become slower,
// and a leader that stepped down for that would have to begin again. Raft learns nothing from the
// answer but that the member is there, and reads do not rely on it.
func (r *RaftTransport) sendHeartbeat(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	began := time.Now()
	if began.Sub(r.LastReceipt(id)) > transferMemory {
		return r.exchangeHeartbeat(id, target, args, resp)
	}
	pending := r.startHeartbeat(id, target, *args)
	poll := time.NewTicker(contactPoll)
	defer poll.Stop()
	for !r.LastReceipt(id).After(began) {
		select {
		case <-pending.answered:
			*resp = pending.response
			return pending.err
		case <-poll.C:
		}
	}
	*resp = raft.AppendEntriesResponse{Term: args.Term, Success: true}
	return nil
}

// startHeartbeat sends a heartbeat in the background, unless one of that term is still under way.
func (r *RaftTransport) startHeartbeat(id raft.ServerID, target raft.ServerAddress, request raft.AppendEntriesRequest) *pendingHeartbeat {
	if pending := r.contacts.of(id).pending; pending != nil && pending.term == request.Term {
		select {
		case <-pending.answered:
		default:
			return pending
		}
	}
	pending := &pendingHeartbeat{term: request.Term, answered: make(chan struct{})}
	r.contacts.change(id, func(known *contact) { known.pending = pending })
	r.workers.run(func() {
		defer close(pending.answered)
		pending.err = r.exchangeHeartbeat(id, target, &request, &pending.response)
	})
	return pending
}

func (r *RaftTransport) exchangeHeartbeat(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	err := r.sendEmpty(id, target, args, resp)
	r.contacts.change(id, func(known *contact) { known.absent = err != nil })
	return err
}

// AwaitReturn waits while a member does not answer heartbeats and this node leads it in that term.
// Call it before reporting a failure to raft. Raft doubles its pause after each failure, up to ten
// seconds, so a member that was away would otherwise wait that long for its first entry.
func (r *RaftTransport) AwaitReturn(member raft.ServerID, term uint64) {
	poll := time.NewTicker(contactPoll)
	defer poll.Stop()
	for r.contacts.of(member).absent && r.rules.Replicates(member, term) {
		select {
		case <-poll.C:
		case <-r.done:
			return
		}
	}
}
