package node

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"strconv"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/transport"
)

// What a member has promised is in its log. If the disk has damaged only the state, the
// member keeps its log and its vote, and the state is built anew: of a snapshot of its own
// and the log, or of a snapshot that it has the leader send. It does not lead meanwhile.

// openState opens the state, and builds it anew if it is damaged. The log is open.
func (n *Node) openState() error {
	memTable, firstFlush := staggeredFlushSizes(n.cfg.MemTableBytes, n.id)
	options := fsm.Options{
		FS: n.files.HoldingFS(), Logger: n.log, CacheBytes: n.cfg.CacheBytes, MemTableBytes: memTable, FirstFlushBytes: firstFlush, OnFatal: n.stateFailed, OnDamagedSnapshot: n.snapshotDamaged,
	}
	dir := n.cfg.statePath()
	first, _, err := n.logs.Bounds()
	if err != nil {
		return fmt.Errorf("look at the raft log: %w", err)
	}
	n.fsm, err = fsm.Open(dir, options)
	if errors.Is(err, index.ErrCorrupt) {
		n.countDamage(damagedState)
		n.log.Error("the disk has damaged the state: it is built anew of a snapshot and the log", "error", err)
		complete, failed := fsm.Rebuild(dir, options, first)
		if failed != nil {
			return fmt.Errorf("build the state in %s anew: %w", dir, failed)
		}
		options.Incomplete = !complete
		if !complete {
			n.log.Error("the log does not lead on from a snapshot that is whole: the state comes from the leader")
		}
		if !complete && n.cfg.Alone {
			return fmt.Errorf("the state in %s and its snapshots are damaged: restore a backup into another folder, and keep this one: %w", dir, err)
		}
		n.fsm, err = fsm.Open(dir, options)
	}
	if err != nil {
		return fmt.Errorf("open the state in %s: %w", dir, err)
	}
	return nil
}

// wantsSnapshot refuses entries while there is no state that they could be applied to, as
// if the log had none: the leader sends a snapshot instead. Heartbeats pass.
func (n *Node) wantsSnapshot(call raft.RPC) bool {
	r, ok := call.Command.(*raft.AppendEntriesRequest)
	if !ok || n.fsm.Incomplete() == nil || r.Term < n.raft.CurrentTerm() || r.PrevLogEntry == 0 && len(r.Entries) == 0 {
		return false
	}
	if err := n.Err(); err != nil { // one has come
		transport.RefuseRaft(call, err)
		return true
	}
	call.Respond(&raft.AppendEntriesResponse{Term: r.Term}, nil)
	return true
}

// judgeState judges a snapshot that is to replace a damaged state.
func (n *Node) judgeState(request *raft.InstallSnapshotRequest) installVerdict {
	begins, _, err := n.newestSnapshot()
	if err != nil || request.LastLogIndex < begins {
		return tooOld
	}
	var entry raft.Log
	if request.LastLogIndex == begins || n.logs.GetLog(request.LastLogIndex, &entry) == nil && entry.Term == request.LastLogTerm {
		return storeIt
	}
	return installIt
}

// storeState stores a snapshot for the next start, and starts over: raft would install it
// and empty the log.
func (n *Node) storeState(request *raft.InstallSnapshotRequest, content io.Reader) error {
	sink, err := n.fsm.SnapshotStore().Create(request.SnapshotVersion, request.LastLogIndex, request.LastLogTerm, raft.DecodeConfiguration(request.Configuration), request.ConfigurationIndex, nil)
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
	n.requestRestart(fmt.Errorf("%w: a snapshot up to entry %d has come", fsm.ErrIncomplete, request.LastLogIndex))
	return nil
}

// staggeredFlushSizes is the size of a node's memtables, up to a quarter less than what is set,
// and after how much is written it flushes first, between a sixteenth of that and
// three, which is before Pebble would by itself. Nodes apply the same log: with the
// same of both all of them would flush at the same entry, and writes would find no
// majority without a node that does.
//
// Where a node stands between least and most is by its name. Nodes of one name and
// successive numbers, as most clusters have, stand far from each other: multiples of
// the golden ratio (Knuth, The Art of Computer Programming 3, section 6.4).
func staggeredFlushSizes(memTableBytes uint64, id string) (size, firstFlush uint64) {
	name := strings.TrimRight(id, "0123456789")
	number, _ := strconv.ParseUint(id[len(name):], 10, 64) // without one 0
	hash := sha256.Sum256([]byte(name))
	fraction := binary.BigEndian.Uint64(hash[:]) + number*goldenRatio
	less, _ := bits.Mul64(memTableBytes/4, fraction)
	more, _ := bits.Mul64(memTableBytes/8, fraction)
	return memTableBytes - less, memTableBytes/16 + more
}

// goldenRatio is 2^64 over the golden ratio.
const goldenRatio = 0x9e3779b97f4a7c15
