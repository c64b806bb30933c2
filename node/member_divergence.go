package node

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// A committed entry never changes. Where this node has applied something else than the
// cluster, one of the two has lost what it had acknowledged, and the committed log decides
// which history goes on: that of the leader, once a majority has it. Until that is known
// this node answers nothing and changes nothing: what it has may be the last copy. Then it
// sets its data aside and joins anew.

// divergenceState records whether this node's history differs from the cluster's.
type divergenceState struct {
	differs atomic.Bool // something was found; every read and write asks, and needs no lock for that

	mu    sync.Mutex
	found identity.Divergence
	waits string // for what, while it differs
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

// set notes a divergence, or that there is none.
func (h *divergenceState) set(d identity.Divergence) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.found, h.waits = d, "for the leader to say whose history counts"
	h.differs.Store(d.Index != 0)
}

// wait says for what the node waits, and tells whether that is news.
func (h *divergenceState) wait(what string) (news bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	news, h.waits = h.waits != what, what
	return news
}

// checkServing returns why this node serves nothing although it runs: it was removed, or its history differs from
// the cluster's. Otherwise it returns nil.
func (n *Node) checkServing() error { return errors.Join(n.removal.err(), n.divergence.err()) }

// markDiverged makes the node stop answering and leading. The first reason stays, unless only
// the states were compared: entries say more.
func (n *Node) markDiverged(d identity.Divergence) {
	if known := n.divergence.get(); known.Index != 0 && (known.Term != 0 || d.Term == 0) {
		return
	}
	n.divergence.set(d)
	n.cfg.Logger.Error("this node has another history than the cluster: it answers nothing any more and keeps its data", "index", d.Index, "term", d.Term, "reason", d.Reason)
	n.leaderWatch.notify()
}

// clearDiverged makes it answer again: its history is that of the cluster.
func (n *Node) clearDiverged() {
	n.divergence.set(identity.Divergence{})
	n.cfg.Logger.Info("this node's history is that of the cluster after all")
	n.leaderWatch.notify()
}

// stateFailed takes the error with which the state machine has failed.
func (n *Node) stateFailed(err error) {
	if other := (*fsm.Contradiction)(nil); errors.As(err, &other) {
		n.markDiverged(identity.Divergence{Index: other.Index, Term: other.Own, Reason: other.Error()})
		return
	}
	n.fail(err)
}

// checkTruncation refuses that raft removes entries from the end of the log that this node has
// served: it would do that for a leader with another history. After a kill they need not
// be applied yet.
func (n *Node) checkTruncation(from uint64) error {
	if from > max(n.fsm.AppliedIndex(), n.committed.Last()) {
		return nil
	}
	var entry raft.Log
	if err := n.logs.GetLog(from, &entry); err != nil {
		return fmt.Errorf("look at the entry that is to be removed: %w", err)
	}
	n.markDiverged(identity.Divergence{Index: from, Term: entry.Term, Reason: fmt.Sprintf("the leader's log has another entry %d than the one of term %d that this node has served", from, entry.Term)})
	return fmt.Errorf("entry %d was served and stays in the log: %w", from, cluster.ErrDiverged)
}

// compareStates looks whether this node's state is another one than that of the others
// at the same log index.
func (n *Node) compareStates() {
	var voters []string
	for _, s := range n.servers() {
		if s.Suffrage == raft.Voter {
			voters = append(voters, identity.NameOf(s.ID))
		}
	}
	_, leader := n.raft.LeaderWithID()
	at, agrees := n.tracker.Status().Compare(n.id, identity.NameOf(leader), voters)
	switch known := n.divergence.get(); {
	case at != 0:
		n.markDiverged(identity.Divergence{Index: at, Reason: fmt.Sprintf("after entry %d its state was not the one that the committed log leads to", at)})
	case agrees && known.Index != 0 && known.Term == 0: // it was the leader's that was another one
		n.clearDiverged()
	}
}

// historyPause is the pause between two attempts to find out whose history counts.
const historyPause = time.Second

// resolveDivergences resolves divergences until the node stops.
func (n *Node) resolveDivergences() {
	for range timing.NowAndTicks(n.ctx, historyPause) {
		found := n.divergence.get()
		if err := n.changeIdentity(func(i *identity.Identity) { i.Diverged = found }); err != nil {
			n.log.Warn("what this node knows of its history was not kept", "error", err)
		}
		if found.Index != 0 && n.Err() == nil {
			if what := n.resolveDivergence(found); what != "" && n.divergence.wait(what) {
				n.log.Warn("this node has another history than the cluster", "waits", what)
			}
		}
	}
}

