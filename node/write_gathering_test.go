package node

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// gatheringOf is complete when some writes are queued, or after a time.
func gatheringOf(t *testing.T, writes int32, patience time.Duration) cluster.Gathering {
	ctx, complete := context.WithTimeout(t.Context(), patience)
	t.Cleanup(complete)
	var queued atomic.Int32
	return cluster.Gathering{Complete: ctx.Done(), Queued: func() {
		if queued.Add(1) == writes {
			complete()
		}
	}}
}

func TestGatheredWritesShareALogEntryOnEveryNode(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		const writes = 5
		c := startCluster(t, 3, nil)
		c.leader()
		for i, n := range c.nodes {
			ctx := cluster.WithGathering(t.Context(), gatheringOf(t, writes, time.Minute))
			indexes := make([]uint64, writes)
			var writers sync.WaitGroup
			for j := range writes {
				writers.Go(func() {
					result, err := n.Write(ctx, cluster.Caller{}, claimtest.Claim(i*writes+j))
					if err != nil {
						t.Error(err)
					}
					indexes[j] = result.Index
				})
			}
			writers.Wait()
			if slices.Min(indexes) != slices.Max(indexes) {
				t.Errorf("the writes to %s are in the log entries %v", n.id, indexes)
			}
		}
	})
}

func TestGatheredWritesShareACommit(t *testing.T) {
	const ms = time.Millisecond
	type commit struct {
		at     time.Duration
		writes int
	}
	// A write arrives in each millisecond. Those with the same letter are a gathering of four, which waits for
	// 10 ms from the start, and "x" belongs to none. At "." none arrives, and at "!" the node stops.
	for arrivals, want := range map[string][]commit{
		"aaaa":           {{3 * ms, 4}},
		"aaa":            {{10 * ms, 3}},
		"aa..........aa": {{10 * ms, 2}, {12 * ms, 1}, {13 * ms, 1}},
		"aaxaa":          {{2 * ms, 3}, {4 * ms, 2}},
		"xaaaa":          {{0, 1}, {4 * ms, 4}},
		"aab":            {{2 * ms, 3}},
		"aaaabbbb":       {{3 * ms, 4}, {7 * ms, 4}},
		"aa!":            {{2 * ms, 2}},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			var commits []commit
			b := newBatcher(100, func(group []*writeRequest) writeReply {
				commits = append(commits, commit{time.Since(start), len(group)})
				return stored(1, group)
			})
			synctest.Wait() // a write that arrives just as the batcher finds its queue empty goes alone
			gatherings := map[rune]cluster.Gathering{'a': gatheringOf(t, 4, 10*ms), 'b': gatheringOf(t, 4, 10*ms)}
			var writers sync.WaitGroup
			for i, arrival := range arrivals {
				switch arrival {
				case '.':
				case '!':
					b.close()
				default:
					writers.Go(func() {
						reply := b.submit(cluster.WithGathering(t.Context(), gatherings[arrival]), request(byte(i), 1, 1))
						if reply.err != nil || reply.results[0].Hash[0] != byte(i) {
							t.Errorf("%s: write %d got %+v", arrivals, i, reply)
						}
					})
				}
				time.Sleep(ms)
			}
			writers.Wait()
			b.close()
			if !slices.Equal(commits, want) {
				t.Errorf("%s: the commits were %v, want %v", arrivals, commits, want)
			}
		})
	}
}
