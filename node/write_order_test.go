package node

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// partsOf splits a write of count records. Each begins with its number divided by maxGroupClaims.
func partsOf(count, size int) []*writeRequest {
	records := make([][]byte, count)
	for i := range records {
		records[i] = bytes.Repeat([]byte{byte(i / maxGroupClaims)}, size)
	}
	return splitWrite(cluster.Caller{}, tracing.None(), records)
}

// stored answers a group as if it were the entry with the given index.
func stored(index int, group []*writeRequest) writeReply {
	reply := writeReply{index: uint64(index)}
	_, records := stillWanted(group)
	for _, record := range records {
		reply.results = append(reply.results, cluster.Result{Hash: assertion.Hash{record[0]}})
	}
	return reply
}

func TestNoPartFollowsOneThatHasFailed(t *testing.T) {
	for name, c := range map[string]struct {
		failing      int
		with, want   error
		wantProposed int
	}{
		"none fails":                    {-1, nil, nil, 4},
		"the first is not proposed":     {0, cluster.ErrNoLeader, cluster.ErrNoLeader, 1},
		"the first may have been":       {0, cluster.ErrOutcomeUnknown, cluster.ErrOutcomeUnknown, 1},
		"the second is not proposed":    {1, cluster.ErrNoLeader, cluster.ErrOutcomeUnknown, 2},
		"the third may have been":       {2, cluster.ErrOutcomeUnknown, cluster.ErrOutcomeUnknown, 3},
		"the last finds the disk short": {3, cluster.ErrDiskSpace, cluster.ErrOutcomeUnknown, 4},
	} {
		t.Run(name, func(t *testing.T) {
			const count = 3*maxGroupClaims + 1
			var proposed []*writeRequest
			b := newBatcher(count, func(group []*writeRequest) writeReply {
				proposed = append(proposed, group...)
				if len(proposed) == c.failing+1 {
					return writeReply{err: c.with}
				}
				return stored(len(proposed), group)
			})
			parts := partsOf(count, 1)
			result, err := b.submitInOrder(t.Context(), parts, time.Minute)
			b.close()
			if !errors.Is(err, c.want) || errors.Is(err, cluster.ErrOutcomeUnknown) != errors.Is(c.want, cluster.ErrOutcomeUnknown) {
				t.Errorf("got %v, want %v", err, c.want)
			}
			if !slices.Equal(proposed, parts[:c.wantProposed]) {
				t.Errorf("%d parts were proposed, want the first %d in their order", len(proposed), c.wantProposed)
			}
			if err == nil && (result.Index != 4 || len(result.Results) != count) {
				t.Errorf("%d results at index %d, want %d at that of the last part", len(result.Results), result.Index, count)
			}
			for i, r := range result.Results {
				if int(r.Hash[0]) != i/maxGroupClaims {
					t.Fatalf("result %d is of part %d", i, r.Hash[0])
				}
			}
		})
	}
}

func TestEachPartOfAWriteHasTheWholeTimeout(t *testing.T) {
	const timeout = 10 * time.Second
	for name, c := range map[string]struct {
		commit, patience time.Duration
		want             error
		wantProposed     int
	}{
		"slow parts":              {timeout - time.Second, time.Hour, nil, 5},
		"a part is too slow":      {timeout + time.Second, time.Hour, cluster.ErrOutcomeUnknown, 1},
		"the caller gives up":     {2 * time.Second, 3 * time.Second, cluster.ErrOutcomeUnknown, 2},
		"the caller has given up": {time.Second, 0, cluster.ErrNoLeader, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { // its clock is simulated
				proposed := 0
				b := newBatcher(maxGroupClaims, func(group []*writeRequest) writeReply {
					proposed++
					<-time.After(c.commit)
					return stored(proposed, group)
				})
				ctx, cancel := context.WithTimeout(t.Context(), c.patience)
				defer cancel()
				_, err := b.submitInOrder(ctx, partsOf(5, maxGroupBytes), timeout)
				b.close()
				if !errors.Is(err, c.want) || proposed != c.wantProposed {
					t.Errorf("got %v after %d parts, want %v after %d", err, proposed, c.want, c.wantProposed)
				}
			})
		})
	}
}

func TestAFullQueueDoesNotStopAWriteHalfway(t *testing.T) {
	b := &batcher{maxClaims: maxGroupClaims, claims: maxGroupClaims}
	parts := partsOf(maxGroupClaims+1, 1)
	if first, second := b.enqueue(parts[0]), b.enqueue(parts[1]); !errors.Is(first, cluster.ErrOverloaded) || second != nil {
		t.Errorf("the first part got %v and the second %v, want only the first refused", first, second)
	}
}

func TestARequestThatWasGivenUpIsLeftOutOfItsGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader := make(chan struct{})
		var proposed [][]byte
		b := newBatcher(10, func(group []*writeRequest) writeReply {
			<-leader
			_, proposed = stillWanted(group)
			return stored(1, group)
		})
		defer b.close()
		ctx, giveUp := context.WithCancel(t.Context())
		defer giveUp()
		var replies [3]writeReply
		var wg sync.WaitGroup
		for i, ctx := range []context.Context{t.Context(), ctx, t.Context()} {
			wg.Go(func() { replies[i] = b.submit(ctx, request(byte(i), 1, 1)) })
			synctest.Wait()
		}
		leader <- struct{}{} // the other two now form a group that waits for a leader
		synctest.Wait()
		giveUp()
		synctest.Wait()
		leader <- struct{}{}
		wg.Wait()
		if len(proposed) != 1 || proposed[0][0] != 2 || replies[1].err == nil || replies[2].results[0].Hash[0] != 2 {
			t.Errorf("proposed %v and answered %+v, want only the last request", proposed, replies)
		}
	})
}

func TestALargeWriteKeepsItsOrderAcrossAChangeOfLeader(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		var appends atomic.Int32
		var failing atomic.Pointer[Node]
		c := startCluster(t, 3, func(_ int, cfg *Config) {
			id := cfg.NodeID
			cfg.beforeAppend = func() error {
				if n := failing.Load(); n != nil && n.id == id && appends.Add(1) == 2 {
					return errors.New("the leader loses the second part, and steps down")
				}
				return nil
			}
		})
		entries := make([]assertion.Entry, 3*maxGroupClaims+1)
		for i := range entries {
			entries[i] = claimtest.Claim(i)
		}
		follower := c.follower()
		write(t, follower, len(entries), 1)
		failing.Store(c.leader())
		var result cluster.WriteResult
		waitFor(t, func() bool {
			var err error
			result, err = follower.Write(t.Context(), cluster.Caller{}, entries...)
			return err == nil
		})
		view, err := follower.Read(t.Context(), cluster.Consistency{})
		if err != nil {
			t.Fatal(err)
		}
		defer view.Close()
		events, _, err := view.Records(assertion.Position{}, 2*len(entries))
		if err != nil {
			t.Fatal(err)
		}
		events = slices.DeleteFunc(events, func(e assertion.Event) bool { return e.Kind != assertion.KindAssertion })[1:]
		if !slices.EqualFunc(events, result.Results, func(e assertion.Event, r cluster.Result) bool { return e.Claim.Hash == r.Hash }) || len(events) != len(entries) {
			t.Errorf("the log has %d claims, which are not the %d of the write in their order", len(events), len(entries))
		}
	})
}
