package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// raftReader has the methods of raft.Raft that change nothing.
type raftReader interface {
	State() raft.RaftState
	CurrentTerm() uint64
	CommitIndex() uint64
	LastIndex() uint64
	LastContact() time.Time
	LeaderWithID() (raft.ServerAddress, raft.ServerID)
	GetConfiguration() raft.ConfigurationFuture
	Stats() map[string]string
}

// consensusState answers who leads, who the members are and where the log ends. Nearly every part asks it, and
// nothing in raft can be changed through it. A part that acts on raft has a *raft.Raft as well.
type consensusState struct {
	*nodeInfo
	raftReader  // nil until raft has started
	disk        *disk.Watch
	fsm         *fsm.FSM
	leaderWatch *broadcast

	divergence interface{ err() error }
	removal    interface{ err() error }

	// Its own state.
	running     atomic.Pointer[raft.Raft] // raft for callbacks, which it may make while it starts
	appliedTerm atomic.Uint64             // newest term that this node leads or led and whose first entry it applied
}

// replicates is transport.RaftRules.Replicates.
func (c *consensusState) replicates(member raft.ServerID, term uint64) bool {
	r := c.running.Load()
	if r == nil || r.State() != raft.Leader || r.CurrentTerm() != term {
		return false
	}
	return slices.ContainsFunc(r.GetConfiguration().Configuration().Servers, func(s raft.Server) bool { return s.ID == member })
}

// entryReader returns transport.RaftRules.Entry for a log.
func (c *consensusState) entryReader(log raft.LogStore) func(uint64) *raft.Log {
	return func(index uint64) *raft.Log {
		entry := new(raft.Log)
		if r := c.running.Load(); r == nil || index > r.LastIndex() || log.GetLog(index, entry) != nil {
			return nil
		}
		return entry
	}
}

// followsAnother reports whether another node is known to lead. Until then a leader that has stepped
// down may be elected again, so it goes on with its transfers and keeps their log.
func (c *consensusState) followsAnother() bool {
	r := c.running.Load()
	if r == nil {
		return true
	}
	_, leader := r.LeaderWithID()
	return leader != "" && string(leader) != c.member
}

// whileLeads returns a context that also ends when another node takes over from
// the given leader: a leader that is frozen answers nothing, and nobody should
// wait for it longer than for its successor.
func (c *consensusState) whileLeads(ctx context.Context, leader raft.ServerID) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	var watch sync.WaitGroup
	watch.Go(func() {
		for {
			changed := c.leaderWatch.changed()
			if _, now := c.LeaderWithID(); now != leader && now != "" {
				cancel(fmt.Errorf("%s leads instead of %s", identity.NameOf(now), identity.NameOf(leader)))
				return
			}
			select {
			case <-changed:
			case <-ctx.Done():
				return
			}
		}
	})
	return ctx, func() {
		cancel(nil)
		watch.Wait()
	}
}

// moved is transport.RaftRules.Moved.
func (c *consensusState) moved(id raft.ServerID, from raft.ServerAddress) bool {
	r := c.running.Load()
	return r != nil && slices.ContainsFunc(r.GetConfiguration().Configuration().Servers, func(s raft.Server) bool {
		return s.ID == id && s.Address != from
	})
}

// memberNamed is the member of a node's name.
func (c *consensusState) memberNamed(name string) (raft.Server, error) {
	for _, s := range c.servers() {
		if identity.NameOf(s.ID) == name {
			return s, nil
		}
	}
	return raft.Server{}, fmt.Errorf("%w: %q; the members are %v", cluster.ErrNoMember, name, c.names())
}

func (c *consensusState) names() (names []string) {
	for _, s := range c.servers() {
		names = append(names, identity.NameOf(s.ID))
	}
	return names
}

// leadsIn returns ErrNoLeader unless this node is the leader of a term.
func (c *consensusState) leadsIn(term uint64) error {
	if c.State() != raft.Leader || c.CurrentTerm() != term {
		return fmt.Errorf("%w: node %s is no longer the leader of term %d", cluster.ErrNoLeader, c.id, term)
	}
	return nil
}

// checkServing returns why this node serves nothing although it runs: it was removed, or its history differs from
// the cluster's. Otherwise it returns nil.
func (c *consensusState) checkServing() error {
	return errors.Join(c.removal.err(), c.divergence.err())
}

// leadsAt is the address and id of the leader, as far as this node knows one that is
// not itself.
func (c *consensusState) leadsAt() (address string, id raft.ServerID, found bool) {
	at, id := c.LeaderWithID()
	return string(at), id, at != "" && string(id) != c.member
}

// servers is the newest raft configuration that this node has.
func (c *consensusState) servers() []raft.Server {
	future := c.GetConfiguration()
	if future.Error() != nil {
		return nil
	}
	return future.Configuration().Servers
}

