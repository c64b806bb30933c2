package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/node/catchup"
	"github.com/stemedb/stemedb/node/identity"
)

// This file connects package catchup, which has the rules for followers that are behind, to raft,
// the log and the disk.

const (
	// keptLogInterval is how often a node looks whether it still has a reason to keep entries.
	keptLogInterval = time.Second
	// roomTimeout bounds the question for a follower's room, which may have to open a connection.
	roomTimeout = 5 * time.Second
)

func (n *Node) newFollowers() *catchup.Followers {
	return catchup.New(catchup.Config{
		Now: time.Now, BytesAfter: n.logs.BytesAfter, Log: n.log,
		LastReceipt: func(id raft.ServerID) time.Time { return n.raftNet.LastReceipt(id) },
	})
}

// Transfers lists the members that are catching up or cannot. Only the leader knows them.
func (n *Node) Transfers() []cluster.Transfer {
	if n.raft.State() != raft.Leader {
		return nil
	}
	return n.followers.Transfers(n.servers())
}

// replicates is transport.RaftRules.Replicates.
func (n *Node) replicates(member raft.ServerID, term uint64) bool {
	r := n.running.Load()
	if r == nil || r.State() != raft.Leader || r.CurrentTerm() != term {
		return false
	}
	return slices.ContainsFunc(r.GetConfiguration().Configuration().Servers, func(s raft.Server) bool { return s.ID == member })
}

// entryReader returns transport.RaftRules.Entry for a log.
func (n *Node) entryReader(log raft.LogStore) func(uint64) *raft.Log {
	return func(index uint64) *raft.Log {
		entry := new(raft.Log)
		if r := n.running.Load(); r == nil || index > r.LastIndex() || log.GetLog(index, entry) != nil {
			return nil
		}
		return entry
	}
}

// followsAnother reports whether another node is known to lead. Until then a leader that has stepped
// down may be elected again, so it goes on with its transfers and keeps their log.
func (n *Node) followsAnother() bool {
	r := n.running.Load()
	if r == nil {
		return true
	}
	_, leader := r.LeaderWithID()
	return leader != "" && string(leader) != n.member
}

// removable returns up to which index a log that begins with first may be removed, if raft wants to
// remove it up to wanted. A follower keeps nothing, which also covers the entries that it removes
// because its leader has sent others, or a snapshot.
func (n *Node) removable(first, wanted uint64) uint64 {
	if n.followsAnother() {
		return wanted
	}
	return n.followers.Removable(first, wanted, n.keptLogLimits())
}

// diskFilling reports whether space is too short to keep anything that could be removed.
func (n *Node) diskFilling() bool {
	space := n.disk.View()
	return space.Size > 0 && space.Free/2 < n.cfg.MinFreeDisk
}

func (n *Node) keptLogLimits() catchup.Limits {
	limits := catchup.Limits{LogBytes: n.cfg.LogBytes, DiskFilling: n.diskFilling()}
	if taken, err := n.fsm.SnapshotStore().List(); err == nil && len(taken) > 0 {
		limits.SnapshotBytes = uint64(taken[0].Size)
	}
	return limits
}

// watchKeptLog removes the entries that were kept for a follower once it has them or is given up.
// It also ends this node's transfers when another one leads.
func (n *Node) watchKeptLog() {
	for range timing.Ticks(n.ctx, keptLogInterval) {
		if n.followsAnother() {
			n.followers.AbortSnapshots(time.Now(), errors.New("another node leads now"))
		}
		if !n.followers.Keeping() || n.disk.Err() != nil {
			continue
		}
		first, _, err := n.logs.Bounds()
		if err == nil && n.followers.Overdue(first, n.keptLogLimits()) {
			err = n.takeSnapshot(n.ctx) // raft removes entries only after a snapshot
		}
		if err != nil && n.ctx.Err() == nil {
			n.log.Warn("the entries that were kept for a follower were not removed", "error", err)
		}
	}
}

// snapshotRoom is how large a snapshot this node can take, or nil if that is not known.
func (n *Node) snapshotRoom() *uint64 {
	space := n.disk.View()
	if space.Size == 0 {
		return nil
	}
	return new(catchup.Room(space.Free, n.cfg.MinFreeDisk))
}

// checkRoom refuses a snapshot that does not fit into the room that a node has named.
func checkRoom(request *raft.InstallSnapshotRequest, room *uint64) error {
	if room == nil {
		return nil
	}
	return catchup.CheckRoom(uint64(request.Size), *room)
}

// InstallSnapshot implements raft.Transport. Raft sends the newest snapshot at each attempt.
func (t *snapshotGuard) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	err := t.sendSnapshot(raft.Server{ID: id, Address: target}, args, resp, data)
	if err != nil {
		if snapshot, ok := data.(io.Closer); ok {
			_ = snapshot.Close() // so that it can be removed during the wait; closing never fails
		}
		t.AwaitReturn(id, args.Term)
		return err
	}
	if !resp.Success && resp.Term <= args.Term { // the follower has more than the snapshot
		select {
		case t.outdated <- args.LastLogIndex:
		default: // a newer one is wanted already
		}
	}
	return nil
}

// sendSnapshot first asks the follower for its room. It would refuse a snapshot that is too large
// by itself, but only after reading all of it.
func (t *snapshotGuard) sendSnapshot(to raft.Server, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	n, opened := t.n, time.Now()
	ctx, cancel := context.WithTimeout(n.ctx, roomTimeout)
	defer cancel()
	hello, err := n.client.Hello(ctx, n.addressOf(to), n.greeting())
	if err == nil {
		err = checkRoom(args, hello.Room)
	}
	if err != nil {
		n.followers.CannotBegin(to.ID, err)
		return fmt.Errorf("no snapshot is sent to %s: %w", identity.NameOf(to.ID), err)
	}
	snapshot := n.followers.BeginSnapshot(to.ID, args, data, opened)
	err = t.RaftTransport.InstallSnapshot(to.ID, to.Address, args, resp, snapshot)
	n.followers.EndSnapshot(to.ID, snapshot, err)
	return err
}
