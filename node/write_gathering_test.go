package node

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
)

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
		"aax":            {{2 * ms, 3}},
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
			gatherings := map[rune]*cluster.Gathering{'a': {Writes: 4, Until: start.Add(10 * ms)}, 'b': {Writes: 4, Until: start.Add(10 * ms)}}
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
