package node

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
)

// timedBatcher returns a batcher whose commits take so long, and their count once it is closed.
func timedBatcher(commit time.Duration) (b *batcher, commits *int) {
	commits = new(int)
	return newBatcher(1000, func(group []*writeRequest) writeReply {
		*commits++
		time.Sleep(commit)
		return writeReply{results: make([]cluster.Result, recordsIn(group))}
	}), commits
}

func TestTheBatcherSpacesTheCommitsOfSteadyWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const writes = 3000
		b, commits := timedBatcher(400 * time.Microsecond)
		var clients sync.WaitGroup
		for i := range writes {
			clients.Go(func() {
				at := time.Duration(i) * time.Millisecond
				if i%20 == 0 { // so that it is being committed when the next one arrives
					at += 700 * time.Microsecond
				}
				time.Sleep(at)
				if reply := b.submit(t.Context(), request(1, 1, 10)); reply.err != nil {
					t.Error(reply.err)
				}
			})
		}
		clients.Wait()
		b.close()
		if *commits < writes*45/100 || *commits > writes*60/100 {
			t.Errorf("%d writes took %d commits, want about half as many", writes, *commits)
		}
	})
}

func TestTheBatcherNeverDelaysALoneWriter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const writes, commit = 2000, 400 * time.Microsecond
		b, _ := timedBatcher(commit)
		defer b.close()
		began := time.Now()
		for range writes {
			if reply := b.submit(t.Context(), request(1, 1, 10)); reply.err != nil {
				t.Fatal(reply.err)
			}
		}
		if took := time.Since(began); took != writes*commit {
			t.Errorf("%d writes of %v each took %v on the simulated clock", writes, commit, took)
		}
	})
}
