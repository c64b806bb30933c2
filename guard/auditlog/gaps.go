package auditlog

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// gapAgent is the agent of the entries that stand for gaps. No agent's id has that form.
const gapAgent = "gap"

// keyOpen is there while the log is open. Whoever finds it knows that the last process may have lost entries.
var keyOpen = []byte{'o'}

func seconds(id uint64) uint64 { return id / idsPerSecond }

// drop counts entries that were given the ids from first to last, or would have been. The caller holds mu.
func (l *Log) drop(entries int, first, last uint64) {
	l.dropped.Add(uint64(entries))
	l.extendGap(v1.AuditGap{Cause: v1.GapDropped, From: seconds(first), Until: seconds(last), Reads: uint64(entries)})
}

// extendGap joins a gap with the last one that is not stored yet, if they have one cause. The caller holds mu.
func (l *Log) extendGap(gap v1.AuditGap) {
	n := len(l.gaps)
	if n == 0 || l.gaps[n-1].Cause != gap.Cause {
		l.gaps = append(l.gaps, gap)
		return
	}

	last := &l.gaps[n-1]
	last.From, last.Until, last.Reads = min(last.From, gap.From), max(last.Until, gap.Until), last.Reads+gap.Reads
}

// takeGaps returns the entries for the gaps that are not stored yet. The caller holds mu.
func (l *Log) takeGaps() (entries []Entry) {
	for _, gap := range l.gaps {
		l.last = max(l.now(), l.last+1)
		data, _ := json.Marshal(v1.AuditRecord{AskedAt: seconds(l.last), Claims: []assertion.Hash{}, Gap: &gap}) // texts and numbers always encode
		entries = append(entries, Entry{ID: l.last, Agent: gapAgent, Data: data, gap: &gap})
	}
	l.gaps = nil
	return entries
}

// lose notes entries that could not be written. A gap among them is stored later.
func (l *Log) lose(entries []Entry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range entries {
		if e.gap != nil {
			l.extendGap(*e.gap)
		} else {
			l.drop(1, e.ID, e.ID)
		}
	}
}

// markOpen notes a gap if the last process did not close the log, and lets the next one find out the same.
func (l *Log) markOpen() error {
	_, closer, err := l.db.Get(keyOpen)
	if err == nil {
		l.gaps = append(l.gaps, v1.AuditGap{Cause: v1.GapInterrupted, From: seconds(l.last), Until: seconds(l.now())})
		err = closer.Close()
	}
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return fmt.Errorf("read the audit log: %w", err)
	}

	if err := l.db.Set(keyOpen, nil, pebble.NoSync); err != nil {
		return fmt.Errorf("write the audit log: %w", err)
	}
	l.sync()
	return nil
}