func (c *consensusState) server(id string) (raft.Server, bool) {
	for _, server := range c.servers() {
		if string(server.ID) == id {
			return server, true
		}
	}
	return raft.Server{}, false
}

// hasState tells whether the raft log or a snapshot holds anything.
func (c *consensusState) hasState() bool { return c.LastIndex() > 0 }

// committedConfig is the log index of the newest configuration that this node
// knows to be committed, and whether a node is in it; 0 if it knows none.
func (c *consensusState) committedConfig(id string) (index uint64, member bool) {
	index, config := c.fsm.Configuration()
	for _, server := range config.Servers {
		member = member || string(server.ID) == id
	}
	return index, member
}

// lastLogPosition is where this node's log ends, snapshots included.
func (c *consensusState) lastLogPosition() logPosition {
	log, snapshot := c.logAndSnapshotPositions()
	if log.Index < snapshot.Index {
		return snapshot
	}
	return log
}

// logAndSnapshotPositions are the ends of the log and of the newest snapshot, as raft knows them.
func (c *consensusState) logAndSnapshotPositions() (log, snapshot logPosition) {
	stats := c.Stats()
	number := func(key string) uint64 {
		v, _ := strconv.ParseUint(stats[key], 10, 64) // raft wrote it
		return v
	}
	return logPosition{number("last_log_term"), number("last_log_index")}, logPosition{number("last_snapshot_term"), number("last_snapshot_index")}
}

// currentTerm is transport.RaftRules.Term.
func (c *consensusState) currentTerm() uint64 {
	if r := c.running.Load(); r != nil {
		return r.CurrentTerm()
	}
	return 0
}

// electionTimeout is transport.RaftRules.ElectionTimeout.
func (c *consensusState) electionTimeout() time.Duration {
	if r := c.running.Load(); r != nil {
		return r.ReloadableConfig().ElectionTimeout
	}
	return c.cfg.ElectionTimeout
}

// commitIndex is transport.RaftRules.CommitIndex.
func (c *consensusState) commitIndex() uint64 {
	if r := c.running.Load(); r != nil {
		return r.CommitIndex()
	}
	return 0
}

// leads tells whether this node leads and can: raft does not notice that its disk
// is in trouble, and goes on to call itself leader when the others have another. Nor does
// it notice that there is no state, or one of another history than the cluster's.
func (c *consensusState) leads() bool {
	return c.State() == raft.Leader && c.disk.Err() == nil && c.fsm.Incomplete() == nil && c.divergence.err() == nil
}

// knownLeader is the name of the leader as this node knows it, "" if it knows none: itself only
// while its disk lets it lead.
func (c *consensusState) knownLeader() string {
	_, leader := c.LeaderWithID()
	if string(leader) == c.member && (c.disk.Err() != nil || c.divergence.err() != nil) {
		return ""
	}
	return identity.NameOf(leader)
}

// waitTermApplied waits until this node, as leader, has applied its own first
// entry of the current term, and returns that term.
func (c *consensusState) waitTermApplied(ctx context.Context) (uint64, error) {
	for {
		changed := c.leaderWatch.changed()
		if c.State() != raft.Leader {
			return 0, raft.ErrNotLeader
		}
		if term := c.CurrentTerm(); term == c.termApplied() {
			return term, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return 0, fmt.Errorf("%w: the new leader's first entry is not applied yet (%w)", cluster.ErrNoLeader, context.Cause(ctx))
		}
	}
}

func (c *consensusState) notLeader() error {
	_, id := c.LeaderWithID()
	return fmt.Errorf("%w: node %s does not lead (it follows %q)", transport.ErrNotLeader, c.id, identity.NameOf(id))
}

// configured are the names of the members, none before this node knows one.
func (c *consensusState) configured() map[string]bool {
	configured := map[string]bool{}
	for _, server := range c.servers() {
		configured[identity.NameOf(server.ID)] = true
	}
	return configured
}

// memberSet are the members' ids, none before this node knows one.
func (c *consensusState) memberSet() map[string]bool {
	members := map[string]bool{}
	for _, server := range c.servers() {
		members[string(server.ID)] = true
	}
	return members
}

// attach is called once, when raft has started.
func (c *consensusState) attach(r *raft.Raft) {
	c.raftReader = r
	c.running.Store(r)
}

func (c *consensusState) raftRuns() bool { return c.running.Load() != nil }

// termApplied is the newest term that this node leads or led and whose first entry it has applied.
func (c *consensusState) termApplied() uint64 { return c.appliedTerm.Load() }

// noteTermApplied is called only by termStarter.
func (c *consensusState) noteTermApplied(term uint64) { c.appliedTerm.Store(term) }
