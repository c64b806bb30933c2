package fsm

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/files/ownfiles/ownfs"
)

// ErrFailed means that applying failed or the state is damaged; nothing is
// served any more.
var ErrFailed = errors.New("the state machine has failed")

// ErrSkipped is the Response.Err of an entry whose effect was there before:
// what became of its claims is not kept.
var ErrSkipped = errors.New("the entry was applied before this process started")

// ErrReplaying means that raft hands entries over again whose effect is there.
// raft labels a snapshot with the last entry that this process was handed, and what
// is stored holds more.
var ErrReplaying = errors.New("the log is still being replayed: take the snapshot when the node has caught up")

// Options configure an FSM. The zero value has working defaults.
type Options struct {
	// FS is the file system; nil is the machine's.
	FS vfs.FS
	// CacheBytes, MemTableBytes and FirstFlushBytes are those of index.Options.
	CacheBytes      int64
	MemTableBytes   uint64
	FirstFlushBytes uint64
	// Retain is how many snapshots are kept, 2 by default.
	Retain int
	// Incomplete says that Rebuild found no snapshot to begin with.
	Incomplete bool
	// OnDamagedSnapshot, if not nil, is called when a snapshot that is to be read turns out
	// to be damaged. It must not block.
	OnDamagedSnapshot func(error)
	// OnFatal, if not nil, is called once, with the error that made the FSM fail.
	OnFatal func(error)
	// Logger is slog.Default if nil.
	Logger *slog.Logger
}

func (o Options) withDefaults() Options {
	o.FS = ownfs.Over(o.FS)
	if o.Retain == 0 {
		o.Retain = 2
	}
	if o.Logger == nil {
		o.Logger = slog.Default()
	}
	return o
}

// Response is what raft's ApplyFuture returns for an entry.
type Response struct {
	// Index is the entry's log index.
	Index uint64
	// Results are the outcomes of what a command holds, in order.
	Results []cluster.Result
	// Err is set if the entry was not applied: the FSM has failed, or the entry
	// took effect before (ErrSkipped).
	Err error
}

// FSM is the state machine of one node. Raft calls its methods from one
// goroutine; the rest may be called from any.
type FSM struct {
	options   Options
	log       *slog.Logger
	databases databases
	snapshots *SnapshotStore

	applying sync.Mutex // held while the database is written or copied

	mu      sync.RWMutex // guards db against being swapped
	db      *index.DB
	closing sync.WaitGroup // databases that were swapped out and still have views

	position     appliedHistory
	lastFromRaft atomic.Uint64                         // last entry that raft has handed over, 0 before the first
	format       atomic.Uint32                         // of the database that is served
	expiry       atomic.Pointer[expiry.State]          // of the database that is served
	skipped      atomic.Pointer[cluster.SkippedRanges] // of the database that is served
	jobs         atomic.Uint64                         // that are unfinished in the database that is served
	jobSignal    chan struct{}                         // holds an element if there has been a job since it was last emptied
	// expirySignal has a value after the setting of expiry has changed.
	expirySignal chan struct{}
	failure      atomic.Pointer[error]
	failed       chan struct{}
	replay       replayCounter
	seq          uint64 // of checkpoint folders; guarded by applying
	seqAtSwitch  uint64 // seq when the database was last replaced; guarded by applying
	members      atomic.Pointer[configuration]
	live         atomic.Uint64 // number of the database that is served, 0 while opening
	incomplete   atomic.Bool   // the state lacks what the log builds upon
}

var (
	_ raft.BatchingFSM        = (*FSM)(nil)
	_ raft.ConfigurationStore = (*FSM)(nil)
)

