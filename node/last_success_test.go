package node

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/internal/cluster"
)

func TestAWaitIsBlamedOnTheLeaderOnlyIfNothingIsServed(t *testing.T) {
	for name, tc := range map[string]struct {
		step    time.Duration // how long a round or a commit takes
		outcome error
		timeout time.Duration
		want    error
	}{
		"others are served":     {2 * time.Second, nil, 2500 * time.Millisecond, cluster.ErrOverloaded},
		"others fail":           {2 * time.Second, cluster.ErrNoLeader, 2500 * time.Millisecond, cluster.ErrNoLeader},
		"others were served":    {2 * time.Second, nil, 3500 * time.Millisecond, cluster.ErrNoLeader},
		"nothing has ended yet": {time.Hour, nil, time.Second, cluster.ErrNoLeader},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				reads := &readIndexer{round: func(trace.SpanContext) (uint64, error) {
					time.Sleep(tc.step)
					return 1, tc.outcome
				}}
				defer reads.drain()

				writes := newBatcher(10*maxGroupClaims, func(group []*writeRequest) writeReply {
					time.Sleep(tc.step)
					return writeReply{results: make([]cluster.Result, recordsIn(group)), err: tc.outcome}
				})
				defer writes.close()

				go reads.wait(t.Context()) // it only keeps the first round busy
				for range 2 {
					go writes.submit(t.Context(), request(1, maxGroupClaims, 1))
				}
				synctest.Wait()

				ctx, cancel := context.WithTimeout(t.Context(), tc.timeout)
				defer cancel()
				written := make(chan writeReply)
				go func() { written <- writes.submit(ctx, request(2, 1, 1)) }()
				_, readErr := reads.wait(ctx)
				writeErr := (<-written).err

				if !errors.Is(readErr, tc.want) || !errors.Is(writeErr, tc.want) {
					t.Errorf("the read: %v; the write: %v", readErr, writeErr)
				}
			})
		})
	}
}

func TestALeaderThatIsOverloadedIsNotMissing(t *testing.T) {
	if err := noLeader(fmt.Errorf("ask the leader: %w", cluster.ErrOverloaded)); errors.Is(err, cluster.ErrNoLeader) {
		t.Error(err)
	}
}
