package overload

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

// capacity is how many requests the simulated node serves in a second.
const capacity = 100

var (
	flood  = Request{Sender: Sender{APIKey: "flood"}, Kind: Kind{Route: "/v1/answer"}}
	dials  = Request{Sender: Sender{Handshakes: true}, Kind: Kind{ByName: true}}
	probe  = Request{Sender: dials.Sender}
	silent = slog.New(slog.DiscardHandler)
)

// node is a Line in simulated time, in which each turn takes the time of one request.
type node struct {
	*Line
	clients sync.WaitGroup

	counting sync.Mutex
	results  map[Request]*result
}

type result struct {
	served, refused int
	longestWait     time.Duration
}

func newNode(t *testing.T, log *slog.Logger) *node {
	n := &node{Line: NewLine(10_000, log), results: map[Request]*result{}}
	n.turns = 1
	n.yield = func() { time.Sleep(time.Second / capacity) }

	t.Cleanup(func() {
		n.Close()
		if n.taken > 0 || n.queue.length()+len(n.queue.senders)+n.queue.rotation.Len() != 0 {
			t.Error("the line is not empty")
		}
	})
	return n
}

func (n *node) ask(request Request) {
	began := time.Now()
	err := n.Wait(context.Background(), Request{Sender: request.Sender, Kind: request.Kind, Arrived: began})

	n.counting.Lock()
	defer n.counting.Unlock()
	if n.results[request] == nil {
		n.results[request] = new(result)
	}

	r := n.results[request]
	r.longestWait = max(r.longestWait, time.Since(began))
	if err == nil {
		r.served++
	} else {
		r.refused++
	}
}

func (n *node) burst(request Request, count int) {
	for range count {
		n.clients.Go(func() { n.ask(request) })
	}
}

// offer sends requests at random times, at a multiple of the capacity.
func (n *node) offer(request Request, times float64, duration time.Duration, seed uint64) {
	random := rand.New(rand.NewPCG(seed, 1))
	for end := time.Now().Add(duration); time.Now().Before(end); {
		time.Sleep(time.Duration(random.ExpFloat64() / (times * capacity) * float64(time.Second)))
		n.burst(request, 1)
	}
}

func (n *node) resultOf(request Request) result {
	n.clients.Wait()
	return *n.results[request]
}

func TestAnOverloadedNodeServesItsCapacityAndRefusesTheRestQuickly(t *testing.T) {
	loads := map[string]func(*node){
		"a little too much": func(n *node) { n.offer(flood, 1.3, 10*time.Second, 1) },
		"five times":        func(n *node) { n.offer(flood, 5, 10*time.Second, 1) },
		"bursts, between which the line shrinks": func(n *node) {
			for range 20 {
				n.burst(flood, capacity)
				time.Sleep(time.Second/2 + time.Millisecond)
			}
		},
		"clients that wait for their answers": func(n *node) {
			end := time.Now().Add(10 * time.Second)
			for range 3 * capacity {
				n.clients.Go(func() {
					for time.Now().Before(end) {
						n.ask(flood)
					}
				})
			}
		},
	}

	for name, load := range loads {
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t, silent)
			load(n)

			got := n.resultOf(flood)
			if got.served < 9*capacity || got.refused == 0 || got.longestWait > maxWait*3/2 {
				t.Errorf("%s: %+v", name, got)
			}
		})
	}
}

func TestHalfTheCapacityIsNeverRefusedAfterAStall(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		stall := rapid.IntRange(0, 8).Draw(rt, "seconds of stall")
		seed := rapid.Uint64().Draw(rt, "seed")

		var got result
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t, silent)
			n.burst(flood, stall*capacity/2)
			n.offer(flood, 0.5, time.Duration(stall+2)*time.Second, seed)
			got = n.resultOf(flood)
		})

		if got.refused != 0 {
			rt.Fatalf("%+v", got)
		}
	})
}

// A node needs seconds to read what was sent during a long pause, and meanwhile looks overloaded.
func TestAPauseExcusesTheBacklogThatItCauses(t *testing.T) {
	for pause, wantRefusals := range map[time.Duration]bool{minPause / 2: true, 10 * time.Second: false} {
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t, silent)
			n.ask(flood)
			n.mu.Lock()
			n.lastCheck = n.lastCheck.Add(-pause)
			n.mu.Unlock()

			n.offer(flood, 3, 2*time.Second, 1)
			n.offer(flood, 0.5, 10*time.Second, 1)
			if got := n.resultOf(flood); (got.refused > 0) != wantRefusals {
				t.Errorf("after a pause of %v: %+v", pause, got)
			}
		})
	}
}

func TestAnOverloadEndsWithItsLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, silent)
		n.offer(flood, 3, 3*time.Second, 1)
		n.clients.Wait()

		burst := Request{Sender: Sender{APIKey: "burst"}}
		n.burst(burst, 5*capacity)
		if got := n.resultOf(burst); got.refused != 0 {
			t.Errorf("%+v", got)
		}
	})
}

