package flow

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const (
	limit = 5 * time.Second
	mbit  = 125_000
)

// link is a network in simulated time. Its direction towards the listener has a rate and an
// endless queue.
type link struct {
	mu           sync.Mutex
	rate         int
	roundTrip    time.Duration
	longestQueue time.Duration
}

func (l *link) set(rate int, roundTrip time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rate, l.roundTrip, l.longestQueue = rate, roundTrip, 0
}

func (l *link) queue() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.longestQueue
}

func (l *link) carry(from, to net.Conn, limited bool) {
	type packet struct {
		bytes []byte
		due   time.Time
	}
	packets := make(chan packet, 1<<13)
	go func() {
		defer to.Close()
		for p := range packets {
			time.Sleep(time.Until(p.due))
			to.Write(p.bytes)
		}
	}()
	defer close(packets)
	var free time.Time
	for {
		buffer := make([]byte, 1500)
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		l.mu.Lock()
		if free.Before(time.Now()) {
			free = time.Now()
		}
		if limited {
			free = free.Add(time.Duration(n) * time.Second / time.Duration(l.rate))
			l.longestQueue = max(l.longestQueue, time.Until(free))
		}
		due := free.Add(l.roundTrip / 2)
		l.mu.Unlock()
		packets <- packet{buffer[:n], due}
	}
}

func (l *link) ends(t *testing.T) (dialler, listener net.Conn) {
	dialler, near := net.Pipe()
	listener, far := net.Pipe()
	go l.carry(near, far, true)
	go l.carry(far, near, false)
	t.Cleanup(func() {
		dialler.Close()
		listener.Close()
		time.Sleep(time.Hour) // until the link is empty
	})
	return dialler, listener
}

func (l *link) connect(t *testing.T) (*Sender, net.Conn) {
	dialler, listener := l.ends(t)
	sender := NewSender(dialler, l.roundTrip, limit, func() {})
	go sender.Run()
	receiver := Requests(NewReceiver(listener, limit), limit)
	t.Cleanup(func() { receiver.Close() })
	return sender, receiver
}

// exchange sends a request of that size, which the receiver answers after some work.
func exchange(t *testing.T, sender, receiver net.Conn, size int, work time.Duration) (took time.Duration) {
	t.Helper()
	request := make([]byte, size)
	rand.NewChaCha8([32]byte{}).Read(request)
	go func() {
		got := make([]byte, size)
		if _, err := io.ReadFull(receiver, got); err != nil || !bytes.Equal(got, request) {
			t.Errorf("the request did not arrive whole: %v", err)
		}
		time.Sleep(work)
		io.WriteString(receiver, "done")
	}()
	began := time.Now()
	if _, err := sender.Write(request); err != nil {
		t.Fatal(err)
	}
	answer := make([]byte, 4)
	if _, err := io.ReadFull(sender, answer); err != nil || string(answer) != "done" {
		t.Fatalf("the answer is %q, %v", answer, err)
	}
	return time.Since(began)
}

func TestATransferFillsTheLinkButNotItsQueue(t *testing.T) {
	for _, rate := range []int{mbit / 8, mbit, 2 * mbit, 10 * mbit} {
		for _, roundTrip := range []time.Duration{time.Millisecond, 100 * time.Millisecond, 200 * time.Millisecond} {
			t.Run(fmt.Sprintf("%d bytes a second, %v", rate, roundTrip), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					l := &link{rate: rate, roundTrip: roundTrip}
					sender, receiver := l.connect(t)
					const needed = 12 * time.Second
					if took := exchange(t, sender, receiver, 12*rate, 0); took > needed*5/4 {
						t.Errorf("it took %v, and the link needs %v", took, needed)
					}
					if rate >= mbit && l.queue() > 300*time.Millisecond {
						t.Errorf("other messages had to wait for %v", l.queue())
					}
				})
			})
		}
	}
}

func TestTheWindowFollowsALinkThatChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &link{rate: 100 * mbit, roundTrip: time.Millisecond}
		sender, receiver := l.connect(t)
		exchange(t, sender, receiver, 4<<20, 0)

		time.Sleep(2 * windowMemory)
		l.set(mbit, time.Millisecond)
		exchange(t, sender, receiver, 1<<20, 0)
		if l.queue() > 200*time.Millisecond {
			t.Errorf("on a link that has become slow, other messages had to wait for %v", l.queue())
		}

		l.set(4*mbit, 200*time.Millisecond)
		if took := exchange(t, sender, receiver, 10*4*mbit, 0); took > 14*time.Second {
			t.Errorf("on a link that has become long, it took %v instead of 10 s", took)
		}
	})
}

func TestABusyOrIdlePeerIsNotTakenForStalled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sender, receiver := (&link{rate: mbit}).connect(t)
		exchange(t, sender, receiver, 100, 10*limit)
		read := make(chan error)
		go func() {
			_, err := receiver.Read(make([]byte, 1))
			read <- err
		}()
		time.Sleep(10 * limit)
		sender.Write([]byte{1})
		if err := <-read; err != nil {
			t.Errorf("after a long pause between requests: %v", err)
		}
	})
}

func TestASenderGivesUpOnAPausedPeer(t *testing.T) {
	for name, size := range map[string]int{"while it writes": 1 << 20, "while it waits for the answer": 100} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dialler, listener := (&link{rate: mbit}).ends(t)
				go io.Copy(io.Discard, listener) // as the kernel does
				sender := NewSender(dialler, 0, limit, func() {})
				go sender.Run()
				began := time.Now()
				_, err := sender.Write(make([]byte, size))
				if err == nil {
					_, err = sender.Read(make([]byte, 1))
				}
				if !errors.Is(err, ErrStalled) || time.Since(began) != limit {
					t.Errorf("after %v: %v", time.Since(began), err)
				}
			})
		})
	}
}

func TestAReceiverGivesUpOnARequestThatStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sender, receiver := (&link{rate: mbit}).connect(t)
		sender.Write([]byte("the beginning"))
		began := time.Now()
		if _, err := io.ReadAll(receiver); !errors.Is(err, ErrStalled) {
			t.Errorf("reading ended with %v", err)
		}
		if _, err := io.ReadAll(receiver); err == nil || time.Since(began) > limit+time.Second {
			t.Errorf("reading again ended after %v with %v", time.Since(began), err)
		}
	})
}

func TestLongAnswersArriveWhole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sender, receiver := (&link{rate: mbit}).connect(t)
		want := bytes.Repeat([]byte("answer"), maxChunk)
		go receiver.Write(want)
		got := make([]byte, len(want))
		if _, err := io.ReadFull(sender, got); err != nil || !bytes.Equal(got, want) {
			t.Errorf("the answer is not whole: %v", err)
		}
	})
}

func TestImpossibleFramesEndTheConnection(t *testing.T) {
	for want, frame := range map[string][]byte{
		"acknowledges 7 bytes": appendFrame(nil, 7, nil),
		"a frame of":           {0, 0, 0, 0, 255, 255, 255, 255},
	} {
		synctest.Test(t, func(t *testing.T) {
			dialler, listener := (&link{rate: mbit}).ends(t)
			sender := NewSender(dialler, 0, limit, func() {})
			go sender.Run()
			listener.Write(frame)
			if _, err := sender.Read(make([]byte, 1)); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		})
	}
}

func TestASenderGivesUpOnAPeerThatIsAliveButReadsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dialler, listener := (&link{rate: mbit}).ends(t)
		receiver := NewReceiver(listener, limit)
		defer receiver.Close()
		sender := NewSender(dialler, 0, limit, func() {})
		go sender.Run()
		began := time.Now()
		_, err := sender.Write(make([]byte, 1<<20))
		if !errors.Is(err, ErrStalled) || time.Since(began).Truncate(limit) != busyLimits*limit {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
	})
}
