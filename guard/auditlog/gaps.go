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

// keyUnmarked has the gaps that Options.Lines has not been able to write yet.
var keyUnmarked = []byte{'u'}

func seconds(id uint64) uint64 { return id / idsPerSecond }

// drop counts entries that were given the ids from first to last, or would have been. The caller holds mu.
func (l *Log) drop(entries int, first, last uint64) {
	l.dropped.Add(uint64(entries))
	l.gaps = withGap(l.gaps, v1.AuditGap{Cause: v1.GapDropped, From: seconds(first), Until: seconds(last), Reads: uint64(entries)})
}

// withGap adds a gap to others, and joins it with the last one if they have one cause.
func withGap(gaps []v1.AuditGap, gap v1.AuditGap) []v1.AuditGap {
	n := len(gaps)
	if n == 0 || gaps[n-1].Cause != gap.Cause {
		return append(gaps, gap)
	}

	last := &gaps[n-1]
	last.From, last.Until, last.Reads = min(last.From, gap.From), max(last.Until, gap.Until), last.Reads+gap.Reads
	return gaps
}

// encodeGap returns the JSON of the record that stands for a gap.
func encodeGap(node string, at uint64, gap v1.AuditGap) []byte {
	data, _ := json.Marshal(v1.AuditRecord{Node: node, AskedAt: at, Claims: []assertion.Hash{}, Gap: &gap}) // texts and numbers always encode
	return data
}

// takeGaps returns the entries for the gaps that are not stored yet. The caller holds mu.
func (l *Log) takeGaps() (entries []Entry) {
	for _, gap := range l.gaps {
		l.last = max(l.now(), l.last+1)
		entries = append(entries, Entry{ID: l.last, Agent: gapAgent, Data: encodeGap("", seconds(l.last), gap), gap: &gap})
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
			l.gaps = withGap(l.gaps, *e.gap)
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

	if err := errors.Join(l.db.Set(keyOpen, nil, pebble.NoSync), l.resumeLines()); err != nil {
		return fmt.Errorf("write the audit log: %w", err)
	}
	l.sync()
	return nil
}

// resumeLines tells Options.Lines what the last process may have left out of its file.
func (l *Log) resumeLines() error {
	if l.options.Lines == nil {
		return nil
	}

	var gaps []v1.AuditGap
	if stored, closer, err := l.db.Get(keyUnmarked); err == nil {
		if err := errors.Join(json.Unmarshal(stored, &gaps), closer.Close()); err != nil {
			return err
		}
		l.keepsUnmarked.Store(true)
	}
	for _, gap := range l.gaps {
		if gap.Cause == v1.GapInterrupted {
			gaps = append(gaps, gap)
		}
	}

	l.options.Lines.resume(l.options.Node, gaps)
	return nil
}

// hasUnmarked reports whether keepUnmarked has anything to do.
func (l *Log) hasUnmarked() bool {
	return l.options.Lines != nil && (l.keepsUnmarked.Load() || len(l.options.Lines.unmarked()) > 0)
}

// keepUnmarked stores the gaps of Options.Lines for the next process, and deletes them once they are in its file.
func (l *Log) keepUnmarked(db *pebble.DB) error {
	if !l.hasUnmarked() {
		return nil
	}

	gaps := l.options.Lines.unmarked()
	l.keepsUnmarked.Store(len(gaps) > 0)
	if len(gaps) == 0 {
		return db.Delete(keyUnmarked, pebble.NoSync)
	}
	stored, _ := json.Marshal(gaps) // texts and numbers always encode
	return db.Set(keyUnmarked, stored, pebble.NoSync)
}
