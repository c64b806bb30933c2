package node

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/sync/convergence"
	"github.com/stemedb/stemedb/transport"
)

// A committed entry never changes. Where this node has applied something else than the
// cluster, one of the two has lost what it had acknowledged, and the committed log decides
// which history goes on: that of the leader, once a majority has it. Until that is known
// this node answers nothing and changes nothing: what it has may be the last copy. Then it
// sets its data aside and joins anew.

// divergenceState records whether this node's history differs from the cluster's.
type divergenceState struct {
	*nodeInfo
	leaderWatch *broadcast

	// Its own state.
	differs atomic.Bool // something was found; every read and write asks, and needs no lock for that

	mu    sync.Mutex
	found identity.Divergence
	waits string // what the node is waiting for, in words that follow "it waits"
}

// err wraps ErrDiverged, nil while nothing is known against this node's history.
func (h *divergenceState) err() error {
	if !h.differs.Load() {
		return nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.found.Index == 0 {
		return nil
	}
	return fmt.Errorf("%w: %s. It answers nothing and keeps its data; it waits %s", cluster.ErrDiverged, h.found.Reason, h.waits)
}

func (h *divergenceState) get() identity.Divergence {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.found
}

// set stores a divergence, or that there is none. Unlike markDiverged, it neither logs nor wakes anybody.
func (h *divergenceState) set(d identity.Divergence) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.found = d
	h.waits = "for the leader to say whose history counts"
	h.differs.Store(d.Index != 0)
}

// wait says for what the node waits, and tells whether that is news.
func (h *divergenceState) wait(what string) (news bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	news = h.waits != what
	h.waits = what
	return news
}

// markDiverged makes the node stop answering and leading. The first reason stays, unless only
// the states were compared: entries say more.
func (h *divergenceState) markDiverged(d identity.Divergence) {
	if known := h.get(); known.Index != 0 && (known.Term != 0 || d.Term == 0) {
		return
	}
	h.set(d)
	h.cfg.Logger.Error("this node has another history than the cluster: it answers nothing any more and keeps its data", "index", d.Index, "term", d.Term, "reason", d.Reason)
	h.leaderWatch.notify()
}

// clearDiverged makes it answer again: its history is that of the cluster.
func (h *divergenceState) clearDiverged() {
	h.set(identity.Divergence{})
	h.cfg.Logger.Info("this node's history is that of the cluster after all")
	h.leaderWatch.notify()
}

// historyCheck finds out whether this node's history is the cluster's, and whose history counts if it is not.
//
// A node whose history differs answers nothing. Its data may be the last copy, so it is set aside and never
// removed, and only once a majority has the leader's history.
type historyCheck struct {
	*nodeInfo
	fsm     *fsm.FSM
	client  *transport.Client
	tracker *convergence.Tracker

	consensus *consensusState
	peers     *peerDirectory
	storage   interface {
		sharesHistory(other transport.HistoryRequest) (same, known bool, err error)
	}
	handover interface {
		transfer(ctx context.Context, req MemberRequest) (MemberResponse, error)
	}
	life interface {
		Err() error
		requestRestart(reason error)
	}
	divergence interface {
		clearDiverged()
		get() identity.Divergence
		markDiverged(d identity.Divergence)
		set(d identity.Divergence)
		wait(what string) (news bool)
	}
	identity interface {
		ClusterID() string
		changeIdentity(change func(*identity.Identity)) error
		sameCluster(id string) error
	}
}

// compareStates looks whether this node's state is another one than that of the others
// at the same log index.
func (c *historyCheck) compareStates() {
	var voters []string
	for _, s := range c.consensus.servers() {
		if s.Suffrage == raft.Voter {
			voters = append(voters, identity.NameOf(s.ID))
		}
	}
	_, leader := c.consensus.LeaderWithID()
	at, agrees := c.tracker.Status().Compare(c.id, identity.NameOf(leader), voters)
	switch known := c.divergence.get(); {
	case at != 0:
		c.divergence.markDiverged(identity.Divergence{Index: at, Reason: fmt.Sprintf("after entry %d its state was not the one that the committed log leads to", at)})
	case agrees && known.Index != 0 && known.Term == 0: // it was the leader's that was another one
		c.divergence.clearDiverged()
	}
}

// historyPause is the pause between two attempts to find out whose history counts.
const historyPause = time.Second