func TestAFloodCrowdsOutNeitherOtherSendersNorABulkLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, silent)
		other := Request{Sender: Sender{APIKey: "other"}, Kind: flood.Kind}
		bulk := Request{Sender: flood.Sender, Kind: Kind{Route: flood.Kind.Route, Large: true}}

		n.clients.Go(func() { n.offer(flood, 5, 10*time.Second, 1) })
		n.clients.Go(func() { n.offer(other, 0.3, 10*time.Second, 2) })
		for range 30 {
			n.ask(bulk)
		}

		for _, request := range []Request{other, bulk} {
			if got := n.resultOf(request); got.refused != 0 {
				t.Errorf("%+v: %+v", request, got)
			}
		}
	})
}

func TestAFloodOfHandshakesCrowdsOutNeitherRequestsNorProbes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		n := newNode(t, slog.New(slog.NewTextHandler(&log, nil)))
		connected := Request{Sender: Sender{APIKey: "connected"}}

		n.clients.Go(func() { n.offer(dials, 5, 10*time.Second, 1) })
		n.clients.Go(func() { n.offer(connected, 0.3, 10*time.Second, 2) })
		for range 10 {
			time.Sleep(time.Second / 2)
			n.ask(probe)
		}

		for _, request := range []Request{connected, probe} {
			if got := n.resultOf(request); got.refused != 0 {
				t.Errorf("%+v: %+v", request, got)
			}
		}

		if waited := n.resultOf(probe).longestWait; waited >= shortWait/2 {
			t.Errorf("a probe waited for %v", waited)
		}

		n.Close()
		if !strings.Contains(log.String(), "tls_handshakes=true refused=") {
			t.Errorf("the log does not name the handshakes: %s", log.String())
		}
	})
}

func TestHandshakesWaitForFewSendersAndStarveNone(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		senders := rapid.IntRange(1, 5*maxAheadOfHandshakes).Draw(t, "senders")
		var q queue
		now := time.Now()
		for i := range senders {
			q.add(Request{Sender: Sender{APIKey: fmt.Sprint(i)}}, now)
		}
		q.add(probe, now)

		// Each sender has another request as soon as one is served.
		gap := min(senders, maxAheadOfHandshakes)
		served := map[Sender]int{}
		for turn := range senders * (gap + 1) {
			w := q.next(now)
			if rapid.Bool().Draw(t, "the next one is there already") {
				q.add(w.request, now)
				q.remove(w)
			} else {
				q.remove(w)
				q.add(w.request, now)
			}

			served[w.request.Sender]++
			if w.request.Sender.Handshakes != (turn%(gap+1) == gap) {
				t.Fatalf("turn %d went to %+v", turn, w.request.Sender)
			}
		}

		for i := range senders {
			if got := served[Sender{APIKey: fmt.Sprint(i)}]; got != gap {
				t.Errorf("sender %d got %d turns, and not %d", i, got, gap)
			}
		}
	})
}

func TestTheRoutesOfAFloodAreServedAlike(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, silent)
		writes := Request{Sender: flood.Sender, Kind: Kind{Route: "/v1/assert"}}
		n.clients.Go(func() { n.offer(writes, 3*0.2, 20*time.Second, 1) })
		for range 50 { // reads come in groups, each with its read index
			n.burst(flood, 3*0.8*0.4*capacity)
			time.Sleep(400 * time.Millisecond)
		}

		share := float64(n.resultOf(writes).served) / (20 * capacity)
		if share < 0.17 || share > 0.23 {
			t.Errorf("a fifth of the requests got %.2f of the turns", share)
		}
	})
}

func TestTheNewestGoFirstOnceTheOldestHasWaited(t *testing.T) {
	var q queue
	began := time.Now()
	older, newer := q.add(flood, began), q.add(flood, began)

	if q.next(began.Add(shortWait-1)) != older || q.next(began.Add(shortWait)) != newer {
		t.Error("the order does not turn round at the limit")
	}
}

func TestClientsThatLeaveTakeNoTurnAndLoseNone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, silent)
		var served atomic.Int32
		for i := range 50 {
			n.clients.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), time.Duration(1+i%5)*time.Second/capacity)
				defer cancel()

				err := n.Wait(ctx, flood)
				if err == nil {
					served.Add(1)
				} else if !errors.Is(err, ErrRefused) {
					t.Error(err)
				}
			})
		}
		n.clients.Wait()

		if served.Load() > 6 || !n.Pass() {
			t.Errorf("%d were served in the time of six, or the turn is lost", served.Load())
		}
	})
}

func TestARefusalOnArrivalIsInTheSummary(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		n := newNode(t, slog.New(slog.NewTextHandler(&log, nil)))
		err := n.Refuse(Sender{Address: "127.0.0.9"})
		time.Sleep(summaryPeriod + checkInterval)
		synctest.Wait()

		if !errors.Is(err, ErrNoConnection) || !strings.Contains(log.String(), "remote=127.0.0.9 refused=1") {
			t.Errorf("%v, and the log has %q", err, &log)
		}
	})
}

