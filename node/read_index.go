package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/tracing"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// readRound is one proof of freshness: everything committed before Started is
// at or below Index.
type readRound struct {
	started time.Time
	index   uint64
}

// readIndexer coalesces read-index rounds: however many reads wait, one round
// is under way, and a read is answered only by a round that began after it.
type readIndexer struct {
	// round fetches the read index from the leader, wherever that is.
	// parent is the recorded trace of one of the reads that it serves, if any has
	// one.
	round func(parent trace.SpanContext) (uint64, error)

	mu      sync.Mutex
	running bool
	waiting []chan readReply  // served by the round after the running one
	parent  trace.SpanContext // the first recorded trace of those that wait
	last    readRound         // the newest successful round
	stop    sync.WaitGroup
}

type readReply struct {
	index uint64
	err   error
}

// wait joins the next round and returns its index.
func (r *readIndexer) wait(ctx context.Context) (uint64, error) {
	reply := make(chan readReply, 1)
	parent, sampled := tracing.Sampled(ctx)
	r.mu.Lock()
	if sampled && !r.parent.IsValid() {
		r.parent = parent
	}
	r.waiting = append(r.waiting, reply)
	if !r.running {
		r.running = true
		r.stop.Go(r.run)
	}
	r.mu.Unlock()
	select {
	case got := <-reply:
		return got.index, got.err
	case <-ctx.Done():
		return 0, fmt.Errorf("%w: no read index before the request's time ran out (%w)", cluster.ErrNoLeader, context.Cause(ctx))
	}
}

// run serves rounds until nobody waits.
func (r *readIndexer) run() {
	for {
		r.mu.Lock()
		if len(r.waiting) == 0 {
			r.running = false
			r.mu.Unlock()
			return
		}
		readers, parent := r.waiting, r.parent
		r.waiting, r.parent = nil, trace.SpanContext{}
		r.mu.Unlock()

		started := time.Now()
		index, err := r.round(parent)
		if err == nil {
			r.mu.Lock()
			r.last = readRound{started: started, index: index}
			r.mu.Unlock()
		}
		for _, reader := range readers {
			reader <- readReply{index: index, err: err}
		}
	}
}

// remembered returns the newest round if it began at most maxStale ago.
func (r *readIndexer) remembered(maxStale time.Duration) (uint64, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.last.started.IsZero() || time.Since(r.last.started) > maxStale {
		return 0, false
	}
	return r.last.index, true
}

// drain waits for the goroutine of a running round.
func (r *readIndexer) drain() { r.stop.Wait() }

// fetchReadIndex is one round: from this node if it leads, else from the
// leader. While nothing is known of a leader it waits for news, up to the read
// time-out.
func (n *Node) fetchReadIndex(parent trace.SpanContext) (index uint64, err error) {
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.ReadTimeout)
	defer cancel()
	ctx, unguard := n.disk.Guard(ctx)
	defer unguard()
	if parent.IsSampled() {
		var span trace.Span
		ctx, span = n.tracer.Start(trace.ContextWithSpanContext(ctx, parent), "read index round")
		defer func() { endSpan(span, err) }()
	}
	for {
		changed := n.leaderWatch.changed()
		if err := errors.Join(n.removal.err(), n.disk.Err()); err != nil {
			return 0, err
		}
		index, err := n.tryReadIndex(ctx, false)
		if err == nil {
			return index, nil
		}
		if !awaitLeaderChange(ctx, changed) {
			return 0, noLeader(err)
		}
	}
}

// noLeader makes a cause an ErrNoLeader, unless it is one.
func noLeader(cause error) error {
	if errors.Is(cause, cluster.ErrNoLeader) {
		return cause
	}
	return fmt.Errorf("%w: %w", cluster.ErrNoLeader, cause)
}

// tryReadIndex asks once. A renewal serves no client.
func (n *Node) tryReadIndex(ctx context.Context, renewal bool) (uint64, error) {
	if n.raft.State() == raft.Leader {
		return n.leaderReadIndex(ctx)
	}
	address, id, found := n.leadsAt()
	if !found {
		return 0, cluster.ErrNoLeader
	}
	ctx, done := n.whileLeads(ctx, id)
	defer done()
	request := transport.ReadIndexRequest{ClusterID: n.ClusterID(), NodeID: n.member, Term: n.confirmingTerm(), Renewal: renewal}
	if renewal {
		request.Standing = n.lag.selfReport()
	}
	if parent, ok := tracing.Sampled(ctx); ok {
		request.TraceParent = tracing.Parent(parent)
	}
	response, err := n.client.ReadIndex(ctx, address, request)
	if err != nil {
		return 0, fmt.Errorf("ask the leader %s: %w", identity.NameOf(id), err)
	}
	n.noteCommit(response.CommitTerm, response.Index)
	if renewal {
		n.lag.noteView(string(id), response)
	}
	return response.Index, nil
}