// resolveDivergence finds out whose history counts, and acts on it. It returns for what it
// waits, "" if for nothing.
func (n *Node) resolveDivergence(found identity.Divergence) string {
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.WriteTimeout)
	defer cancel()
	if n.raft.State() == raft.Leader {
		if _, err := n.transfer(ctx, MemberRequest{Action: transport.ActionTransfer}); err != nil {
			return fmt.Sprintf("for a voter that can lead in its place (%v)", err)
		}
	}
	address, leader, known := n.leadsAt()
	if !known {
		return "for a leader, whose history counts"
	}
	question := transport.HistoryRequest{ClusterID: n.ClusterID(), MemberID: n.member, Index: found.Index, Term: found.Term}
	if found.Term == 0 { // the newest state, which the leader remembers
		applied, digest, _ := n.fsm.Current()
		question.Index, question.Digest = applied, digest[:]
	}
	answer, err := n.client.History(ctx, address, question)
	switch {
	case err != nil:
		return fmt.Sprintf("for an answer of the leader %s, whose history counts (%v)", identity.NameOf(leader), err)
	case answer.Same:
		n.clearDiverged()
		if err := n.fsm.Failed(); err != nil {
			n.requestRestart(fmt.Errorf("its state was closed for a history that is that of the cluster after all: %w", err))
		}
		return ""
	case answer.Wait != "":
		return answer.Wait
	}
	found.Confirmed = true
	found.Reason += fmt.Sprintf(". The history of the leader %s counts, which a majority has", identity.NameOf(leader))
	if err := n.changeIdentity(func(i *identity.Identity) { i.Diverged = found }); err != nil {
		return fmt.Sprintf("until its disk can be written (%v)", err)
	}
	n.divergence.set(found)
	n.requestRestart(fmt.Errorf("%w: %s", cluster.ErrDiverged, found.Reason))
	return ""
}

// History implements transport.Handler.
func (h rpcHandler) History(_ context.Context, req transport.HistoryRequest) (resp transport.HistoryResponse, err error) {
	n := h.n
	if err := n.sameCluster(req.ClusterID); err != nil {
		return resp, err
	}
	if !n.leads() {
		return resp, n.notLeader()
	}
	same, known, err := n.sharesHistory(req)
	switch {
	case err != nil:
		return resp, err
	case !known:
		resp.Wait = fmt.Sprintf("until the leader %s, which has applied the log up to entry %d, can tell what the cluster has at entry %d", n.id, n.fsm.AppliedIndex(), req.Index)
	case same:
		resp.Same = true
	default:
		resp.Wait = n.lacksMajority(req.MemberID)
	}
	return resp, nil
}

// sharesHistory tells whether this node has what another node has at an index, if that
// is known.
func (n *Node) sharesHistory(other transport.HistoryRequest) (same, known bool, err error) {
	if n.fsm.AppliedIndex() < other.Index {
		return false, false, nil
	}
	if other.Term == 0 {
		digest, known := n.fsm.DigestAt(other.Index)
		return known && len(other.Digest) == len(digest) && digest == assertion.Hash(other.Digest), known, nil
	}
	var entry raft.Log
	if n.logs.GetLog(other.Index, &entry) == nil {
		return entry.Term == other.Term, true, nil
	}
	lowest, highest, err := n.fsm.TermsAt(other.Index) // a snapshot has taken its place
	within := lowest <= other.Term && other.Term <= highest
	return within, !within || lowest == highest, err
}

// lacksMajority says what is missing for a majority of the voters that have this leader's
// state and answer, one member left out; "" if nothing is.
func (n *Node) lacksMajority(except string) string {
	agrees := map[string]bool{n.id: true}
	for _, p := range n.tracker.Status().Peers {
		agrees[p.NodeID] = p.ComparedAt > 0 && p.DigestAgrees
	}
	voters := 0
	var have []string
	for _, s := range n.memberStates() {
		if !s.voter {
			continue
		}
		voters++
		if name := identity.NameOf(s.id); s.id != except && s.live && agrees[name] {
			have = append(have, name)
		}
	}
	if len(have) > voters/2 {
		return ""
	}
	return fmt.Sprintf("until more than half of the %d voters have the history of the leader %s and answer; these do: %s. If too few are left, docs/runbooks/divergence.md says how to choose", voters, n.id, strings.Join(have, ", "))
}
