package auditlog

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/files/flushretry"
	"github.com/stemedb/stemedb/internal/files/openfiles"
	"github.com/stemedb/stemedb/internal/files/ownfiles/ownfs"
)

// ErrNotFound means that no entry has the wanted id; it may have been removed
// to make room.
var ErrNotFound = errors.New("no such audit entry")

// Options size a log. The zero value has working defaults.
type Options struct {
	// FS is the file system; nil is the machine's.
	FS vfs.FS
	// MaxEntries is how many entries are kept, 100,000 by default.
	MaxEntries int
	// Queue is how many entries may wait to be written, 4,096 by default.
	Queue int
	// Paused, if not nil, tells that nothing is to be written now, as when the disk
	// is full, which would end the process: entries are dropped and counted, those
	// that are queued already too, and Close leaves the files as they are.
	Paused func() bool
	// Lines, if not nil, gets the same reads from the caller. The log remembers its gaps from one process to the
	// next, and tells it the name of the Node for their records.
	Lines *Lines
	Node  string
	// Now is the clock that ids are made from; nil is time.Now.
	Now func() time.Time
	// Logger receives what goes wrong behind the answers; nil is slog.Default.
	Logger *slog.Logger
}

// Entry is one audited query.
type Entry struct {
	// ID orders entries by time: the microsecond of the query, made unique.
	ID uint64
	// Agent is who asked.
	Agent string
	// Data is what the caller keeps.
	Data []byte
	// gap is what Data says, until the entry of a gap is stored.
	gap *v1.AuditGap
}

// Log is an open log. One process at a time may have it open.
type Log struct {
	// db is replaced under both locks, and nil once it is closed.
	db      *pebble.DB
	files   sync.RWMutex // held by readers
	writing sync.Mutex   // held by writers; guards redact and count too
	redact  Redactor
	count   int
	// trimmed is an id up to which all entries are gone. Iterators end before it, because Pebble
	// would step over the tombstone of every such entry that it has not compacted yet.
	trimmed atomic.Uint64
	// steps counts the keys and tombstones that iterators have passed.
	steps atomic.Uint64

	dir     string
	options Options
	fs      ownfs.FS
	done    sync.WaitGroup
	dropped atomic.Uint64
	// keepsUnmarked says that the files have keyUnmarked.
	keepsUnmarked atomic.Bool
	// opened is the time of Open, in the form of an id.
	opened uint64
	// closeWithin is how long Close waits for the disk.
	closeWithin time.Duration

	mu     sync.Mutex    // guards the next four
	gaps   []v1.AuditGap // that are not stored yet
	queue  []Entry       // in the order of their ids
	last   uint64        // newest id given out
	closed bool
	// These wake the writer: the queue has an entry, it has enough for a commit, or the log is being closed.
	nonEmpty, full, closing chan struct{}
}

// The keyspace: newest first, since ids are inverted.
const (
	spaceEntry = 'e' // ^id → length of agent, agent, data
	spaceAgent = 'a' // agent 0 ^id, for an entry that has an agent
)

func entryKey(id uint64) []byte { return binary.BigEndian.AppendUint64([]byte{spaceEntry}, ^id) }

func agentPrefix(agent string) []byte { return append(append([]byte{spaceAgent}, agent...), 0) }

func agentKey(agent string, id uint64) []byte {
	return binary.BigEndian.AppendUint64(agentPrefix(agent), ^id)
}

func idOf(key []byte) uint64 { return ^binary.BigEndian.Uint64(key[len(key)-8:]) }

