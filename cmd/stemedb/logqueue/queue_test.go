package logqueue

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// reader keeps the lines of each write that accept lets through.
type reader struct {
	accept func() error
	lines  []string
	lost   []uint64
}

func (r *reader) Write(p []byte) (int, error) {
	if err := r.accept(); err != nil {
		return 0, err
	}
	r.lines = slices.AppendSeq(r.lines, strings.Lines(string(p)))
	return len(p), nil
}

func newQueue(accept func() error) (*Queue, *reader) {
	r := &reader{accept: accept}
	return New(r, func(dropped uint64) { r.lost = append(r.lost, dropped) }), r
}

const lineBytes = 1024

func line(number int) string { return fmt.Sprintf("%0*d\n", lineBytes-1, number) }

func TestAStalledReaderLosesOnlyTheOldestLinesBeyondTheBound(t *testing.T) {
	for _, surplus := range []int{0, 1, 5000} {
		synctest.Test(t, func(t *testing.T) {
			resumed := make(chan error)
			q, r := newQueue(func() error { return <-resumed })
			want := []string{"the write that stalls\n"}
			fmt.Fprint(q, want[0])
			synctest.Wait()
			for i := range maxQueuedBytes/lineBytes + surplus {
				fmt.Fprint(q, line(i))
				if i >= surplus {
					want = append(want, line(i))
				}
			}
			close(resumed)
			q.Flush(time.Second)
			if !slices.Equal(r.lines, want) || q.Dropped() != uint64(surplus) || len(r.lost) != min(surplus, 1) {
				t.Errorf("with %d lines too many, %d of %d were read, %d dropped and %v reported", surplus, len(r.lines), len(want), q.Dropped(), r.lost)
			}
		})
	}
}

func TestASlowReaderGetsTheReasonForAnExit(t *testing.T) {
	for _, reason := range []string{"it failed\n", strings.Repeat("it failed\n", batchBytes/5), strings.Repeat("x", 2*batchBytes) + "\n"} {
		synctest.Test(t, func(t *testing.T) {
			q, r := newQueue(func() error {
				time.Sleep(time.Second)
				return nil
			})
			for i := range 2 * maxQueuedBytes / lineBytes {
				fmt.Fprint(q, line(i))
			}
			fmt.Fprint(q, reason)
			q.Flush(11 * time.Second)
			if !strings.HasSuffix(strings.Join(r.lines, ""), reason) {
				t.Errorf("a reason of %d bytes was not read", len(reason))
			}
		})
	}
}

func TestFlushGivesUpOnAStalledReader(t *testing.T) {
	synctest.Test(t, func(*testing.T) { // which fails on a deadlock
		resumed := make(chan error)
		defer close(resumed)
		q, _ := newQueue(func() error { return <-resumed })
		fmt.Fprintln(q, "unread")
		q.Flush(time.Second)
	})
}

func TestFailedWritesAreCountedAndReportedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var failure error
		q, r := newQueue(func() error { return failure })
		for _, failure = range []error{syscall.EPIPE, syscall.ENOSPC, nil, nil} {
			fmt.Fprint(q, "one\ntwo\n")
			q.Flush(time.Second)
		}
		if q.Dropped() != 4 || len(r.lines) != 4 || !slices.Equal(r.lost, []uint64{4}) {
			t.Errorf("%d lines were dropped, %q read and %v reported", q.Dropped(), r.lines, r.lost)
		}
	})
}
