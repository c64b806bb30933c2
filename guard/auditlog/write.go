package auditlog

import (
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// The writer waits for entriesPerCommit entries, but for no longer than gatherFor.
const (
	entriesPerCommit = 256
	gatherFor        = 250 * time.Millisecond
)

// syncWithin is how long an entry may wait for the disk. Until then even the end of the process loses it.
const syncWithin = time.Second

func (l *Log) now() uint64 { return uint64(max(l.options.Now().UnixMicro(), 0)) }

// Record queues an entry and returns its id. It never waits: if the queue is
// full, or the log is paused, the entry is dropped, and ok is false.
func (l *Log) Record(agent string, data []byte) (id uint64, ok bool) {
	paused, now := l.paused(), l.now()

	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return 0, false
	}
	if paused || len(l.queue) == l.options.Queue {
		l.drop(1, now, now)
		return 0, false
	}

	l.last = max(now, l.last+1)
	l.queue = append(l.queue, Entry{ID: l.last, Agent: agent, Data: data})
	if len(l.queue) == 1 {
		signal(l.nonEmpty)
	}
	if len(l.queue) == min(entriesPerCommit, l.options.Queue) {
		signal(l.full)
	}
	return l.last, true
}

// signal leaves a token in a channel, unless one is there already.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (l *Log) paused() bool { return l.options.Paused != nil && l.options.Paused() }

// Dropped counts the entries that found the queue full, or the log paused then or
// when they were to be written.
func (l *Log) Dropped() uint64 { return l.dropped.Load() }

// write is the goroutine behind Record.
func (l *Log) write() {
	defer l.flush()

	var syncDue <-chan time.Time
	for {
		if syncDue == nil && l.hasUnmarked() {
			syncDue = time.After(syncWithin)
		}

		select {
		case <-l.nonEmpty:
			if syncDue == nil {
				syncDue = time.After(syncWithin - gatherFor) // which it may be busy gathering for
			}
		case <-syncDue:
			syncDue = nil
			l.flush()
			l.sync()
			continue
		case <-l.closing:
			return
		}

		select {
		case <-time.After(gatherFor):
		case <-l.full:
		case <-l.closing:
			return
		}
		l.flush()
	}
}

// sync makes what is written durable.
func (l *Log) sync() {
	l.writing.Lock()
	defer l.writing.Unlock()
	if l.db == nil || l.paused() {
		return
	}

	// Pebble ends the process if a sync fails that Commit waits for.
	batch := l.db.NewBatch()
	defer batch.Close()
	err := errors.Join(l.keepUnmarked(l.db), batch.LogData(nil, nil), l.db.ApplyNoSyncWait(batch, pebble.Sync))
	if err == nil {
		err = batch.SyncWait()
	}
	if err != nil {
		l.options.Logger.Error("the audit log could not be synced, so its newest entries may be lost", "error", err)
	}
}

// flush writes the entries that are queued, and the gaps.
func (l *Log) flush() {
	l.writing.Lock()
	defer l.writing.Unlock()

	l.mu.Lock()
	queued := append(l.queue, l.takeGaps()...)
	l.queue = nil
	l.mu.Unlock()

	// trim sees only what is committed, so a commit must not exceed the bound by itself.
	for entries := range slices.Chunk(queued, min(entriesPerCommit, l.options.MaxEntries)) {
		if l.db == nil || l.paused() {
			l.lose(entries)
			continue
		}
		if err := l.commit(entries); err != nil {
			l.options.Logger.Error("audit entries were lost", "entries", len(entries), "error", err)
		}
	}
}

// commit stores entries, and removes the oldest ones to make room. The new ones are stored even if that fails.
func (l *Log) commit(entries []Entry) error {
	batch := l.db.NewBatch()
	defer batch.Close()

	for _, e := range entries {
		if err := l.put(batch, e); err != nil {
			l.lose(entries)
			return err
		}
	}

	removed, trimmed, trimErr := l.trim(batch, l.count+len(entries)-l.options.MaxEntries)
	if err := batch.Commit(pebble.NoSync); err != nil {
		l.lose(entries)
		return err
	}

	l.count += len(entries) - removed
	l.trimmed.Store(trimmed)
	return trimErr
}

func (l *Log) put(to pebble.Writer, e Entry) error {
	if l.redact != nil && e.Agent != gapAgent {
		e.Data = l.redact(e.Data)
	}

	value := append(binary.AppendUvarint(nil, uint64(len(e.Agent))), e.Agent...)
	if err := to.Set(entryKey(e.ID), append(value, e.Data...), pebble.NoSync); err != nil {
		return err
	}
	if e.Agent == "" {
		return nil
	}
	return to.Set(agentKey(e.Agent, e.ID), nil, pebble.NoSync)
}

// trim adds the removal of the oldest entries to a batch. It returns how many those are, and the id up to which
// all entries will then be gone.
func (l *Log) trim(batch *pebble.Batch, excess int) (removed int, trimmed uint64, _ error) {
	trimmed = l.trimmed.Load()
	if excess <= 0 {
		return 0, trimmed, nil
	}

	var failed error
	err := l.iterate([]byte{spaceEntry}, 0, func(it *pebble.Iterator) {
		for ok := it.Last(); ok && removed < excess; ok = it.Prev() {
			failed = remove(batch, it.Key(), it.Value())
			if failed != nil {
				return
			}
			removed++
			trimmed = idOf(it.Key())
		}
	})
	return removed, trimmed, errors.Join(err, failed)
}

// remove undoes put.
func remove(batch *pebble.Batch, key, value []byte) error {
	e, err := decode(key, value)
	if err != nil {
		return err
	}

	if err := batch.Delete(key, nil); err != nil {
		return err
	}
	if e.Agent == "" {
		return nil
	}
	return batch.Delete(agentKey(e.Agent, e.ID), nil)
}