// Open opens or makes the log in dir.
func Open(dir string, o Options) (*Log, error) {
	if o.MaxEntries == 0 {
		o.MaxEntries = 100_000
	}
	if o.Queue == 0 {
		o.Queue = 4096
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Logger == nil {
		o.Logger = slog.Default()
	}
	l := &Log{dir: dir, fs: ownfs.Over(o.FS), options: o, closeWithin: closeLimit}
	l.opened = l.now()
	l.nonEmpty, l.full, l.closing = make(chan struct{}, 1), make(chan struct{}, 1), make(chan struct{})
	if err := l.cleanUpSwap(); err != nil {
		return nil, fmt.Errorf("open the audit log in %s: %w", dir, err)
	}
	if err := l.load(dir); err != nil {
		if err := l.beginAnew(dir, err); err != nil {
			return nil, err
		}
	}
	if err := l.markOpen(); err != nil {
		return nil, errors.Join(err, l.db.Close())
	}

	if len(l.gaps) > 0 {
		signal(l.nonEmpty)
	}
	l.done.Go(l.write)
	return l, nil
}

func (l *Log) openFiles(dir string) (*pebble.DB, error) {
	options := &pebble.Options{
		FS: privateFolders{l.fs}, MemTableSize: 4 << 20, CacheSize: 4 << 20, FormatMajorVersion: pebble.FormatValueSeparation, Logger: quiet{},
		MaxOpenFiles: openfiles.OfProcess().Audit,
	}
	flushretry.Install(options)
	return pebble.Open(dir, options)
}

// privateFolders keeps other users of the machine out of the folders that Pebble makes.
type privateFolders struct{ vfs.FS }

// MkdirAll implements vfs.FS.
func (p privateFolders) MkdirAll(dir string, _ fs.FileMode) error { return p.FS.MkdirAll(dir, 0o700) }

// load opens the files, and learns which entries there are.
func (l *Log) load(dir string) (err error) {
	l.db, err = l.openFiles(dir)
	if err != nil {
		return fmt.Errorf("open the audit log in %s: %w", dir, err)
	}

	l.count = 0
	var oldest uint64
	err = l.walk([]byte{spaceEntry}, 0, func(key, _ []byte) bool {
		oldest = idOf(key)
		l.last = max(l.last, oldest)
		l.count++
		return true
	})
	if err != nil {
		return errors.Join(err, l.db.Close())
	}

	// Version 0.8 also wrote an agent's key for each entry without an agent, which trim would leave behind.
	if err := l.db.DeleteRange(agentPrefix(""), []byte{spaceAgent, 1}, pebble.NoSync); err != nil {
		return errors.Join(err, l.db.Close())
	}

	l.trimmed.Store(max(oldest, 1) - 1)
	return nil
}

// beginAnew puts a log that cannot be opened aside: a damaged one must not keep its
// node down. If a new one cannot be opened either, the reason lies elsewhere, and the
// old one stays.
func (l *Log) beginAnew(dir string, damage error) error {
	aside := dir + damagedInfix + l.options.Now().UTC().Format("20060102T150405Z")
	if err := l.fs.Move(dir, aside); err != nil {
		return damage
	}
	if err := l.load(dir); err != nil {
		return errors.Join(damage, l.fs.RemoveAll(dir), l.fs.Move(aside, dir))
	}
	l.options.Logger.Error("the audit log is damaged, and another one is begun; the damaged one is kept", "folder", aside, "error", damage)
	l.gaps = append(l.gaps, v1.AuditGap{Cause: v1.GapDamaged, Until: seconds(l.now())})
	return nil
}

func decode(key, value []byte) (Entry, error) {
	length, n := binary.Uvarint(value)
	if n <= 0 || uint64(len(value)-n) < length {
		return Entry{}, fmt.Errorf("audit entry %x is damaged", key)
	}
	rest := value[n:]
	return Entry{ID: idOf(key), Agent: string(rest[:length]), Data: append([]byte(nil), rest[length:]...)}, nil
}

// Get returns the entry of an id, or ErrNotFound.
func (l *Log) Get(id uint64) (Entry, error) {
	l.flush()

	l.files.RLock()
	defer l.files.RUnlock()
	if l.db == nil {
		return Entry{}, errUnavailable
	}
	return l.get(id)
}

func (l *Log) get(id uint64) (Entry, error) {
	value, closer, err := l.db.Get(entryKey(id))
	if errors.Is(err, pebble.ErrNotFound) {
		return Entry{}, ErrNotFound
	}
	if err != nil {
		return Entry{}, fmt.Errorf("read the audit log: %w", err)
	}
	defer closer.Close()
	return decode(entryKey(id), value)
}

// Page returns up to limit entries, of one agent if it is not "", newest first,
// beginning with those older than before; 0 is no bound. The gaps concern every agent.
func (l *Log) Page(agent string, before uint64, limit int) ([]Entry, error) {
	l.flush()

	l.files.RLock()
	defer l.files.RUnlock()
	if l.db == nil {
		return nil, errUnavailable
	}

	entries, err := l.page(agent, before, limit)
	if err != nil || agent == "" || agent == gapAgent {
		return entries, err
	}

	gaps, err := l.page(gapAgent, before, limit)
	entries = append(entries, gaps...)
	slices.SortFunc(entries, func(a, b Entry) int { return cmp.Compare(b.ID, a.ID) })
	return entries[:min(len(entries), limit)], err
}

func (l *Log) page(agent string, before uint64, limit int) (entries []Entry, err error) {
	prefix := []byte{spaceEntry}
	if agent != "" {
		prefix = agentPrefix(agent)
	}
	var failed error
	err = l.walk(prefix, before, func(key, value []byte) bool {
		if len(entries) == limit {
			return false
		}
		var e Entry
		if agent == "" {
			e, failed = decode(key, value)
		} else if e, failed = l.get(idOf(key)); errors.Is(failed, ErrNotFound) { // removed meanwhile
			failed = nil
			return true
		}
		entries = append(entries, e)
		return failed == nil
	})
	return entries, errors.Join(err, failed)
}

// walk visits the keys of a prefix, newest first, until visit says to stop. It begins with those older than
// before; 0 is no bound.
func (l *Log) walk(prefix []byte, before uint64, visit func(key, value []byte) bool) error {
	return l.iterate(prefix, before, func(it *pebble.Iterator) {
		for ok := it.First(); ok && visit(it.Key(), it.Value()); {
			ok = it.Next()
		}
	})
}

// iterate calls use with an iterator over the keys of a prefix whose ids lie between trimmed and before. A before
// of 0 is no bound.
func (l *Log) iterate(prefix []byte, before uint64, use func(*pebble.Iterator)) error {
	newest, trimmed := before-1, l.trimmed.Load()
	if newest <= trimmed {
		return nil
	}

	it, err := l.db.NewIter(&pebble.IterOptions{
		LowerBound: binary.BigEndian.AppendUint64(slices.Clone(prefix), ^newest),
		UpperBound: binary.BigEndian.AppendUint64(slices.Clone(prefix), ^trimmed),
	})
	if err != nil {
		return fmt.Errorf("read the audit log: %w", err)
	}

	use(it)
	l.steps.Add(it.Stats().InternalStats.PointCount)
	if err := errors.Join(it.Error(), it.Close()); err != nil {
		return fmt.Errorf("read the audit log: %w", err)
	}
	return nil
}

// closeLimit is how long Close waits for the disk.
const closeLimit = 5 * time.Second

// Close writes what is queued and closes the log. While the log is paused it does
// neither, and it waits for a disk that hangs for a while only: what is left open
// then ends with the process, and may lose the newest entries.
func (l *Log) Close() error {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return nil
	}
	l.closed = true
	close(l.closing)
	l.mu.Unlock()
	if l.paused() {
		l.options.Logger.Warn("the audit log is left as it is: its disk is in trouble, or has little space")
		return nil
	}
	closed := make(chan error, 1)
	go func() {
		l.done.Wait()
		closed <- l.closeFiles()
	}()
	select {
	case err := <-closed:
		if err != nil {
			return fmt.Errorf("close the audit log: %w", err)
		}
		return nil
	case <-time.After(l.closeWithin):
		return fmt.Errorf("close the audit log: the disk has not completed that within %v, the newest entries may be lost", l.closeWithin)
	}
}

func (l *Log) closeFiles() error {
	l.writing.Lock()
	defer l.writing.Unlock()
	l.files.Lock()
	defer l.files.Unlock()
	db := l.db
	l.db = nil
	if db == nil {
		return nil
	}

	l.mu.Lock()
	complete := len(l.gaps) == 0
	l.mu.Unlock()

	var err error
	if complete { // or else the next process records a gap
		err = db.Delete(keyOpen, pebble.NoSync)
	}
	return errors.Join(err, l.keepUnmarked(db), db.Flush(), db.Close())
}

// quiet drops Pebble's chatter; its errors are returned.
type quiet struct{}

func (quiet) Infof(string, ...any)  {}
func (quiet) Errorf(string, ...any) {}
func (quiet) Fatalf(format string, args ...any) {
	panic(fmt.Sprintf("audit log: "+format, args...))
}
