// Package indextest stands in for a cluster in tests of the layers above it. It applies writes
// straight to a real index in memory.
package indextest

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Log treats each call of Write as one entry of a log. Calls must not overlap.
type Log struct {
	DB *index.DB
	// Entries is the index of the last entry, and Clock the time that the next one is committed at.
	Entries, Clock uint64

	expiry atomic.Pointer[expiry.State]
}

// New returns an empty Log at the newest cluster version. It is closed at the end of the test.
func New(t testing.TB, clock uint64) *Log {
	t.Helper()
	return NewAtVersion(t, clock, fsm.FormatVersion)
}

// NewAtVersion is New for a test of older data.
func NewAtVersion(t testing.TB, clock uint64, version uint16) *Log {
	t.Helper()
	db, err := index.Open("index", index.Options{FS: vfs.NewMem(), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})

	log := &Log{DB: db, Clock: clock}
	log.RaiseFormat(t, version)
	return log
}

// RaiseFormat raises the cluster version without an entry of the log.
func (l *Log) RaiseFormat(t testing.TB, format uint16) {
	t.Helper()
	batch, err := l.DB.NewBatch()
	if err != nil {
		t.Fatal(err)
	}

	if batch.Format() > format {
		t.Errorf("the index is at cluster version %d already, so it cannot be raised to %d: begin it with NewAtVersion", batch.Format(), format)
	}
	if err := errors.Join(batch.RaiseFormat(format), batch.Commit(), batch.Close()); err != nil {
		t.Fatal(err)
	}
}

// Write applies entries, and returns what became of each.
func (l *Log) Write(_ context.Context, _ cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	l.Entries++
	batch, err := l.DB.NewBatch()
	if err != nil {
		return cluster.WriteResult{}, err
	}
	defer batch.Close()
	result := cluster.WriteResult{Index: l.Entries}
	for i, entry := range entries {
		commit := assertion.Commit{Position: assertion.Position{Index: l.Entries, Offset: uint16(i)}, At: l.Clock}
		outcome, hash, err := put(batch, entry, commit)
		if err != nil {
			return cluster.WriteResult{}, err
		}
		result.Results = append(result.Results, cluster.Result{Hash: hash, Outcome: outcome})
	}
	batch.SetApplied(cluster.Applied{Index: l.Entries, Term: 1, CommittedAt: l.Clock})
	if batch.Expiry().Setting != l.ExpirySetting().Setting {
		l.expiry.Store(new(batch.Expiry()))
	}
	return result, batch.Commit()
}

// Replay applies entries of another log in one batch, as a node does that catches up.
func (l *Log) Replay(records ...assertion.Recorded[assertion.Entry]) error {
	batch, err := l.DB.NewBatch()
	if err != nil {
		return err
	}
	defer batch.Close()

	for _, r := range records {
		if _, _, err := put(batch, r.Entry, r.Commit); err != nil {
			return err
		}
		l.Entries, l.Clock = r.Commit.Index, r.Commit.At
		batch.SetApplied(cluster.Applied{Index: l.Entries, Term: 1, CommittedAt: l.Clock})
	}
	return batch.Commit()
}

// Slice does up to a number of steps of the work that earlier entries have left, and returns what is left.
func (l *Log) Slice(steps int) (cluster.Work, error) {
	l.Entries++
	batch, err := l.DB.NewBatch()
	if err != nil {
		return cluster.Work{}, err
	}
	defer batch.Close()
	batch.SetApplied(cluster.Applied{Index: l.Entries, Term: 1, CommittedAt: l.Clock})
	err = errors.Join(batch.Slice(steps), batch.Commit())
	return batch.Work(), err
}

// View opens a view of the present, which the caller closes.
func (l *Log) View() (*index.View, error) { return l.DB.View() }

// ExpirySetting is the state of expiry after the last Write that has changed its setting. It may overlap with other calls.
func (l *Log) ExpirySetting() expiry.State {
	if state := l.expiry.Load(); state != nil {
		return *state
	}
	return expiry.State{}
}

// StepSize is that of a step of expiry. It is small, so that tests have several.
func (l *Log) StepSize() int { return 16 }

// GiveWay does not pause, since no request waits.
func (l *Log) GiveWay(ctx context.Context) error { return context.Cause(ctx) }

// Expire applies a step of expiry.
func (l *Log) Expire(_ context.Context, step *expiry.Step) error {
	l.Entries++
	batch, err := l.DB.NewBatch()
	if err != nil {
		return err
	}
	defer batch.Close()

	batch.SetApplied(cluster.Applied{Index: l.Entries, Term: 1, CommittedAt: l.Clock})
	if err := batch.Expire(step); err != nil {
		return err
	}
	return batch.Commit()
}

// Read opens a view, which the caller closes. Like a node, it refuses a time that has not passed.
func (l *Log) Read(_ context.Context, c cluster.Consistency) (*index.View, error) {
	if c.KnownAt != nil && *c.KnownAt >= l.Clock {
		return nil, cluster.ErrFutureState
	}
	v, err := l.DB.View()
	if err == nil && c.KnownAt != nil {
		v.KnownAt(*c.KnownAt)
	}
	return v, err
}

func put(batch *index.Batch, entry assertion.Entry, c assertion.Commit) (cluster.Outcome, assertion.Hash, error) {
	var admission assertion.Admission
	if admitted, ok := entry.(*assertion.Admitted); ok {
		if m := admitted.Admission.Member; m != nil && m.Staged {
			record, err := assertion.AppendEntry(nil, entry)
			if err != nil {
				return 0, assertion.Hash{}, err
			}
			return batch.Stage(record, c)
		}
		entry, admission = admitted.Entry, admitted.Admission
	}
	if claim, ok := entry.(*assertion.Assertion); ok {
		hash := claim.ContentHash()
		outcome, err := batch.Assert(claim, hash, c, admission)
		return outcome, hash, err
	}
	if correction, ok := entry.(*assertion.Correction); ok {
		hash := correction.Claim.ContentHash()
		outcome, err := batch.Correct(correction, hash, c, admission)
		return outcome, hash, err
	}
	if t, ok := entry.(*assertion.Transaction); ok {
		return batch.Transact(t, c)
	}
	if decisions, ok := entry.(*assertion.Settlements); ok {
		outcome, hash, _, err := batch.Settle(decisions, c, admission)
		return outcome, hash, err
	}
	record, err := entry.MarshalBinary()
	if err != nil {
		return 0, assertion.Hash{}, err
	}
	return batch.Put(entry, record, c, admission)
}