func TestTheLineIsBounded(t *testing.T) {
	for count, want := range map[int]int{11: 0, 12: 1} { // one has the turn
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t, silent)
			n.maxLength = 10
			n.burst(flood, count)
			if got := n.resultOf(flood); got.refused != want {
				t.Errorf("of %d requests: %+v", count, got)
			}
		})
	}
}

func TestTheSummaryAccountsForEveryRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		n := newNode(t, slog.New(slog.NewTextHandler(&log, nil)))
		n.maxLength = 0
		n.burst(flood, 8)
		synctest.Wait()
		for i := range maxNamedSenders + 2 {
			n.burst(Request{Sender: Sender{Address: fmt.Sprint("127.0.0.", 10+i)}}, 2)
		}
		time.Sleep(summaryPeriod + checkInterval)
		synctest.Wait()

		lines := strings.Split(strings.TrimSpace(log.String()), "\n")
		if len(lines) != maxNamedSenders+1 {
			t.Fatal(log.String())
		}
		for i, want := range map[int]string{0: "api_key=flood refused=7", 1: "remote=127.0.0.10 refused=2", maxNamedSenders: "other_senders=3 refused=6"} {
			if !strings.Contains(lines[i], want) {
				t.Errorf("line %d lacks %s: %s", i, want, lines[i])
			}
		}

		n.burst(flood, 4)
		n.clients.Wait()
		n.Close()
		if !strings.Contains(log.String(), "api_key=flood refused=3") {
			t.Error("the last refusals are not logged")
		}
	})
}

func TestEachProcessorButOneHasATurn(t *testing.T) {
	for processors, want := range map[int]int{1: 1, 2: 1, 3: 2, 16: 15} {
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t, silent)
			n.turns, n.maxLength = turnsFor(processors), 0
			n.burst(flood, 100)
			if got := n.resultOf(flood); got.served != want {
				t.Errorf("%d processors: %+v", processors, got)
			}
		})
	}
}

func TestRequestsNeedNoTurnForAMomentAfterAShortLine(t *testing.T) {
	const firstTurn = time.Second / capacity
	for _, test := range []struct {
		waiting int
		after   time.Duration
		passes  bool
	}{
		{0, bypassTime - 1, true},
		{0, bypassTime, false},
		{shortLine, bypassTime - 1, true},
		{shortLine, bypassTime, false},
		{shortLine + 1, 1, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t, silent)
			n.burst(flood, 1+test.waiting)
			time.Sleep(firstTurn + test.after)

			late := Request{Sender: Sender{APIKey: "late"}}
			n.ask(late)
			if got := n.resultOf(late); got.served != 1 || (got.longestWait == 0) != test.passes {
				t.Errorf("%+v: %+v", test, got)
			}
		})
	}
}

// The Line relies on how Go schedules a goroutine that yields, which no specification promises. Here a backlog
// of requests is ready at once, and a goroutine that stands for Raft must get a processor throughout. The backlog
// comes at the worst moment, when requests need no turn. A slower machine lets fewer of them through.
func TestABacklogDoesNotDelayOtherGoroutines(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	line := NewLine(10_000, silent)
	defer line.Close()
	line.trend.graceUntil = time.Now().Add(time.Hour)

	const backlog = 2000
	var begun atomic.Int32
	var all sync.WaitGroup
	start := make(chan struct{})
	for range backlog {
		all.Go(func() {
			<-start
			if err := line.Wait(t.Context(), flood); err != nil {
				t.Error(err)
			}
			begun.Add(1)
			spin(bypassTime / 20)
		})
	}
	runtime.Gosched()
	line.Pass()
	close(start)

	most := int32(0)
	for before := int32(0); before < backlog; {
		runtime.Gosched() // as a goroutine does that the network has woken
		now := begun.Load()
		most, before = max(most, now-before), now
	}
	all.Wait()

	if most > backlog/20 {
		t.Errorf("%d requests began while another goroutine was ready to run", most)
	}
}

func spin(duration time.Duration) {
	began := time.Now()
	for time.Since(began) < duration {
		continue
	}
}

func TestARequestWithoutALineAllocatesNothing(t *testing.T) {
	line := NewLine(1, silent)
	defer line.Close()

	withAndWithoutATurn := func() {
		line.bypassUntil = time.Time{}
		line.Pass()
		line.Pass()
	}
	if allocations := testing.AllocsPerRun(100, withAndWithoutATurn); allocations != 0 {
		t.Errorf("%v allocations", allocations)
	}
}

func TestAReadThatWaitedForItsReadIndexStillGetsAChance(t *testing.T) {
	var q queue
	joined := time.Now()
	q.add(Request{Arrived: joined.Add(-2 * maxWait)}, joined)
	q.add(Request{Arrived: joined}, joined)

	for after, want := range map[time.Duration]int{shortWait - 1: 0, shortWait: 1, maxWait - 1: 1, maxWait: 2} {
		if got := len(q.overdue(joined.Add(after))); got != want {
			t.Errorf("after %v, %d requests are overdue", after, got)
		}
	}
}
