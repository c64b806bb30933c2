package node

import (
	"crypto/ed25519"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// syncsPerCommit is how often bbolt waits for the disk at each commit: for the
// pages, and for the page that makes them valid. The tests of tests/clustertest
// compare that with the system calls.
const syncsPerCommit = 2

// countedNode is a cluster of one whose log nothing but the test writes to. It is a
// boltdb log, whose file counts its commits.
func countedNode(t *testing.T) *Node {
	t.Helper()
	return startCluster(t, 1, func(_ int, c *Config) { c.TrustInterval, c.LogStore = time.Hour, raftlog.Bolt }).leader()
}

// logSyncs is how often the raft log's file was synced since it was made, growth
// apart: by the number of the newest commit in its two meta pages.
func logSyncs(t *testing.T, n *Node) (syncs uint64) {
	t.Helper()
	file, err := os.Open(filepath.Join(n.cfg.DataDir, "raft.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	// A page's head; magic, version, page size and flags; root, its sequence, free
	// list, high-water mark.
	const at = 16 + 4*4 + 4*8
	for page := range 2 {
		var commit [8]byte
		if _, err := file.ReadAt(commit[:], int64(page*os.Getpagesize()+at)); err != nil {
			t.Fatal(err)
		}
		syncs = max(syncs, syncsPerCommit*binary.NativeEndian.Uint64(commit[:]))
	}
	return syncs
}

// costRecord is the record of a claim with a text of 256 bytes, of the same size
// for every i below 10,000.
func costRecord(t *testing.T, key ed25519.PrivateKey, i int) []byte {
	t.Helper()
	a := &assertion.Assertion{
		Subject: fmt.Sprintf("bench:%d", i%10), Predicate: "value", Confidence: 0.5, SourceClass: assertion.Observational,
		Object: assertion.Text(fmt.Sprintf("%04d", i) + strings.Repeat("x", 252)), SourceHash: assertion.Hash{1}, Timestamp: 1700000000,
	}
	a.Sign(key, 1700000000)
	record, err := assertion.AppendEntry(nil, a)
	if err != nil {
		t.Fatal(err)
	}
	return record
}

// TestCostOfTheLog holds how many entries and syncs the log takes for 1,000
// claims, by how they arrive.
func TestCostOfTheLog(t *testing.T) {
	const claims = 1000
	key := claimtest.Key(0)
	made := 0
	records := func(count int) (out [][]byte) {
		for range count {
			out = append(out, costRecord(t, key, made))
			made++
		}
		return out
	}
	for _, c := range []struct {
		operation string
		requests  int // to send, of claims/requests each
		waiting   bool
	}{
		{"1,000 claims, one after the other", claims, false},
		{"1,000 claims that arrive while one is committed", claims, true},
		{"10 requests of 100 claims, one after the other", 10, false},
		{"10 requests of 100 claims that arrive while one is committed", 10, true},
		{"a request of 1,000 claims", 1, false},
	} {
		t.Run(c.operation, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				n := countedNode(t)
				var requests []*writeRequest
				for range c.requests {
					requests = append(requests, splitWrite(cluster.Caller{}, tracing.None(), records(claims/c.requests))...)
				}
				first := splitWrite(cluster.Caller{}, tracing.None(), records(1))[0]
				gate := make(chan struct{})
				b := newBatcher(2*claims, func(group []*writeRequest) writeReply {
					<-gate
					return n.committer.commitGroup(group)
				})
				defer b.close()
				var wg sync.WaitGroup
				var mu sync.Mutex
				entries := map[uint64]bool{}
				submit := func(req *writeRequest) {
					reply := b.submit(t.Context(), req)
					if reply.err != nil {
						t.Error(reply.err)
					}
					mu.Lock()
					defer mu.Unlock()
					entries[reply.index] = true
				}
				if !c.waiting {
					close(gate)
					before := logSyncs(t, n)
					for _, req := range requests {
						submit(req)
					}
					checkBudget(t, c.operation, entries, logSyncs(t, n)-before)
					return
				}
				wg.Go(func() { b.submit(t.Context(), first) })
				waitFor(t, func() bool { b.mu.Lock(); defer b.mu.Unlock(); return first.taken })
				for _, req := range requests {
					wg.Go(func() { submit(req) })
				}
				waitFor(t, func() bool { b.mu.Lock(); defer b.mu.Unlock(); return len(b.queue) == len(requests) })
				before := logSyncs(t, n)
				close(gate)
				wg.Wait()
				checkBudget(t, c.operation, entries, logSyncs(t, n)-before-syncsPerCommit)
			})
		})
	}
}

func checkBudget(t *testing.T, operation string, entries map[uint64]bool, syncs uint64) {
	t.Helper()
	costs.Check(t, operation, costs.Entries, float64(len(entries)))
	costs.Check(t, operation, costs.Syncs, float64(syncs))
}
