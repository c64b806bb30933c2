package bodies

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

// asked is a call of take that runs beside the test.
type asked struct {
	release func()
	err     error
	done    atomic.Bool // a timer may end the call, which the race detector does not order after an earlier look
}

func ask(ctx context.Context, p *pool, sender string, bytes int64) *asked {
	a := new(asked)
	go func() {
		a.release, a.err = p.take(ctx, sender, bytes)
		a.done.Store(true)
	}()
	synctest.Wait()
	return a
}

func (a *asked) holds() bool { return a.done.Load() && a.err == nil }

func (a *asked) end() {
	a.release()
	synctest.Wait()
}

func TestTheExcessWaitsAndIsThenRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(100, time.Second)
		first, second, third := ask(t.Context(), p, "a", 60), ask(t.Context(), p, "b", 60), ask(t.Context(), p, "c", 60)
		if !first.holds() || second.done.Load() || third.done.Load() {
			t.Fatalf("at first: %+v, %+v, %+v", first, second, third)
		}
		first.end()
		first.end() // gives nothing back a second time
		if !second.holds() || third.done.Load() {
			t.Fatalf("after the first: %+v, %+v", second, third)
		}
		time.Sleep(time.Second)
		synctest.Wait()
		if third.err == nil || fault.Of(third.err).Code != v1.CodeOverloaded {
			t.Fatalf("the third: %v", third.err)
		}
		second.end()
		if p.taken != 0 || len(p.held)+len(p.queue) != 0 {
			t.Errorf("left behind: %d bytes, %v, %v", p.taken, p.held, p.queue)
		}
	})
}

func TestOneSenderLeavesRoomForOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, holding := newPool(100, time.Second), 0
		for range 20 {
			if ask(t.Context(), p, "greedy", 10).holds() {
				holding++
			}
		}
		if other := ask(t.Context(), p, "other", 40); holding != 5 || !other.holds() {
			t.Errorf("%d of one sender hold memory, and another got %+v", holding, other)
		}
	})
}

func TestSmallRequestsDoNotKeepALargeOneOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(100, time.Second)
		small := ask(t.Context(), p, "a", 10)
		ctx, cancel := context.WithCancel(t.Context())
		large, givenUp := ask(t.Context(), p, "b", 5000), ask(ctx, p, "c", 5000)
		later := ask(t.Context(), p, "a", 10)
		small.end()
		if !large.holds() || later.done.Load() {
			t.Fatalf("one larger than the pool is answered alone: %+v, %+v", large, later)
		}
		cancel()
		synctest.Wait()
		large.end()
		if !errors.Is(givenUp.err, context.Canceled) || !later.holds() {
			t.Errorf("after one has left the queue: %+v, %+v", givenUp, later)
		}
	})
}

func TestASendersRequestsKeepTheirOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(100, time.Second)
		small, large, later := ask(t.Context(), p, "a", 10), ask(t.Context(), p, "a", 95), ask(t.Context(), p, "a", 10)
		small.end()
		if !large.holds() || later.done.Load() {
			t.Errorf("the large one got %+v, and the one after it %+v", large, later)
		}
		large.end()
	})
}

func bodyOf(r io.Reader, length int64, sender string) Body {
	return Body{Reader: r, Length: length, Sender: Named(sender), Inspect: CostOfJSON}
}

func TestBodiesArriveWholeOnBothSidesOfTheFreeBytes(t *testing.T) {
	b := New(64 << 20)
	for _, size := range []int{0, 1, freeBytes - 1, freeBytes, freeBytes + 1, 1 << 20} {
		for _, length := range []int64{int64(size), -1} {
			text := strings.Repeat("x", size)
			var got bytes.Buffer
			hold, err := b.Read(t.Context(), &got, bodyOf(strings.NewReader(text), length, "a"))
			if err != nil || got.String() != text {
				t.Fatalf("%d bytes, announced as %d: got %d, %v", size, length, got.Len(), err)
			}
			if large := size > 1; b.transit.taken > 2*int64(size) || large != (b.work.taken > int64(size)) {
				t.Errorf("%d bytes hold %d and %d", size, b.transit.taken, b.work.taken)
			}
			hold.Answered()
			if b.work.taken != 0 || size > freeBytes && b.transit.taken == 0 {
				t.Errorf("while their answer is sent, %d bytes hold %d and %d", size, b.transit.taken, b.work.taken)
			}
			hold.Release()
		}
	}
	broken := io.MultiReader(bytes.NewReader(make([]byte, 2*freeBytes)), iotest.ErrReader(io.ErrUnexpectedEOF))
	_, err := b.Read(t.Context(), new(bytes.Buffer), bodyOf(broken, 1<<20, "a"))
	if !errors.Is(err, io.ErrUnexpectedEOF) || b.transit.taken+b.work.taken != 0 {
		t.Errorf("a body that broke off: %v, with %d and %d held", err, b.transit.taken, b.work.taken)
	}
}

func TestSlowSendersHoldOnlyTheSizeOfTheirBodies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(30 << 20)
		for _, sent := range []int{0, 2 * freeBytes, 2 * freeBytes} {
			r, w := io.Pipe()
			defer w.CloseWithError(io.ErrUnexpectedEOF)
			go b.Read(t.Context(), new(bytes.Buffer), bodyOf(r, 1<<20, "slow"))
			w.Write(make([]byte, sent))
		}
		synctest.Wait()
		if b.transit.taken != 2*(1<<20-freeBytes+1) || b.work.taken != 0 {
			t.Errorf("they hold %d and %d", b.transit.taken, b.work.taken)
		}
		if _, err := b.Read(t.Context(), new(bytes.Buffer), bodyOf(bytes.NewReader(make([]byte, 1<<20)), 1<<20, "quick")); err != nil {
			t.Error(err)
		}
	})
}

func TestSmallBodiesPassWhileTheBudgetIsUsedUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(6 << 20)
		read := func(text string) error {
			_, err := b.Read(t.Context(), new(bytes.Buffer), bodyOf(strings.NewReader(text), int64(len(text)), "a"))
			return err
		}
		if err := read(strings.Repeat("x", 1<<20)); err != nil {
			t.Fatal(err)
		}
		if err := read(`{"subject":"` + strings.Repeat("x", 8000) + `"}`); err != nil {
			t.Errorf("a small body: %v", err)
		}
		if err := read("[" + strings.Repeat("0,", 4000) + "0]"); err == nil || fault.Of(err).Code != v1.CodeOverloaded {
			t.Errorf("one of the same size, with thousands of values: %v", err)
		}
		bad, wrong := bodyOf(bytes.NewReader(make([]byte, freeBytes)), freeBytes, "b"), errors.New("too many items")
		bad.Inspect = func([]byte) (int64, error) { return 0, wrong }
		if _, err := b.Read(t.Context(), new(bytes.Buffer), bad); !errors.Is(err, wrong) {
			t.Errorf("a body that is wrong anyway: %v", err)
		}
	})
}
