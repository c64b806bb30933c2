package node

import (
	"errors"
	"fmt"
	"io/fs"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
)

// Raft panics where its term cannot be saved: neither before nor in a stop may it
// meet that.
func TestRaftNeverMeetsAStableStoreThatFails(t *testing.T) {
	logtest.EachKind(t, raftMeetsNoFailure)
}

func raftMeetsNoFailure(t *testing.T, kind string) {
	t.Helper()
	dir := t.TempDir()
	watch := disk.New(disk.Config{
		Disk: disk.Below(dir), Timeout: time.Second, ByProgram: raftlog.ByProgram, OnTrouble: func(error) {}, OnLowSpace: func(bool, uint64) {},
	})
	var refusal atomic.Pointer[error]
	var attempts atomic.Int32
	store, err := raftlog.Open(dir, raftlog.Options{Kind: kind, NoSync: true, Write: func(what string, write func() error) error {
		return watch.Run(what, func() error {
			if refused := refusal.Load(); refused != nil {
				attempts.Add(1)
				return *refused
			}
			return write()
		})
	}})
	if err != nil {
		t.Fatal(err)
	}
	watch.Start()
	log := &logForRaft{Store: store, disk: watch}
	if err := log.SetUint64([]byte("term"), 1); err != nil {
		t.Fatal(err)
	}
	for _, own := range []error{bolterrors.ErrDatabaseNotOpen, bolterrors.ErrTxClosed, bolterrors.ErrValueTooLarge, fs.ErrClosed} {
		own = fmt.Errorf("a write: %w", own)
		refusal.Store(&own)
		if err := log.SetUint64([]byte("term"), 2); !errors.Is(err, own) {
			t.Errorf("an error that is not the disk's: %v", err)
		}
	}
	ended := make(chan bool)
	refusals := []error{syscall.ENOSPC, errors.New("file sync error: sync raft.db: input/output error")} // bbolt hides the number of the latter
	for _, refused := range refusals {
		refusal.Store(&refused)
		before := attempts.Load()
		go func() {
			returned := false
			defer func() { ended <- returned }()
			_ = log.SetUint64([]byte("term"), 3)
			returned = true
		}()
		waitFor(t, func() bool { return attempts.Load() > before })
	}
	watch.Stop()
	for range refusals {
		if <-ended {
			t.Error("the stable store has returned an error to raft")
		}
	}
	watch.Wait()
	refusal.Store(nil)
	if err := store.StoreLog(&raft.Log{Index: 1, Term: 1}); err != nil {
		t.Errorf("a log entry after the stop: %v", err)
	}
	if err := store.DeleteRange(1, 1); err != nil {
		t.Error(err)
	}
	if last, err := store.LastIndex(); err != nil || last != 0 {
		t.Errorf("last index %d, %v", last, err)
	}
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
}