// Open opens or makes the state in dir. If the newest snapshot is ahead of the
// database (the process ended between receiving a snapshot and switching to
// it), the database is restored from it.
//
// Errors: index.ErrCorrupt if the disk has damaged the database; see Rebuild.
func Open(dir string, o Options) (*FSM, error) {
	o = o.withDefaults()
	f := &FSM{options: o, log: o.Logger.With("component", "fsm"), failed: make(chan struct{}), jobSignal: make(chan struct{}, 1), expirySignal: make(chan struct{}, 1)}
	f.databases = databases{fs: o.FS, dir: dir, onCorruption: f.onCorruption, options: index.Options{
		FS: o.FS, CacheBytes: o.CacheBytes, MemTableBytes: o.MemTableBytes, FirstFlushBytes: o.FirstFlushBytes, Logger: o.Logger,
	}}
	db, err := f.databases.open()
	if err != nil {
		return nil, err
	}
	f.db = db
	f.snapshots, err = openSnapshotStore(o.FS, o.FS.PathJoin(dir, snapshotsName), o.Retain, f.log)
	if err == nil {
		f.snapshots.onDamage = o.OnDamagedSnapshot
		err = f.finishInstall()
	}
	if err == nil {
		err = checkFormat(f.db)
	}
	if err == nil {
		err = f.loadMembers()
	}
	if err == nil {
		err = f.publishStored()
	}
	if err == nil {
		err = f.markLive()
	}
	if err != nil {
		if damage := f.db.Err(); damage != nil {
			f.markDamaged(f.databases.number, damage)
		}
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// markLive makes damage of the newest database fatal from here on, also damage
// that was met while it was opened.
func (f *FSM) markLive() error {
	f.live.Store(f.databases.number)
	return f.db.Err()
}

// onCorruption is called when a database is found damaged. If that database is not live yet, the restore fails. If
// it has been replaced, only the reads that still use it fail.
func (f *FSM) onCorruption(number uint64, err error) {
	if f.live.Load() == number {
		f.markDamaged(number, err)
		f.fail(err)
	}
}

// finishInstall restores the newest snapshot if the database does not reach it.
func (f *FSM) finishInstall() error {
	newest, err := f.snapshots.newest()
	if err != nil || newest == nil {
		return err
	}
	f.StoreConfiguration(newest.ConfigurationIndex, newest.Configuration)
	if f.options.Incomplete {
		f.incomplete.Store(true)
		return nil
	}
	applied, err := f.stored()
	if err != nil || applied.Index >= newest.Index {
		return err
	}
	f.log.Info("finishing the installation of a snapshot", "snapshot", newest.ID, "applied", applied.Index)
	_, reader, err := f.snapshots.Open(newest.ID)
	if err != nil {
		return fmt.Errorf("%w: %w", index.ErrCorrupt, err)
	}
	err = errors.Join(f.Restore(reader), reader.Close())
	if other := (*Contradiction)(nil); errors.As(err, &other) { // it is gone; a leader that has that history will send it again
		f.log.Error("a snapshot of another history was not installed", "snapshot", newest.ID, "error", err)
		return nil
	}
	return err
}

// loadMembers takes the configuration from the database, if it is newer than that of
// the newest snapshot.
func (f *FSM) loadMembers() error {
	v, err := f.db.View()
	if err != nil {
		return err
	}
	defer v.Close()
	m, err := v.Members()
	if known, _ := f.Configuration(); err == nil && m.Index > known {
		f.StoreConfiguration(m.Index, raft.DecodeConfiguration(m.Encoded))
	}
	return err
}

// stored is the applied entry as the database has it.
func (f *FSM) stored() (cluster.Applied, error) {
	v, err := f.db.View()
	if err != nil {
		return cluster.Applied{}, err
	}
	defer v.Close()
	return v.Applied(), nil
}

// publishStored tells waiters and readers what the database holds.
func (f *FSM) publishStored() error {
	v, err := f.db.View()
	if err != nil {
		return err
	}
	defer v.Close()
	f.format.Store(uint32(v.Format()))
	f.expiry.Store(new(v.Expiry()))
	f.skipped.Store(new(v.SkippedRanges()))
	f.noteWork(v.Work())
	f.position.reset(appliedState{v.Applied().Index, v.Digest(), v.Count()})
	return nil
}

// Close closes the state. Open views delay it.
func (f *FSM) Close() error {
	f.mu.Lock()
	db := f.db
	f.db = nil
	f.mu.Unlock()
	f.closing.Wait()
	if db == nil {
		return nil
	}
	var err error
	if f.Failed() == nil {
		err = db.Flush() // the next start has nothing to replay
	}
	return errors.Join(err, db.Close())
}

// SnapshotStore is the store that raft must use with this FSM.
func (f *FSM) SnapshotStore() raft.SnapshotStore { return f.snapshots }

// SnapshotFolder is where the store keeps its snapshots.
func (f *FSM) SnapshotFolder() string { return f.snapshots.dir }

// View opens a view of the newest applied state; close it.
func (f *FSM) View() (*index.View, error) {
	if err := f.serving(); err != nil {
		return nil, err
	}
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.db == nil {
		return nil, index.ErrClosed
	}
	v, err := f.db.View()
	if err != nil {
		return nil, err
	}
	return v, nil
}

// Signers returns who has signed an entry, in the newest applied state; nobody if
// it is not there.
func (f *FSM) Signers(e assertion.Entry) ([]assertion.AgentID, error) {
	if err := f.serving(); err != nil {
		return nil, err
	}
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.db == nil {
		return nil, index.ErrClosed
	}
	return f.db.Signers(e)
}

// AppliedIndex is the log index up to which entries have taken effect.
func (f *FSM) AppliedIndex() uint64 { return f.position.applied() }

// Format is the cluster version, as applied here. It never
// falls.
func (f *FSM) Format() uint16 { return uint16(f.format.Load()) }

// Jobs returns the number of unfinished background jobs. Further log entries, made by EncodeSlice, each do a part
// of one (see index/work.go).
func (f *FSM) Jobs() uint64 { return f.jobs.Load() }

// WaitJob waits until there is a job, or ctx ends. It serves one caller at a time.
func (f *FSM) WaitJob(ctx context.Context) error {
	for f.Jobs() == 0 && ctx.Err() == nil {
		select {
		case <-f.jobSignal:
		case <-ctx.Done():
		}
	}
	return context.Cause(ctx)
}

func (f *FSM) noteWork(w cluster.Work) {
	f.jobs.Store(w.Jobs)
	if w.Jobs > 0 {
		signal(f.jobSignal)
	}
}

// ExpirySetting is the state of expiry as of the last change of its setting, or later. It never waits.
func (f *FSM) ExpirySetting() expiry.State {
	if state := f.expiry.Load(); state != nil {
		return *state
	}
	return expiry.State{}
}

// WaitExpirySetting waits until the setting of expiry may have changed, or ctx ends. It serves one caller at a time.
func (f *FSM) WaitExpirySetting(ctx context.Context) {
	select {
	case <-f.expirySignal:
	case <-ctx.Done():
	}
}

// signal wakes whoever waits on a channel with room for one value, now or next.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// WaitApplied waits until the entry at a log index has taken effect, ctx ends,
// or the FSM has failed.
func (f *FSM) WaitApplied(ctx context.Context, index uint64) error {
	return f.position.wait(ctx, index, f.failed, f.Failed)
}

// Current returns the applied index with the digest and count of exactly that
// index.
func (f *FSM) Current() (index uint64, digest assertion.Hash, count uint64) {
	return f.position.current()
}

// DigestAt returns the digest as it was after a log index, for the last few
// thousand entries.
func (f *FSM) DigestAt(index uint64) (assertion.Hash, bool) { return f.position.digestAt(index) }

// Failed is the error that made the FSM fail, nil while it works. It wraps
// ErrFailed.
func (f *FSM) Failed() error {
	if p := f.failure.Load(); p != nil {
		return *p
	}
	return nil
}

// fail records the first failure.
func (f *FSM) fail(err error) {
	err = fmt.Errorf("%w: %w", ErrFailed, err)
	if !f.failure.CompareAndSwap(nil, &err) {
		return
	}
	close(f.failed)
	f.log.Error("the state machine has failed and serves nothing any more", "error", err)
	if f.options.OnFatal != nil {
		f.options.OnFatal(err)
	}
}

// Metrics are those of the live database, nil when it is closed.
func (f *FSM) Metrics() *pebble.Metrics {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.db == nil {
		return nil
	}
	return f.db.Metrics()
}

// Commits is how many batches the live database has committed since it was
// opened, 0 when it is closed.
func (f *FSM) Commits() uint64 {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.db == nil {
		return 0
	}
	return f.db.Commits()
}

// usable says whether the goroutine that applies may touch the database.
func (f *FSM) usable() error {
	if err := f.Failed(); err != nil {
		return err
	}
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.db == nil {
		return index.ErrClosed
	}
	return nil
}

// Replaying tells whether raft hands over entries whose effect is there: it begins
// after the newest snapshot when the process starts.
func (f *FSM) Replaying() bool {
	handed := f.lastFromRaft.Load()
	return handed != 0 && handed < f.AppliedIndex()
}
