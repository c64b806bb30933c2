package node

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
)

// What a member has promised is in its log. If the disk has damaged only the state, the
// member keeps its log and its vote, and the state is built anew: of a snapshot of its own
// and the log, or of a snapshot that it has the leader send. It does not lead meanwhile.

// openState opens the state, and builds it anew if it is damaged. The log is open.
func (st *storage) openState() error {
	memTable, firstFlush := staggeredFlushSizes(st.cfg.MemTableBytes, st.id)
	options := fsm.Options{
		FS: st.files.HoldingFS(), Logger: st.log, CacheBytes: st.cfg.CacheBytes, MemTableBytes: memTable, FirstFlushBytes: firstFlush, OnFatal: st.stateFailed, OnDamagedSnapshot: st.snapshotDamaged,
	}
	dir := st.cfg.statePath()
	first, _, err := st.logs.Bounds()
	if err != nil {
		return fmt.Errorf("look at the raft log: %w", err)
	}
	st.fsm, err = fsm.Open(dir, options)
	if errors.Is(err, index.ErrCorrupt) {
		st.metrics.countDamage(damagedState)
		st.log.Error("the disk has damaged the state: it is built anew of a snapshot and the log", "error", err)
		complete, failed := fsm.Rebuild(dir, options, first)
		if failed != nil {
			return fmt.Errorf("build the state in %s anew: %w", dir, failed)
		}
		options.Incomplete = !complete
		if !complete {
			st.log.Error("the log does not lead on from a snapshot that is whole: the state comes from the leader")
		}
		if !complete && st.cfg.Alone {
			return fmt.Errorf("the state in %s and its snapshots are damaged: restore a backup into another folder, and keep this one: %w", dir, err)
		}
		st.fsm, err = fsm.Open(dir, options)
	}
	if err != nil {
		return fmt.Errorf("open the state in %s: %w", dir, err)
	}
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

// floorState is the node's state as package floor sees it.
type floorState struct{ fsm *fsm.FSM }

func (s floorState) Format() uint16 { return s.fsm.Format() }

// DataFormat relies on the order in which a new cluster begins: it gets its format first, and then its name.
func (s floorState) DataFormat() uint16 {
	view, err := s.fsm.View()
	if err != nil { // the state is being replaced, or has failed
		return 0
	}
	defer view.Close()
	if view.ClusterID() == "" {
		return 0
	}
	return view.Format()
}
