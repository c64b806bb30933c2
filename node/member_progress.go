package node

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// Each node remembers how far every other member had come, so that one that comes
// back with an older copy of its disk is told. It learns that from the reports, some
// a second, so that what a member did last may be missing.

// memberProgress is how far a process of a member had come.
type memberProgress = transport.Memory

// rememberInterval is how often the progress of the members is written. A crash of the machine may
// lose what was written last: that needs a second fault to matter.
const rememberInterval = time.Second

// progressStore remembers how far each other member had come, so that one which returns with an older disk can be
// told.
type progressStore struct {
	saving  sync.Mutex // held while the file is written
	mu      sync.Mutex
	path    string
	members map[string]memberProgress
	changed bool
	urgent  bool // a member has started
	written time.Time
}

// load reads what earlier processes remembered. A file that cannot be read is begun
// anew: what was in it helps others, and is not needed by this node.
func (m *progressStore) load(dir string) (err error) {
	m.path = filepath.Join(dir, recovery.MemoriesFile)
	m.members, err = recovery.Memories(dir)
	if m.members == nil {
		m.members = map[string]memberProgress{}
	}
	return err
}

// note takes what a member says of itself.
func (m *progressStore) note(r gossip.Report) {
	if r.Process == 0 { // of a version that does not say
		return
	}
	now := memberProgress{Starts: r.Starts, Process: r.Process, Term: r.Term, TipTerm: r.TipTerm, TipIndex: r.TipIndex}
	m.mu.Lock()
	defer m.mu.Unlock()
	id := r.Of()
	before, known := m.members[id]
	if now == before {
		return
	}
	if now.Process != before.Process {
		if known && (now.Starts <= before.Starts || now.Term < before.Term || (logPosition{now.TipTerm, now.TipIndex}).less(logPosition{before.TipTerm, before.TipIndex})) {
			return // it has less than it had: what it had counts until it has caught up
		}
		m.urgent = true
	}
	m.members[id] = now
	m.changed = true
}

// of is what is remembered of a member; nil if nothing is.
func (m *progressStore) of(id string) *memberProgress {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known, ok := m.members[id]; ok {
		return &known
	}
	return nil
}

// save writes what has changed, if it is time. Members that are none any more are
// forgotten. It holds nobody up while it waits for the disk, but for another save.
func (m *progressStore) save(members map[string]bool, files *disk.Files) error {
	m.saving.Lock()
	defer m.saving.Unlock()
	raw, write, err := m.due(members)
	if raw == nil || err != nil {
		return err
	}
	if err = files.Check(); err == nil {
		err = write(m.path, append(raw, '\n'))
	}
	if err != nil {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.changed = true
		m.urgent = true
		return err
	}
	return nil
}

// due is what is to be written, and how; nil if nothing is.
func (m *progressStore) due(members map[string]bool) (raw []byte, write func(string, []byte) error, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.changed || !m.urgent && time.Since(m.written) < rememberInterval {
		return nil, nil, nil
	}
	for id := range m.members {
		if len(members) > 0 && !members[id] {
			delete(m.members, id)
		}
	}
	if raw, err = json.Marshal(m.members); err != nil {
		return nil, nil, fmt.Errorf("encode how far the other members are: %w", err)
	}
	write = replaceFile
	if m.urgent {
		write = datadir.WriteFile
	}
	m.changed = false
	m.urgent = false
	m.written = time.Now()
	return raw, write, nil
}

// replaceFile replaces a small file in one step, and leaves it to the operating system
// when it reaches the disk.
func replaceFile(path string, content []byte) error {
	if err := os.WriteFile(path+".tmp", content, 0o600); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := os.Rename(path+".tmp", path); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// progressKeeper remembers how far the other members had come, and compares what they remember of this member
// with what it had when it started.
type progressKeeper struct {
	*nodeInfo
	files   *disk.Files
	logs    *raftlog.Store
	raftNet *transport.RaftTransport

	consensus *consensusState
	gate      interface{ recordLogDeficit(d logDeficit) error }

	// Its own state.
	others  progressStore
	atStart startState
}

// keepSavingProgress writes the progressStore to disk until the node stops. If the disk hangs, only this loop
// waits.
func (k *progressKeeper) keepSavingProgress() {
	for range timing.NowAndTicks(k.ctx, k.cfg.SyncInterval) {
		if err := k.others.save(k.consensus.memberSet(), k.files); err != nil && k.files.Lost() == nil {
			k.log.Warn("how far the other members are was not kept", "error", err)
		}
		k.idle.wait(k.ctx)
	}
}

// compareRememberedProgress compares what another node remembers of this member with what it had when this
// process started. It returns an error if the answer was not kept, and is called again
// then.
func (k *progressKeeper) compareRememberedProgress(p peer) error {
	m := p.Remembers
	if m == nil || m.Process == k.process {
		return nil
	}
	older := m.Starts >= k.atStart.starts.Load()
	then := logPosition{m.TipTerm, m.TipIndex}
	if !older && !k.atStart.logPosition.less(then) {
		return nil
	}
	if err := k.raftNet.EnterTerm(k.ctx, m.Term+1); err != nil {
		return fmt.Errorf("enter a term that this member has not voted in: %w", err)
	}
	if !older && !k.consensus.lastLogPosition().less(then) {
		return nil // it has caught up since
	}
	why := fmt.Sprintf("%s remembers that it had come to %v, and its disk had %v when it started", p.NodeID, then, k.atStart.logPosition)
	if older {
		why = fmt.Sprintf("%s remembers a later start of it: its disk is an older copy", p.NodeID)
	}
	// The other node may not have heard of the last that this one had.
	if err := k.gate.recordLogDeficit(logDeficit{Position: then, Leader: true, Why: why}); err != nil {
		return err
	}
	if older { // what is remembered from now on is of this process
		return k.countStart(m.Starts + 1)
	}
	return nil
}

// startState is where this member's log ended when its process started, and how often the member has been started,
// this time included.
type startState struct {
	logPosition logPosition
	starts      atomic.Uint64
}

// countStart keeps the number of this process.
func (k *progressKeeper) countStart(number uint64) error {
	if err := k.logs.SetUint64([]byte(raftlog.KeyStarts), number); err != nil {
		return fmt.Errorf("count the start: %w", err)
	}
	k.atStart.starts.Store(number)
	return nil
}

// loadStartState reads where this member's log ended and what it remembers of the others, and counts the start.
func (k *progressKeeper) loadStartState() error {
	k.atStart.logPosition = k.consensus.lastLogPosition()
	starts, err := k.logs.GetUint64([]byte(raftlog.KeyStarts))
	if err != nil {
		return fmt.Errorf("read the number of starts: %w", err)
	}
	if err := k.countStart(starts + 1); err != nil {
		return err
	}
	if err := k.others.load(k.cfg.DataDir); err != nil {
		k.log.Warn("what this node remembers of others is lost", "error", err)
	}
	return nil
}

// starts is how often this member has been started, this time included.
func (k *progressKeeper) starts() uint64 { return k.atStart.starts.Load() }

// noteReport takes what another member says of itself.
func (k *progressKeeper) noteReport(r gossip.Report) { k.others.note(r) }

// remembered is how far another member had come, or nil if that is not known.
func (k *progressKeeper) remembered(id string) *memberProgress { return k.others.of(id) }
