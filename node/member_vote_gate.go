package node

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/raftlog"
)

// Raft is safe as long as a voter remembers its votes and the entries that it has acknowledged. But a disk can
// lose them: somebody puts back an older copy of it, or damaged entries are cut off. The gate keeps such a member
// out of elections, and from following the leader of a term that it had left, until its log has caught up. The
// member learns what it lacks from its own disk (raftlog.KeyOwes), and from the other members, who remember how
// far each had come.
//
// A member that forgot its term could vote twice in one, or lead in it again and write
// other entries under the same index and term, which raft takes for the same entries. So
// it enters a term above the one that the others remember (RaftTransport.EnterTerm)
// before it hears anybody.
//
// The gate also keeps a node that no cluster has taken, and that has promised itself to no
// founding, from hearing raft at all.

// logPosition is the term and the index of the last entry of a log. Of two logs, the one with the higher position
// is more up to date.
type logPosition struct {
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
}

func (t logPosition) less(than logPosition) bool {
	return t.Term < than.Term || t.Term == than.Term && t.Index < than.Index
}

func (t logPosition) String() string {
	return fmt.Sprintf("log index %d of term %d", t.Index, t.Term)
}

// logDeficit records that a member has lost log entries which it had acknowledged. Until its log has reached Position
// again, it must not vote, or it could help to elect a leader that lacks committed entries.
type logDeficit struct {
	Position logPosition `json:"tip"`
	// Leader says that more than Position may have been promised: the member must have what
	// a leader knows to be committed.
	Leader bool   `json:"leader,omitempty"`
	Why    string `json:"why"`
}

// err describes the deficit as an error.
func (d *logDeficit) err() error {
	more := ""
	if d.Leader {
		more = " and what came after it"
	}
	return fmt.Errorf("%w: it owes %v%s: %s", errLogDeficit, d.Position, more, d.Why)
}

var (
	errOutsider   = errors.New("this node is no member of a cluster yet")
	errUnsurveyed = errors.New("this member has just started and asks the others how far it had come")
	errLogDeficit = errors.New("this member has less than it promised, and takes no part in elections")
)

// raftGate decides which messages raft may receive and send.
//
// Raft receives no message until this node is a member or has promised to found a cluster, and until it has
// asked the others once what they remember of it. A member that has less than they remember neither votes nor
// leads until it has caught up.
type raftGate struct {
	*nodeInfo
	logs  *raftlog.Store
	fsm   *fsm.FSM
	floor *floor.Gate

	consensus  *consensusState
	peers      *peerDirectory
	divergence interface{ err() error }

	// Its own state.
	mu         sync.Mutex
	open       bool // raft runs, and this node is a member or has promised itself to a founding
	firstStart bool // the member was created by this process, so it cannot have lost acknowledged entries
	// askedPeers says that the members who could be reached were asked once how far this one had come.
	askedPeers bool
	met        map[string]bool // members that have said what they remember
	deficit    *logDeficit
	// unknownCaller has an element when a member calls that was not met.
	unknownCaller chan struct{}
	// deferredUntil is the time before which this node asks for no votes. It still gives its own.
	deferredUntil time.Time
}

// letRaftHear lets raft hear the others.
func (g *raftGate) letRaftHear() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.open = true
}

func (g *raftGate) markAskedPeers() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.askedPeers = true
}

// meet notes that a member has said what it remembers of this one.
func (g *raftGate) meet(member string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.met == nil {
		g.met = map[string]bool{}
	}
	g.met[member] = true
}

// hasAskedPeers tells whether the others were asked what they remember.
func (g *raftGate) hasAskedPeers() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.askedPeers
}

// recordLogDeficit stores on disk that this member has lost entries which it had acknowledged. It may be called
// before raft has started.
func (g *raftGate) recordLogDeficit(d logDeficit) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if old := g.deficit; old != nil {
		if !old.Position.less(d.Position) && (old.Leader || !d.Leader) {
			return nil
		}
		if d.Position.less(old.Position) {
			d.Position = old.Position
		}
		d.Leader = d.Leader || old.Leader
	}
	raw, err := json.Marshal(d)
	if err != nil {
		return fmt.Errorf("encode what this member owes: %w", err)
	}
	if err := g.logs.Set([]byte(raftlog.KeyOwes), raw); err != nil {
		return fmt.Errorf("keep what this member owes: %w", err)
	}
	g.deficit = &d
	g.log.Error(cluster.ErrRecovering.Error(), "reason", d.err())
	return nil
}

// loadLogDeficit reads the deficit that an earlier process of this member has recorded.
func (g *raftGate) loadLogDeficit() error {
	raw, err := g.logs.Get([]byte(raftlog.KeyOwes))
	if err != nil {
		return fmt.Errorf("read what this member owes: %w", err)
	}
	if len(raw) == 0 {
		return nil
	}
	d := new(logDeficit)
	if err := json.Unmarshal(raw, d); err != nil {
		return fmt.Errorf("read what this member owes: %w", err)
	}
	g.deficit = d
	return nil
}

