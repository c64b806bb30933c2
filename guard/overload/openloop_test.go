package overload

import (
	"context"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// roundTrip is how long a client takes to learn of a refusal.
const roundTrip = time.Millisecond

// clientPool sends requests as a server passes them to the Line. It opens a connection when none is idle, and closes none.
type clientPool struct {
	*node
	// allowed is the number of connections of which three quarters are scarce.
	allowed int
	// unacceptedEach is how many connections wait to be accepted for each open one.
	unacceptedEach int

	mu         sync.Mutex
	open, busy int
	served     map[Request]int
	turnedAway map[Request]int
}

func newClientPool(t *testing.T, allowed int) *clientPool {
	return &clientPool{node: newNode(t, silent), allowed: allowed, served: map[Request]int{}, turnedAway: map[Request]int{}}
}

func (p *clientPool) send(request Request) {
	p.mu.Lock()
	p.busy++
	p.open = max(p.open, p.busy)
	connections := Connections{Open: p.open, Unaccepted: p.unacceptedEach * p.open, Scarce: p.busy > p.allowed*3/4}
	p.mu.Unlock()

	arrived := Request{Sender: request.Sender, Kind: request.Kind, Arrived: time.Now()}
	turnedAway := p.TurnAway(arrived, connections) != nil
	served := !turnedAway && p.Wait(context.Background(), arrived) == nil
	time.Sleep(roundTrip)

	p.mu.Lock()
	defer p.mu.Unlock()
	p.busy--
	if served {
		p.served[request]++
	}
	if turnedAway {
		p.turnedAway[request]++
	}
}

// stream sends requests at even times, at a multiple of the capacity.
func (p *clientPool) stream(request Request, times float64, duration time.Duration) {
	for end := time.Now().Add(duration); time.Now().Before(end); {
		p.clients.Go(func() { p.send(request) })
		time.Sleep(time.Duration(float64(time.Second) / (times * capacity)))
	}
}

// loop starts clients that ask again as soon as they have a response.
func (p *clientPool) loop(count int, end time.Time) {
	for range count {
		p.clients.Go(func() {
			for time.Now().Before(end) {
				p.send(flood)
			}
		})
	}
}

// takeTurnedAway returns how many requests of the flood were turned away since the last call.
func (p *clientPool) takeTurnedAway() int {
	p.mu.Lock()
	defer p.mu.Unlock()

	count := p.turnedAway[flood]
	delete(p.turnedAway, flood)
	return count
}

func TestClientsThatDoNotWaitNeedNoMoreConnections(t *testing.T) {
	quiet := Request{Sender: Sender{APIKey: "quiet"}, Kind: flood.Kind}
	bulk := Request{Sender: flood.Sender, Kind: Kind{Route: flood.Kind.Route, Large: true}}

	// A second of waiting would take 700 connections.
	for allowed, wantAtMost := range map[int]int{4096: 200, 100: 87} {
		synctest.Test(t, func(t *testing.T) {
			p := newClientPool(t, allowed)
			p.clients.Go(func() { p.stream(quiet, 0.1, 20*time.Second) })
			p.clients.Go(func() {
				for range 20 {
					time.Sleep(time.Second / 2)
					p.send(bulk)
				}
			})
			p.stream(flood, 2, 4*time.Second)
			p.stream(flood, 8, 16*time.Second)
			p.clients.Wait()

			if p.open > wantAtMost || p.served[flood] < 17*capacity || p.served[quiet] != 2*capacity || p.served[bulk] != 20 {
				t.Errorf("with %d connections allowed, %d were opened, and these were served: %v", allowed, p.open, p.served)
			}
		})
	}
}

func TestASteepFloodIsTurnedAwayBeforeAnyOfItHasWaitedLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newClientPool(t, 4096)
		p.stream(flood, 8, 5*time.Second)
		p.clients.Wait()

		if most := 7 * capacity * (minRises + 1) / int(time.Second/checkInterval); p.open > most || p.served[flood] < 5*capacity {
			t.Errorf("%d connections were opened, and %d requests were served", p.open, p.served[flood])
		}
	})
}

func TestAFloodGetsItsConnectionsBackOnceItIsNoticed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newClientPool(t, 4096)
		p.stream(flood, 8, maxWait*3/4)

		p.mu.Lock()
		if p.busy > 3*shortLine || p.open < 2*capacity {
			t.Errorf("%d of %d connections are busy", p.busy, p.open)
		}
		p.mu.Unlock()
		p.clients.Wait()
	})
}

func TestConnectionsThatWaitToBeAcceptedBelongToTheLine(t *testing.T) {
	for unacceptedEach, wantRefusals := range map[int]bool{0: false, 5: true} {
		synctest.Test(t, func(t *testing.T) {
			p := newClientPool(t, 4096)
			p.unacceptedEach = unacceptedEach
			p.stream(flood, 2.3, maxWait*4/5) // so that no request arrives just as a turn ends

			if count := p.takeTurnedAway(); (count > 0) != wantRefusals {
				t.Errorf("with %d unaccepted connections for each open one, %d requests were turned away", unacceptedEach, count)
			}
			p.clients.Wait()
		})
	}
}

