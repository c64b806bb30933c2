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
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/node/disk"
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

	lastSuccess lastSuccess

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
	reply, joined := make(chan readReply, 1), time.Now()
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
		return 0, fmt.Errorf("%w: no read index before the request's time ran out (%w)", r.lastSuccess.causeOfWait(joined), context.Cause(ctx))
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
		readers := r.waiting
		parent := r.parent
		r.waiting = nil
		r.parent = trace.SpanContext{}
		r.mu.Unlock()

		started := time.Now()
		index, err := r.round(parent)
		r.lastSuccess.note(err)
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

// readIndexSource gets a read index: from this node if it leads, and otherwise from the leader.
//
// A read index is taken in this order: the leader's own entry of this term has been applied; the commit index
// is read; a majority is seen in this term after the read began (leadershipCheck); the term is still the same
// here; the local state has reached the index. Any other order can serve a stale read. A follower counts as
// seen if it reads its own term after the read began and sends it with its request.
// A leader without any other member need not reach its commit index (soleMemberReadIndex).
type readIndexSource struct {
	*nodeInfo
	disk        *disk.Watch
	client      *transport.Client
	raftNet     *transport.RaftTransport
	leaderWatch *broadcast

	consensus *consensusState
	peers     *peerDirectory
	removal   interface{ err() error }
	identity  interface{ ClusterID() string }
	gate      interface{ mayConfirmLeader() error }
	raftLog   interface{ lastMemberChange() uint64 }

	// Its own state.
	confirmer *leadershipCheck
}

// fetchReadIndex is one round: from this node if it leads, else from the
// leader. While nothing is known of a leader it waits for news, up to the read
// time-out.
func (ri *readIndexSource) fetchReadIndex(parent trace.SpanContext) (index uint64, err error) {
	ctx, cancel := context.WithTimeout(ri.ctx, ri.cfg.ReadTimeout)
	defer cancel()
	ctx, unguard := ri.disk.Guard(ctx)
	defer unguard()
	if parent.IsSampled() {
		var span trace.Span
		ctx, span = ri.tracer.Start(trace.ContextWithSpanContext(ctx, parent), "read index round")
		defer func() { endSpan(span, err) }()
	}
	for {
		changed := ri.leaderWatch.changed()
		if err := errors.Join(ri.removal.err(), ri.disk.Err()); err != nil {
			return 0, err
		}
		index, err := ri.tryReadIndex(ctx, nil)
		if err == nil {
			return index, nil
		}
		if !awaitLeaderChange(ctx, changed) {
			return 0, noLeader(err)
		}
	}
}

// noLeader makes a cause an ErrNoLeader, unless it is one, or the leader has answered that it has too much to do.
func noLeader(cause error) error {
	if errors.Is(cause, cluster.ErrNoLeader) || errors.Is(cause, cluster.ErrOverloaded) {
		return cause
	}
	return fmt.Errorf("%w: %w", cluster.ErrNoLeader, cause)
}

// renewer asks for a read index to measure its lag, and exchanges reports with the leader as it does so.
type renewer interface {
	selfReport() cluster.SelfReport
	noteView(leader string, answer transport.ReadIndexResponse)
}

// tryReadIndex asks once. renewal is nil if the read index is for clients.
func (ri *readIndexSource) tryReadIndex(ctx context.Context, renewal renewer) (uint64, error) {
	if ri.consensus.State() == raft.Leader {
		return ri.leaderReadIndex(ctx)
	}
	address, id, found := ri.consensus.leadsAt()
	if !found {
		return 0, cluster.ErrNoLeader
	}
	ctx, done := ri.consensus.whileLeads(ctx, id)
	defer done()
	request := transport.ReadIndexRequest{ClusterID: ri.identity.ClusterID(), NodeID: ri.member, Term: ri.confirmingTerm(), Renewal: renewal != nil}
	if renewal != nil {
		request.Standing = renewal.selfReport()
	}
	if parent, ok := tracing.Sampled(ctx); ok {
		request.TraceParent = tracing.Parent(parent)
	}
	response, err := ri.client.ReadIndex(ctx, address, request)
	if err != nil {
		return 0, fmt.Errorf("ask the leader %s: %w", identity.NameOf(id), err)
	}
	ri.noteCommit(response.CommitTerm, response.Index)
	if renewal != nil {
		renewal.noteView(string(id), response)
	}
	return response.Index, nil
}

