package raftlog

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/tests/testkit/logtest"
)

const secret = "Zyxwela Quortan"

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// logWithSecret has a vote, and 20 entries of which the tenth is the secret.
func logWithSecret(t *testing.T, kind string) (*Store, []*raft.Log) {
	logs, err := Open(t.TempDir(), Options{Kind: kind, SegmentBytes: 16 << 10})
	succeed(t, err)
	model := logtest.Entries(1, 20, 1)
	model[9].Data = []byte(secret)
	succeed(t, logs.StoreLogs(model), logs.SetUint64([]byte(KeyVoteTerm), 1), logs.Set([]byte(KeyVote), []byte("n2")))
	if !holdsSecret(t, logs.dir) {
		t.Fatal("the secret is not found before the purge")
	}
	return logs, model
}

func holdsSecret(t *testing.T, dir string) (found bool) {
	succeed(t, filepath.WalkDir(dir, func(path string, file os.DirEntry, err error) error {
		if err != nil || file.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		found = found || bytes.Contains(content, []byte(secret))
		return err
	}))
	return found
}

func reopened(t *testing.T, logs *Store) *Store {
	succeed(t, logs.Close())
	logs, err := Open(logs.dir, logs.o)
	succeed(t, err)
	t.Cleanup(func() { logs.Close() })
	return logs
}

func TestPurgeDuringAppends(t *testing.T) {
	logtest.EachKind(t, func(t *testing.T, kind string) {
		for _, through := range []uint64{10, 20} {
			logs, model := logWithSecret(t, kind)
			appending, stop := context.WithCancel(t.Context())
			var appender sync.WaitGroup
			appender.Go(func() {
				for more := true; more; {
					more = appending.Err() == nil // one more follows the purge
					next := logtest.Entry(uint64(len(model)+1), 1)
					if err := errors.Join(logs.StoreLog(next), logs.GetLog(next.Index, new(raft.Log))); err != nil {
						t.Error(err)
						return
					}
					model = append(model, next)
				}
			})
			err := logs.Purge(t.Context(), through)
			stop()
			appender.Wait()
			succeed(t, err, logs.Close())
			if holdsSecret(t, logs.dir) {
				t.Error("the files still hold the secret")
			}
			logs = reopened(t, logs)
			logtest.MustBe(t, logs, model[through:])
			if vote, err := logs.Get([]byte(KeyVote)); err != nil || string(vote) != "n2" {
				t.Errorf("the vote is %q, %v", vote, err)
			}
		}
	})
}

func TestInterruptedPurgeLeavesTheLog(t *testing.T) {
	logtest.EachKind(t, func(t *testing.T, kind string) {
		logs, model := logWithSecret(t, kind)
		target, err := logs.openCopy()
		succeed(t, err)
		succeed(t, appendMissing(t.Context(), logs, target, 1), target.Close())
		// Without these files everything happens but the deciding rename.
		succeed(t, os.RemoveAll(boltPath(target.dir)), os.RemoveAll(walMetaPath(walPath(target.dir))))
		if err := logs.adopt(target.dir); err == nil || errors.Is(err, ErrReopen) {
			t.Fatalf("the swap ended with %v", err)
		}
		logtest.MustBe(t, logs, model)
		logs = reopened(t, logs)
		succeed(t, logs.Purge(t.Context(), 10))
		logtest.MustBe(t, logs, model[10:])
		if holdsSecret(t, logs.dir) {
			t.Error("the files still hold the secret")
		}
	})
}