func TestConnectionsThatPileUpDuringAnElectionAreNoOverload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newClientPool(t, 4096)
		for waiting := range 2 * capacity { // reads wait for their read index, and take no turn
			if err := p.TurnAway(flood, Connections{Open: waiting, Unaccepted: waiting}); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second / capacity)
		}

		for range 2 * capacity {
			p.clients.Go(func() { p.send(flood) })
		}
		p.clients.Wait()
		if p.served[flood] != 2*capacity {
			t.Errorf("%d of %d reads were served", p.served[flood], 2*capacity)
		}
	})
}

func TestOnlyALongLaneOfClientsHasASurplus(t *testing.T) {
	var q queue
	for range 100 {
		q.add(flood, time.Now())
		q.add(Request{Sender: dials.Sender}, time.Now())
	}
	q.add(Request{Sender: Sender{APIKey: "quiet"}}, time.Now())
	q.add(Request{Sender: flood.Sender, Kind: Kind{Large: true}}, time.Now())

	for _, w := range q.surplus(2 * shortLine) {
		if w.request != flood {
			t.Fatalf("%+v is surplus", w.request)
		}
		q.remove(w)
	}
	if !q.hasItsShare(flood, 2*shortLine) || q.length() > 102+2*shortLine {
		t.Errorf("%d requests are left", q.length())
	}
}

func TestAShortStallAtHalfTheCapacityTurnsNothingAway(t *testing.T) {
	for _, stall := range []time.Duration{400 * time.Millisecond, 600 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			p := newClientPool(t, 4096)
			stallsAt := time.Now().Add(2 * time.Second)
			p.yield = func() {
				if since := time.Since(stallsAt); since >= 0 && since < stall {
					time.Sleep(stall - since) // the timer goes on, and sees the line grow
				}
				time.Sleep(time.Second / (10 * capacity))
			}

			p.stream(flood, 5, 5*time.Second)
			p.clients.Wait()
			if count := p.takeTurnedAway(); count > 0 {
				t.Errorf("after a stall of %v, %d requests were turned away", stall, count)
			}
		})
	}
}

func TestAFewHandshakesAreNotTurnedAwayAmongManySenders(t *testing.T) {
	var q queue
	for i := range 100 {
		q.add(Request{Sender: Sender{APIKey: strconv.Itoa(i)}}, time.Now())
	}

	for waiting := 1; waiting <= 2*shortLine; waiting++ {
		q.add(dials, time.Now())
		if got := q.hasItsShare(dials, 2*shortLine); got != (waiting > shortLine) {
			t.Errorf("%d handshakes are their share: %t", waiting, got)
		}
	}
}

func TestManyRefusalsEndATermOnlyIfNoMoreConnectionsWereNeeded(t *testing.T) {
	for opened, want := range map[int]bool{minGrowth - 1: false, minGrowth: true} {
		began := time.Now()
		o := openLoop{seen: true, normal: 100, termBegan: began}
		o.noteTurnedAway(began.Add(term))

		if got := o.isSeen(Connections{Open: 100 + opened}, &trend{overloaded: true}, began.Add(term)); got != want {
			t.Errorf("with %d more connections, the clients are still turned away: %t", opened, got)
		}
	}
}

func TestClientsThatAskAgainAtOnceAreMadeToWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newClientPool(t, 4096)
		end := time.Now().Add(4*time.Second + 2*term)
		p.loop(2*capacity, end)
		time.Sleep(3 * time.Second)
		if count := p.takeTurnedAway(); count > 0 {
			t.Errorf("%d requests were turned away", count)
		}

		p.loop(minGrowth, end) // which looks like clients that do not wait
		time.Sleep(term + time.Second)
		if p.takeTurnedAway() == 0 {
			t.Error("the new connections were not noticed")
		}

		p.clients.Wait()
		if count := p.takeTurnedAway(); count > 0 {
			t.Errorf("%d requests were turned away after the term", count)
		}
	})
}

func TestABacklogIsNotTurnedAway(t *testing.T) {
	for _, afterFlood := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			p := newClientPool(t, 4096)
			if afterFlood {
				p.stream(flood, 2, 2*time.Second)
				p.stream(flood, 8, 2*time.Second)
				p.stream(flood, 0.2, 2*maxWait)
				p.takeTurnedAway()
			}

			for range 4 * capacity {
				p.clients.Go(func() { p.send(flood) })
			}
			p.stream(flood, 0.5, 10*time.Second)
			p.clients.Wait()

			if count := p.takeTurnedAway(); count > 0 {
				t.Errorf("after a flood: %t; %d requests were turned away", afterFlood, count)
			}
		})
	}
}
