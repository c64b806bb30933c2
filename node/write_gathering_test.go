package node

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/spacing"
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

// beatRun sends a batcher the groups of some nodes' gates for a second, each at its offset from the beat. The first
// node is the batcher's own. It returns the commits after the first two beats, and the longest wait among them.
func beatRun(t *testing.T, offsets []time.Duration, sends func(node, beat int) bool) (commits int, longest time.Duration) {
	const beats = 52
	start := time.Now()
	settled := func() bool { return time.Since(start) >= 2*spacing.Beat }
	b := newBatcher(100, func(group []*writeRequest) writeReply {
		if settled() {
			commits++
		}
		return stored(1, group)
	})
	synctest.Wait()

	var mu sync.Mutex
	var gates sync.WaitGroup
	for node, offset := range offsets {
		gates.Go(func() {
			for beat := range beats {
				time.Sleep(time.Until(start.Add(time.Duration(beat)*spacing.Beat + offset)))
				if !sends(node, beat) {
					continue
				}

				gathering := cluster.Gathering{Node: fmt.Sprint("node", node)}
				if node == 0 {
					gathering = gatheringOf(t, 1, time.Minute)
				}
				sent := time.Now()
				if reply := b.submit(cluster.WithGathering(t.Context(), gathering), request(byte(node), 1, 1)); reply.err != nil {
					t.Error(reply.err)
				}

				mu.Lock()
				if beat >= 2 {
					longest = max(longest, time.Since(sent))
				}
				mu.Unlock()
			}
		})
	}
	gates.Wait()
	b.close()
	return commits, longest
}

func TestTheGroupsOfAllNodesShareACommit(t *testing.T) {
	const ms = time.Millisecond
	always := func(int, int) bool { return true }
	for name, c := range map[string]struct {
		offsets []time.Duration
		sends   func(node, beat int) bool
		commits int
		longest time.Duration
	}{
		"one node":                  {[]time.Duration{0}, always, 50, 0},
		"three nodes":               {[]time.Duration{0, ms, 2 * ms}, always, 50, 2 * ms},
		"seven, the leader last":    {[]time.Duration{6 * ms, 0, ms, 2 * ms, 3 * ms, 4 * ms, 5 * ms}, always, 50, 6 * ms},
		"every other beat":          {[]time.Duration{0, ms, 2 * ms}, func(_, beat int) bool { return beat%2 == 1 }, 27, 2 * ms},
		"none on the leader":        {[]time.Duration{0, ms, 2 * ms}, func(node, _ int) bool { return node > 0 }, 50, ms},
		"a clock that differs":      {[]time.Duration{0, ms, 10 * ms}, always, 100, ms},
		"two that are far apart":    {[]time.Duration{0, 10 * ms}, always, 100, 0},
		"a node that has left":      {[]time.Duration{0, ms}, func(node, beat int) bool { return node == 0 || beat == 0 }, 50, 0},
		"one that leaves meanwhile": {[]time.Duration{0, ms}, func(node, beat int) bool { return node == 0 || beat < 9 }, 50, beatPatience},
	} {
		synctest.Test(t, func(t *testing.T) {
			if commits, longest := beatRun(t, c.offsets, c.sends); commits != c.commits || longest != c.longest {
				t.Errorf("%s: %d commits after up to %v, want %d and %v", name, commits, longest, c.commits, c.longest)
			}
		})
	}
}

func TestANodeThatLeavesOutEveryOtherBeatIsNotExpectedOnThose(t *testing.T) {
	g, start := gateArrivals{}, time.Now()
	for _, at := range []time.Duration{0, 2 * spacing.Beat, 2*spacing.Beat + time.Millisecond} {
		g.note("other", start.Add(at))
	}

	if g.expects(start.Add(3*spacing.Beat)) || !g.expects(start.Add(4*spacing.Beat)) || g.expects(start.Add(6*spacing.Beat)) {
		t.Errorf("it is expected as %+v", g)
	}
}

func TestAWriteThatCameByItselfWaitsForNoOtherNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBatcher(100, func(group []*writeRequest) writeReply { return stored(1, group) })
		defer b.close()
		b.submit(cluster.WithGathering(t.Context(), cluster.Gathering{Node: "other"}), request(1, 1, 1))
		time.Sleep(spacing.Beat - time.Millisecond)

		sent := time.Now()
		if reply := b.submit(t.Context(), request(2, 1, 1)); reply.err != nil || time.Since(sent) > 0 {
			t.Errorf("it waited for %v: %v", time.Since(sent), reply.err)
		}
	})
}

func TestTheGatesOfAClusterShareALogEntry(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		const beats = 5
		c := startCluster(t, 5, nil)
		c.leader()

		start := time.Now()
		indexes := make([]uint64, len(c.nodes))
		var gates sync.WaitGroup
		for i, n := range c.nodes {
			gates.Go(func() {
				for beat := range beats {
					time.Sleep(time.Until(start.Add(time.Duration(beat)*spacing.Beat + time.Duration(i)*time.Millisecond)))
					ctx := cluster.WithGathering(t.Context(), gatheringOf(t, 1, time.Minute))
					result, err := n.Write(ctx, cluster.Caller{}, claimtest.Claim(i*beats+beat))
					if err != nil {
						t.Error(err)
					}
					indexes[i] = result.Index
				}
			})
		}
		gates.Wait()

		if slices.Min(indexes) != slices.Max(indexes) {
			t.Errorf("the last writes are in the log entries %v", indexes)
		}
	})
}