// noteCommit lets a follower apply a read index at once, instead of after the leader's next
// append. The leader of a term has all that was committed in or before it, so an entry of that
// term at the index is the committed one.
func (ri *readIndexSource) noteCommit(term, index uint64) {
	if term != ri.consensus.CurrentTerm() || index <= ri.consensus.CommitIndex() || index > ri.consensus.LastIndex() {
		return
	}
	address, id := ri.consensus.LeaderWithID()
	if id != "" && string(id) != ri.member { // raft ignores the note if the term has changed since
		ri.raftNet.NoteCommit(raft.Server{ID: id, Address: address}, term, index)
	}
}

// confirmingTerm is the term that this node sends with its request for a read index, by which it confirms the
// leader. It sends none while it may have forgotten a higher one.
func (ri *readIndexSource) confirmingTerm() uint64 {
	if ri.gate.mayConfirmLeader() != nil {
		return 0
	}
	return ri.consensus.CurrentTerm()
}

// leaderReadIndex follows the order that makes a read index safe: an entry of
// this term has been applied here (so the commit index is of this term), then
// the commit index, then a majority confirms the leadership, still in the same
// term.
func (ri *readIndexSource) leaderReadIndex(ctx context.Context) (uint64, error) {
	term, err := ri.consensus.waitTermApplied(ctx)
	if err != nil {
		return 0, err
	}
	index := ri.consensus.CommitIndex()
	if err := ri.confirmer.confirm(ctx, term, raft.ServerID(ri.member), ri.consensus.servers()); err != nil {
		return 0, fmt.Errorf("confirm the leadership: %w", err)
	}
	if now := ri.consensus.CurrentTerm(); now != term {
		return 0, fmt.Errorf("%w: the term changed from %d to %d", raft.ErrLeadershipLost, term, now)
	}
	return index, nil
}

// readIndexConfirmedBy is the read index for a voter whose request confirms the
// leadership (see leadershipCheck): it was in this leader's term after its reads
// began, and the two are a majority. It reports false if that is not so, and a
// round is needed.
func (ri *readIndexSource) readIndexConfirmedBy(witness raft.ServerID, term uint64) (uint64, bool) {
	if ri.consensus.State() != raft.Leader || ri.consensus.termApplied() != term || ri.disk.Err() != nil {
		return 0, false
	}
	index := ri.consensus.CommitIndex()
	others, missing := votersToAsk(ri.consensus.servers(), raft.ServerID(ri.member))
	if missing > 1 || !slices.ContainsFunc(others, func(s raft.Server) bool { return s.ID == witness }) {
		return 0, false
	}
	return index, ri.consensus.CurrentTerm() == term
}

// soleVoterReadIndex is the read index of a leader that is the only voter, in the order of
// leaderReadIndex. It has nobody to ask, so the read need not wait for a round's goroutine to get
// a processor, and then again for its own. It reports false if a round is needed.
func (ri *readIndexSource) soleVoterReadIndex() (uint64, bool) {
	term := ri.consensus.CurrentTerm()
	if ri.consensus.State() != raft.Leader || ri.consensus.termApplied() != term {
		return 0, false
	}
	index := ri.consensus.CommitIndex()
	_, missing := votersToAsk(ri.consensus.servers(), raft.ServerID(ri.member))
	return index, missing == 0 && ri.consensus.CurrentTerm() == term
}

// soleMemberReadIndex is what a cluster's only member must have applied to answer a read. It reports false
// if there is another member, even a replica, which may have applied and served more.
//
// Nobody has seen what a sole member has not applied, so a read need not wait for the commit index. The
// exceptions are the entries of earlier terms, and those from when there was another member. The first
// entry of this term follows the former, and the last change of members the latter. Raft stores and
// announces a change before it sends anything to a newcomer.
func (ri *readIndexSource) soleMemberReadIndex() (index uint64, sole bool) {
	if ri.consensus.State() != raft.Leader || ri.consensus.termApplied() != ri.consensus.CurrentTerm() {
		return 0, false
	}
	servers := ri.consensus.servers()
	if len(servers) != 1 || servers[0].ID != raft.ServerID(ri.member) {
		return 0, false
	}
	return ri.raftLog.lastMemberChange(), true
}