// resolveDivergences resolves divergences until the node stops.
func (c *historyCheck) resolveDivergences() {
	for range timing.NowAndTicks(c.ctx, historyPause) {
		found := c.divergence.get()
		if err := c.identity.changeIdentity(func(i *identity.Identity) { i.Diverged = found }); err != nil {
			c.log.Warn("what this node knows of its history was not kept", "error", err)
		}
		if found.Index != 0 && c.life.Err() == nil {
			if what := c.resolveDivergence(found); what != "" && c.divergence.wait(what) {
				c.log.Warn("this node has another history than the cluster", "waits", what)
			}
		}
	}
}

// resolveDivergence finds out whose history counts, and acts on it. It returns for what it
// waits, "" if for nothing.
func (c *historyCheck) resolveDivergence(found identity.Divergence) string {
	ctx, cancel := context.WithTimeout(c.ctx, c.cfg.WriteTimeout)
	defer cancel()
	if c.consensus.State() == raft.Leader {
		if _, err := c.handover.transfer(ctx, MemberRequest{Action: transport.ActionTransfer}); err != nil {
			return fmt.Sprintf("for a voter that can lead in its place (%v)", err)
		}
	}
	address, leader, known := c.consensus.leadsAt()
	if !known {
		return "for a leader, whose history counts"
	}
	question := transport.HistoryRequest{ClusterID: c.identity.ClusterID(), MemberID: c.member, Index: found.Index, Term: found.Term}
	if found.Term == 0 { // the newest state, which the leader remembers
		applied, digest, _ := c.fsm.Current()
		question.Index = applied
		question.Digest = digest[:]
	}
	answer, err := c.client.History(ctx, address, question)
	switch {
	case err != nil:
		return fmt.Sprintf("for an answer of the leader %s, whose history counts (%v)", identity.NameOf(leader), err)
	case answer.Same:
		c.divergence.clearDiverged()
		if err := c.fsm.Failed(); err != nil {
			c.life.requestRestart(fmt.Errorf("its state was closed for a history that is that of the cluster after all: %w", err))
		}
		return ""
	case answer.Wait != "":
		return answer.Wait
	}
	found.Confirmed = true
	found.Reason += fmt.Sprintf(". The history of the leader %s counts, which a majority has", identity.NameOf(leader))
	if err := c.identity.changeIdentity(func(i *identity.Identity) { i.Diverged = found }); err != nil {
		return fmt.Sprintf("until its disk can be written (%v)", err)
	}
	c.divergence.set(found)
	c.life.requestRestart(fmt.Errorf("%w: %s", cluster.ErrDiverged, found.Reason))
	return ""
}

// answerHistory tells another member whether its history is that of this leader.
func (c *historyCheck) answerHistory(req transport.HistoryRequest) (resp transport.HistoryResponse, err error) {
	if err := c.identity.sameCluster(req.ClusterID); err != nil {
		return resp, err
	}
	if !c.consensus.leads() {
		return resp, c.consensus.notLeader()
	}
	same, known, err := c.storage.sharesHistory(req)
	switch {
	case err != nil:
		return resp, err
	case !known:
		resp.Wait = fmt.Sprintf("until the leader %s, which has applied the log up to entry %d, can tell what the cluster has at entry %d", c.id, c.fsm.AppliedIndex(), req.Index)
	case same:
		resp.Same = true
	default:
		resp.Wait = c.lacksMajority(req.MemberID)
	}
	return resp, nil
}

// lacksMajority says what is missing for a majority of the voters that have this leader's
// state and answer, one member left out; "" if nothing is.
func (c *historyCheck) lacksMajority(except string) string {
	agrees := map[string]bool{c.id: true}
	for _, p := range c.tracker.Status().Peers {
		agrees[p.NodeID] = p.ComparedAt > 0 && p.DigestAgrees
	}
	voters := 0
	var have []string
	for _, s := range c.consensus.servers() {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		id := string(s.ID)
		if name := identity.NameOf(id); id != except && c.peers.answersHeartbeats(id) && agrees[name] {
			have = append(have, name)
		}
	}
	if len(have) > voters/2 {
		return ""
	}
	return fmt.Sprintf("until more than half of the %d voters have the history of the leader %s and answer; these do: %s. If too few are left, docs/runbooks/divergence.md says how to choose", voters, c.id, strings.Join(have, ", "))
}
