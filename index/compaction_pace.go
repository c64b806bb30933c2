package index

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/internal/load/pace"
)

const (
	// lightWrites is the highest rate that paced flushes sustain, in bytes a second: about 2,000 claims.
	// While the processors are full they may fall behind that, which ends their pace.
	lightWrites = 4 << 20
	// backlogLevels is the number of sublevels of level 0 at which compactions, which begin at 4, are behind.
	backlogLevels = 8
	// paceWindow is how often the load is looked at while tables are written.
	paceWindow = 200 * time.Millisecond
	// These are how Pebble labels the tables that a flush and a compaction write.
	flush      vfs.DiskWriteCategory = "pebble-memtable-flush"
	compaction vfs.DiskWriteCategory = "pebble-compaction"
)

// backgroundPace cuts flushes and compactions into small slices while requests keep the machine
// busy. At full speed each takes a processor for hundreds of milliseconds, and requests queue.
// They return to full speed when work piles up, well before writes would stall, or when somebody
// waits for them. Heavy writes need flushes at full speed, but compactions still give way: the next
// one then merges more tables at once, and so rewrites the level below less often.
type backgroundPace struct {
	awaited atomic.Int32  // by how many callers
	written func() uint64 // bytes committed so far
	// busy reports whether the machine has been busy since the last call, full whether it then had hardly any time
	// to spare, and behind whether work has piled up.
	busy, full, behind func() bool
	wasFull            atomic.Bool

	mu       sync.Mutex
	lookedAt time.Time
	seen     uint64 // written at that time
	slow     bool
	heavy    bool // more than lightWrites was written
}

// hurry ends the pacing until done is called.
func (p *backgroundPace) hurry() (done func()) {
	p.awaited.Add(1)
	return func() { p.awaited.Add(-1) }
}

// yields reports whether a kind of background work has to give way now.
func (p *backgroundPace) yields(kind vfs.DiskWriteCategory, now time.Time) bool {
	if p.awaited.Load() > 0 {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if since := now.Sub(p.lookedAt); since >= paceWindow {
		written := p.written()
		p.slow = p.busy() && written > p.seen && !p.behind()
		p.wasFull.Store(p.full())
		p.heavy = float64(written-p.seen) > lightWrites*since.Seconds()
		p.lookedAt, p.seen = now, written
	}
	return p.slow && (!p.heavy || kind == compaction)
}

// behind reports whether flushes or compactions have piled up.
func (d *DB) behind() bool {
	m := d.db.Metrics()
	return m.Levels[0].Sublevels >= backlogLevels || m.MemTable.Size >= (usualMemTables+1)*d.options.MemTableBytes
}

// pacedWork is a kind of background work. Its tables share a pacer, since each alone is a short job.
type pacedWork struct {
	mu    sync.Mutex
	pacer pace.Pacer
}

func (j *pacedWork) step(full bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.pacer.Step(full)
}
