package node

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
)

// Each log entry takes 25 s, and the caller waits for 10 s and then repeats its write.
func TestARepeatedWriteGoesOnWhereItStopped(t *testing.T) {
	for name, c := range map[string]struct {
		parts, size int
		pause       time.Duration
		firstFails  bool
		commits     int // 0: the write never succeeds
	}{
		"one large record":       {parts: 1, size: 4 * maxGroupBytes, commits: 1},
		"several parts":          {parts: 3, size: maxGroupBytes, commits: 3},
		"the first commit fails": {parts: 3, size: maxGroupBytes, firstFails: true, commits: 4},
		"repeated after a pause": {parts: 3, size: maxGroupBytes, pause: resumeWithin, commits: 3},
		"repeated too late":      {parts: 3, size: maxGroupBytes, pause: resumeWithin + 1},
		"an ordinary write":      {parts: 1, size: maxGroupBytes},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				commits := 0
				b := newBatcher(100, func(group []*writeRequest) writeReply {
					time.Sleep(25 * time.Second)
					commits++
					if c.firstFails && commits == 1 {
						return writeReply{err: cluster.ErrOutcomeUnknown}
					}
					return writeReply{index: uint64(commits), results: []cluster.Result{{Hash: [32]byte{group[0].records[0][0]}}}}
				})
				defer b.close()
				for range 20 {
					var parts []*writeRequest
					for i := range c.parts {
						parts = append(parts, request(byte(i), 1, c.size))
						parts[i].follows = i > 0
					}
					ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
					result, err := b.submitInOrder(ctx, parts, time.Minute)
					cancel()
					if err != nil {
						if c.commits > 0 && !errors.Is(err, cluster.ErrOutcomeUnknown) {
							t.Fatalf("an attempt that may have stored something ended with %v", err)
						}
						time.Sleep(c.pause)
						continue
					}
					if commits != c.commits || len(result.Results) != c.parts || result.Index != uint64(commits) {
						t.Fatalf("after %d commits (want %d) the result is %+v", commits, c.commits, result)
					}
					for i, r := range result.Results {
						if r.Hash[0] != byte(i) {
							t.Errorf("outcome %d is that of part %d", i, r.Hash[0])
						}
					}
					return
				}
				if c.commits > 0 {
					t.Error("the write never succeeded")
				}
			})
		})
	}
}

func TestOnlyTheSameWriteIsResumedAndOnlyOnce(t *testing.T) {
	var w interruptedWrites
	write := func(first int) []*writeRequest { return []*writeRequest{request(byte(first), 2, maxGroupBytes)} }
	for i := range maxInterrupted + 1 {
		w.keep(write(i), writeProgress{stored: i + 1})
	}
	for _, c := range []struct{ first, stored int }{{0, 0}, {200, 0}, {5, 6}, {5, 0}, {maxInterrupted, maxInterrupted + 1}} {
		if got := w.take(write(c.first)).stored; got != c.stored {
			t.Errorf("write %d goes on after %d parts, want %d", c.first, got, c.stored)
		}
	}
}

func TestALargeRecordGetsMoreTimeToCommit(t *testing.T) {
	for bytes, want := range map[int]time.Duration{0: 1, maxGroupBytes: 1, maxGroupBytes + 1: 2, 4 * maxGroupBytes: 4} {
		if got := timeToCommit(bytes, 1); got != want {
			t.Errorf("%d bytes get %d times the time, want %d", bytes, got, want)
		}
	}
}
