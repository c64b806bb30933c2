package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/catchup"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/transport"
)

// checkRoom refuses a snapshot that does not fit into the room that a node has named.
func checkRoom(request *raft.InstallSnapshotRequest, room *uint64) error {
	if room == nil {
		return nil
	}
	return catchup.CheckRoom(uint64(request.Size), *room)
}

// snapshotGuard wraps raft's transport, and checks the snapshots that are sent and received.
//
// A snapshot from the leader is installed only if it brings something new. Raft installs any snapshot and
// empties its log, so an outdated one would undo entries that the follower has acknowledged. Such a snapshot
// comes if the transfer took long, or if the leader takes the follower to be further behind than it is. If the
// node has the snapshot's last entry, it tells the leader to continue after it. If it has applied more than the
// snapshot holds but lacks that entry, it refuses, and the leader takes a newer snapshot.
type snapshotGuard struct {
	*nodeInfo
	*transport.RaftTransport
	logs      *raftlog.Store
	fsm       *fsm.FSM
	followers *catchup.Followers

	consensus *consensusState
	peers     *peerDirectory
	replayer  interface{ isReplaying() bool }
	life      interface {
		Err() error
		requestRestart(reason error)
	}
	storage interface {
		newestSnapshot() (index, term uint64, err error)
		sharesHistory(other transport.HistoryRequest) (same, known bool, err error)
		snapshotRoom() *uint64
	}

	// Its own state.
	outdated chan uint64    // the indexes of snapshots that a follower has refused because it has more
	drains   sync.WaitGroup // the goroutines that read snapshots which raft is not given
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

// roomTimeout bounds the question for a follower's room, which may have to open a connection.
const roomTimeout = 5 * time.Second

// sendSnapshot first asks the follower for its room. It would refuse a snapshot that is too large
// by itself, but only after reading all of it.
func (t *snapshotGuard) sendSnapshot(to raft.Server, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	opened := time.Now()
	ctx, cancel := context.WithTimeout(t.ctx, roomTimeout)
	defer cancel()
	hello, err := t.peers.hello(ctx, t.peers.addressOf(to))
	if err == nil {
		err = checkRoom(args, hello.Room)
	}
	if err != nil {
		t.followers.CannotBegin(to.ID, err)
		return fmt.Errorf("no snapshot is sent to %s: %w", identity.NameOf(to.ID), err)
	}
	snapshot := t.followers.BeginSnapshot(to.ID, args, data, opened)
	err = t.RaftTransport.InstallSnapshot(to.ID, to.Address, args, resp, snapshot)
	t.followers.EndSnapshot(to.ID, snapshot, err)
	return err
}

// refusedAsOutdated tells of snapshots that a follower refused, by their index.
func (t *snapshotGuard) refusedAsOutdated() <-chan uint64 { return t.outdated }

// interceptRPC answers a call instead of raft if it brings a snapshot that must not be installed.
func (t *snapshotGuard) interceptRPC(call raft.RPC) bool {
	request, ok := call.Command.(*raft.InstallSnapshotRequest)
	if !ok {
		if t.wantsSnapshot(call) {
			return true
		}
		t.skipSnapshotted(call)
		return false
	}
	verdict := t.judgeInstall(request)
	if err := checkRoom(request, t.storage.snapshotRoom()); err != nil && (verdict == installIt || verdict == storeIt) {
		t.log.Error("a snapshot was refused", "error", err)
		transport.RefuseRaft(call, err)
		return true
	}
	switch verdict {
	case installIt:
		return false
	case storeIt:
		t.drains.Go(func() {
			err := t.storeState(request, call.Reader)
			_, _ = io.Copy(io.Discard, call.Reader) // or the connection would be out of step
			call.Respond(&raft.InstallSnapshotResponse{Term: request.Term, Success: err == nil}, err)
		})
		return true
	}
	t.log.Warn("a snapshot was not installed: this node has more", "snapshot", request.LastLogIndex, "applied", t.fsm.AppliedIndex(), "in_log", verdict == haveIt)
	t.drains.Go(func() { // the stream is read to its end, or the connection would be out of step
		_, err := io.Copy(io.Discard, call.Reader)
		call.Respond(&raft.InstallSnapshotResponse{Term: request.Term, Success: verdict == haveIt}, err)
	})
	return true
}

// skipSnapshotted removes from an append what this node's snapshot holds already. Raft would look
// for those entries in the log, which may have let them go, and refuse the append and all earlier
// ones (hashicorp/raft issue 86). That can stall a leader which needs this node for its majority.
// The last of the entries is compared here instead, and the rest goes on without a previous entry.
func (t *snapshotGuard) skipSnapshotted(call raft.RPC) {
	r, ok := call.Command.(*raft.AppendEntriesRequest)
	if !ok || r.PrevLogEntry == 0 && len(r.Entries) == 0 || r.PrevLogEntry >= t.consensus.LastIndex() {
		return
	}
	_, snapshot := t.consensus.logAndSnapshotPositions()
	if snapshot.Index == 0 || r.PrevLogEntry > snapshot.Index {
		return
	}
	held := min(uint64(len(r.Entries)), snapshot.Index-r.PrevLogEntry)
	last := logPosition{r.PrevLogTerm, r.PrevLogEntry}
	if held > 0 {
		last = logPosition{r.Entries[held-1].Term, r.Entries[held-1].Index}
	}
	same := last == snapshot
	if last.Index < snapshot.Index {
		within, known, err := t.storage.sharesHistory(transport.HistoryRequest{Index: last.Index, Term: last.Term})
		same = within && known && err == nil // in doubt, raft decides
	}
	if same {
		r.PrevLogEntry = 0
		r.PrevLogTerm = 0
		r.Entries = r.Entries[held:]
	}
}

// installVerdict is what becomes of a snapshot.
type installVerdict int

const (
	installIt installVerdict = iota
	// haveIt: the log holds its last entry, and so everything before, or this node has the
	// same snapshot. The leader goes on after it.
	haveIt
	// tooOld: more is there, or is being applied, and raft could not go on after that
	// entry, which the log lacks. The leader takes and sends a newer one.
	tooOld
	// storeIt: the log goes on after it, and the state is to be built of it.
	storeIt
)

func (t *snapshotGuard) judgeInstall(request *raft.InstallSnapshotRequest) installVerdict {
	if term, err := t.logs.GetUint64([]byte(raftlog.KeyTerm)); err != nil || request.Term < term {
		return installIt // raft refuses a leader of the past, and tells it the term
	}
	if t.fsm.Incomplete() != nil {
		return t.judgeState(request)
	}
	first, last, err := t.logs.Bounds()
	if err != nil {
		return installIt // raft meets the same error
	}
	applied := t.fsm.AppliedIndex()
	if first <= applied+1 { // else entries are missing between the two, which a snapshot repairs
		var entry raft.Log
		if err := t.logs.GetLog(request.LastLogIndex, &entry); err == nil && entry.Term == request.LastLogTerm {
			return haveIt
		}
		if _, own := t.consensus.logAndSnapshotPositions(); own == (logPosition{request.LastLogTerm, request.LastLogIndex}) && own.Index <= applied {
			return haveIt
		}
	}
	if t.replayer.isReplaying() { // only what is applied is compared with the history of a snapshot
		return tooOld
	}
	if request.LastLogIndex < applied || request.LastLogIndex == applied && last > applied {
		return tooOld
	}
	return installIt
}

// wantsSnapshot refuses entries while there is no state that they could be applied to, as
// if the log had none: the leader sends a snapshot instead. Heartbeats pass.
func (t *snapshotGuard) wantsSnapshot(call raft.RPC) bool {
	r, ok := call.Command.(*raft.AppendEntriesRequest)
	if !ok || t.fsm.Incomplete() == nil || r.Term < t.consensus.CurrentTerm() || r.PrevLogEntry == 0 && len(r.Entries) == 0 {
		return false
	}
	if err := t.life.Err(); err != nil { // one has come
		transport.RefuseRaft(call, err)
		return true
	}
	call.Respond(&raft.AppendEntriesResponse{Term: r.Term}, nil)
	return true
}

// judgeState judges a snapshot that is to replace a damaged state.
func (t *snapshotGuard) judgeState(request *raft.InstallSnapshotRequest) installVerdict {
	begins, _, err := t.storage.newestSnapshot()
	if err != nil || request.LastLogIndex < begins {
		return tooOld
	}
	var entry raft.Log
	if request.LastLogIndex == begins || t.logs.GetLog(request.LastLogIndex, &entry) == nil && entry.Term == request.LastLogTerm {
		return storeIt
	}
	return installIt
}

// storeState stores a snapshot for the next start, and starts over: raft would install it
// and empty the log.
func (t *snapshotGuard) storeState(request *raft.InstallSnapshotRequest, content io.Reader) error {
	sink, err := t.fsm.SnapshotStore().Create(request.SnapshotVersion, request.LastLogIndex, request.LastLogTerm, raft.DecodeConfiguration(request.Configuration), request.ConfigurationIndex, nil)
	if err != nil {
		return err
	}
	received, err := io.Copy(sink, content)
	if err == nil && received != request.Size {
		err = fmt.Errorf("a snapshot of %d bytes ends after %d", request.Size, received)
	}
	if err != nil {
		return errors.Join(err, sink.Cancel())
	}
	if err := sink.Close(); err != nil {
		return err
	}
	t.life.requestRestart(fmt.Errorf("%w: a snapshot up to entry %d has come", fsm.ErrIncomplete, request.LastLogIndex))
	return nil
}