// noteCommit lets a follower apply a read index at once, instead of after the leader's next
// append. The leader of a term has all that was committed in or before it, so an entry of that
// term at the index is the committed one.
func (n *Node) noteCommit(term, index uint64) {
	if term != n.raft.CurrentTerm() || index <= n.raft.CommitIndex() || index > n.raft.LastIndex() {
		return
	}
	address, id := n.raft.LeaderWithID()
	if id != "" && string(id) != n.member { // raft ignores the note if the term has changed since
		n.raftNet.NoteCommit(raft.Server{ID: id, Address: address}, term, index)
	}
}

// confirmingTerm is the term that this node sends with its request for a read index, by which it confirms the
// leader. It sends none while it may have forgotten a higher one.
func (n *Node) confirmingTerm() uint64 {
	if n.checkTermKnown() != nil {
		return 0
	}
	return n.raft.CurrentTerm()
}

// leaderReadIndex follows the order that makes a read index safe: an entry of
// this term has been applied here (so the commit index is of this term), then
// the commit index, then a majority confirms the leadership, still in the same
// term.
func (n *Node) leaderReadIndex(ctx context.Context) (uint64, error) {
	term, err := n.waitTermApplied(ctx)
	if err != nil {
		return 0, err
	}
	index := n.raft.CommitIndex()
	if err := n.confirmer.confirm(ctx, term, raft.ServerID(n.member), n.servers()); err != nil {
		return 0, fmt.Errorf("confirm the leadership: %w", err)
	}
	if now := n.raft.CurrentTerm(); now != term {
		return 0, fmt.Errorf("%w: the term changed from %d to %d", raft.ErrLeadershipLost, term, now)
	}
	return index, nil
}

// readIndexConfirmedBy is the read index for a voter whose request confirms the
// leadership (see leadershipCheck): it was in this leader's term after its reads
// began, and the two are a majority. It reports false if that is not so, and a
// round is needed.
func (n *Node) readIndexConfirmedBy(witness raft.ServerID, term uint64) (uint64, bool) {
	if n.raft.State() != raft.Leader || n.appliedTerm.Load() != term || n.disk.Err() != nil {
		return 0, false
	}
	index := n.raft.CommitIndex()
	others, missing := votersToAsk(n.servers(), raft.ServerID(n.member))
	if missing > 1 || !slices.ContainsFunc(others, func(s raft.Server) bool { return s.ID == witness }) {
		return 0, false
	}
	return index, n.raft.CurrentTerm() == term
}

// soleVoterReadIndex is the read index of a leader that is the only voter, in the order of
// leaderReadIndex. It has nobody to ask, so the read need not wait for a round's goroutine to get
// a processor, and then again for its own. It reports false if a round is needed.
func (n *Node) soleVoterReadIndex() (uint64, bool) {
	term := n.raft.CurrentTerm()
	if n.raft.State() != raft.Leader || n.appliedTerm.Load() != term {
		return 0, false
	}
	index := n.raft.CommitIndex()
	_, missing := votersToAsk(n.servers(), raft.ServerID(n.member))
	return index, missing == 0 && n.raft.CurrentTerm() == term
}

// soleMemberReadIndex is what a cluster's only member must have applied to answer a read. It reports false
// if there is another member, even a replica, which may have applied and served more.
//
// Nobody has seen what a sole member has not applied, so a read need not wait for the commit index. The
// exceptions are the entries of earlier terms, and those from when there was another member. The first
// entry of this term follows the former, and the last change of members the latter. Raft stores and
// announces a change before it sends anything to a newcomer.
func (n *Node) soleMemberReadIndex() (index uint64, sole bool) {
	if n.raft.State() != raft.Leader || n.appliedTerm.Load() != n.raft.CurrentTerm() {
		return 0, false
	}
	servers := n.servers()
	if len(servers) != 1 || servers[0].ID != raft.ServerID(n.member) {
		return 0, false
	}
	return n.membersChanged.Load(), true
}

// waitTermApplied waits until this node, as leader, has applied its own first
// entry of the current term, and returns that term.
func (n *Node) waitTermApplied(ctx context.Context) (uint64, error) {
	for {
		changed := n.leaderWatch.changed()
		if n.raft.State() != raft.Leader {
			return 0, raft.ErrNotLeader
		}
		if term := n.raft.CurrentTerm(); term == n.appliedTerm.Load() {
			return term, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return 0, fmt.Errorf("%w: the new leader's first entry is not applied yet (%w)", cluster.ErrNoLeader, context.Cause(ctx))
		}
	}
}