// logDeficit returns what this member's log lacks, or nil. The deficit is cleared once the log has caught up.
func (g *raftGate) logDeficit() *logDeficit {
	g.mu.Lock()
	deficit := g.deficit
	g.mu.Unlock()
	if deficit == nil {
		return nil
	}
	if g.consensus.lastLogPosition().less(deficit.Position) || deficit.Leader && !g.hasWhatIsCommitted() {
		return deficit
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.deficit != deficit {
		return g.deficit
	}
	if err := g.logs.Set([]byte(raftlog.KeyOwes), nil); err != nil {
		g.log.Warn("it was not kept that this member has caught up", "error", err)
		return deficit
	}
	g.deficit = nil
	g.log.Info("this member has caught up with what it promised", "owed", deficit.Position.String())
	return nil
}

// hasWhatIsCommitted tells whether the log holds everything that the leader of its
// term knew to be committed after this process had started.
func (g *raftGate) hasWhatIsCommitted() bool {
	if g.consensus.leads() && g.consensus.termApplied() == g.consensus.CurrentTerm() {
		return true
	}
	_, leader := g.consensus.LeaderWithID()
	if leader == "" || string(leader) == g.member {
		return false // also while the node starts, when there is no gossip to ask yet
	}

	r, heard := g.peers.reports()[string(leader)]
	if !heard || r.term != g.consensus.CurrentTerm() || g.consensus.CommitIndex() < r.commit {
		return false
	}
	return g.termAt(r.commit) == r.term // before that the leader does not know what is committed
}

// termAt is the term of an entry of this node's log, 0 if it is not there.
func (g *raftGate) termAt(index uint64) uint64 {
	var entry raft.Log
	if err := g.logs.GetLog(index, &entry); err == nil {
		return entry.Term
	}
	if last := g.consensus.lastLogPosition(); last.Index == index { // that of a snapshot
		return last.Term
	}
	return 0
}

// checkRPC returns why a call of another member is refused, or nil.
func (g *raftGate) checkRPC(request any) error {
	var from string
	if r, ok := request.(raft.WithRPCHeader); ok {
		from = string(r.GetRPCHeader().ID)
	}
	if err := g.mayTalkTo(from); err != nil {
		return err
	}
	switch r := request.(type) {
	case *raft.AppendEntriesRequest, *raft.InstallSnapshotRequest:
		return nil
	case *raft.RequestVoteRequest:
		if err := g.mayVote(); err != nil {
			return err
		}
		return g.checkRepeatedVote(r)
	case *raft.TimeoutNowRequest:
		// The request has no term, so a late one looks like a new one. It would depose a
		// leader, and make a candidate ignore the leader of its term.
		if state := g.consensus.State(); state != raft.Follower {
			return fmt.Errorf("only a follower can be told to stand for election, and this node is in the state %v", state)
		}
		if err := g.floor.MayLead(); err != nil {
			return err
		}
	}
	return g.mayVote()
}

// mayTalkTo says why raft does not talk with a member yet, if so: that one may remember
// what this one has forgotten.
func (g *raftGate) mayTalkTo(with string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case !g.open:
		return errOutsider
	case g.met[with], g.firstStart, with == "" && g.askedPeers:
		return nil
	}
	select {
	case g.unknownCaller <- struct{}{}:
	default:
	}
	return errUnsurveyed
}

// mayVote says why this member takes no part in elections, if so.
func (g *raftGate) mayVote() error {
	if d := g.logDeficit(); d != nil {
		return d.err()
	}
	return nil
}

// mayConfirmLeader returns an error while this member may have forgotten a higher term, and so must not confirm a
// leader.
func (g *raftGate) mayConfirmLeader() error { return errors.Join(g.mayTalkTo(""), g.mayVote()) }

// checkRepeatedVote refuses a candidate whom raft would grant the vote unseen, because it seems to have
// it already. A candidate asks again only if its connection broke, so this may well be another one: raft
// remembers the vote by an address, which may have passed to another member, and in two writes, between which
// a crash leaves an earlier candidate under the new term (hashicorp/raft issue 661).
func (g *raftGate) checkRepeatedVote(r *raft.RequestVoteRequest) error {
	voted, err := g.logs.GetUint64([]byte(raftlog.KeyVoteTerm))
	if err != nil || voted != r.Term {
		return err
	}
	candidate, err := g.logs.Get([]byte(raftlog.KeyVote))
	if err == nil && bytes.Equal(candidate, r.Addr) {
		err = fmt.Errorf("this member has voted in term %d already", voted)
	}
	return err
}

// mayAskForVote is transport.RaftRules.Say.
func (g *raftGate) mayAskForVote(to raft.ServerID, request any) error {
	// This comes first, because raft may stand for election before the rest of the node has started.
	if err := g.mayTalkTo(string(to)); err != nil {
		return err
	}

	// A node that is handed the leadership skips the pre-vote. It has deposed the leader, and must go on.
	if _, preVote := request.(*raft.RequestPreVoteRequest); preVote {
		if err := g.checkDeferred(); err != nil {
			return err
		}
	}
	return errors.Join(g.mayVote(), g.floor.MayLead(), g.fsm.Incomplete(), g.divergence.err())
}

// deferCandidacy keeps this node from standing for election before a time.
func (g *raftGate) deferCandidacy(until time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.deferredUntil = until
}

func (g *raftGate) checkDeferred() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if time.Now().Before(g.deferredUntil) {
		return errIsolated
	}
	return nil
}

// calledByUnknown has an element when a member calls that has not yet said what it remembers of this one.
func (g *raftGate) calledByUnknown() <-chan struct{} { return g.unknownCaller }

// raftStarted lets raft hear the others if the node is a member already. fresh says that its log was empty.
func (g *raftGate) raftStarted(fresh bool) error {
	g.meet(g.member) // it tells itself to stand for election
	g.firstStart = fresh && g.member != g.id
	if err := g.loadLogDeficit(); err != nil {
		return err
	}
	if !fresh {
		g.letRaftHear()
	}
	return nil
}
