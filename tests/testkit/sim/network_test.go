package sim

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/net/network"
)

// pair is two hosts that both listen at port 1.
type pair struct {
	*Network
	t     *testing.T
	a, b  *Host
	ports map[*Host]net.Listener
}

// withPair runs a subtest in simulated time.
func withPair(t *testing.T, name string, test func(t *testing.T, p pair)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		Run(t, func(t *testing.T) {
			n := NewNetwork()
			p := pair{Network: n, t: t, a: n.AddHost("a"), b: n.AddHost("b"), ports: map[*Host]net.Listener{}}
			for _, h := range []*Host{p.a, p.b} {
				port, err := h.Listen(":1")
				if err != nil {
					t.Fatal(err)
				}
				p.ports[h] = port
			}
			test(t, p)
		})
	})
}

func (p pair) open(from, to *Host) (near, far net.Conn) {
	p.t.Helper()
	near, err := from.Dial(p.t.Context(), to.Name()+":1", time.Minute)
	if err != nil {
		p.t.Fatal(err)
	}
	far, err = p.ports[to].Accept()
	if err != nil {
		p.t.Fatal(err)
	}
	return near, far
}

// pass sends a byte, and waits for it for a second.
func pass(from, to net.Conn) error {
	if _, err := from.Write([]byte{1}); err != nil {
		return err
	}
	to.SetReadDeadline(time.Now().Add(time.Second))
	_, err := to.Read(make([]byte, 1))
	return err
}

func wantError(t *testing.T, what string, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("%s: %v, want %v", what, got, want)
	}
}

// wantTook allows for a few journeys over a sound link.
func wantTook(t *testing.T, began time.Time, want time.Duration) {
	t.Helper()
	if took := time.Since(began); took < want || took > want+10*soundDelay {
		t.Errorf("it took %v of simulated time, want %v", took, want)
	}
}

func TestNewConnections(t *testing.T) {
	for name, c := range map[string]struct {
		link     Link
		resolver RequestFault
		addr     string
		took     time.Duration
		want     string
	}{
		"by name":                {addr: "b:1"},
		"by address":             {addr: "192.0.2.2:1", resolver: Refuse},
		"far away":               {addr: "b:1", link: Link{Delay: time.Second}, took: time.Second},
		"a closed port":          {addr: "b:2", want: "dial tcp 192.0.2.2:2: connect: connection refused"},
		"an unknown name":        {addr: "c:1", want: "dial tcp: lookup c: no such host"},
		"an unknown address":     {addr: "192.0.2.3:1", want: "dial tcp 192.0.2.3:1: connect: no route to host"},
		"refused":                {addr: "b:1", link: Link{New: Refuse}, want: "dial tcp 192.0.2.2:1: connect: connection refused"},
		"unanswered":             {addr: "b:1", link: Link{New: Hang}, took: 3 * time.Second, want: "dial tcp 192.0.2.2:1: context deadline exceeded"},
		"the resolver fails":     {addr: "b:1", resolver: Refuse, want: "dial tcp: lookup b: server misbehaving"},
		"the resolver is silent": {addr: "b:1", resolver: Hang, took: 3 * time.Second, want: "dial tcp: lookup b: i/o timeout"},
	} {
		withPair(t, name, func(t *testing.T, p pair) {
			p.SetLink(p.a, p.b, c.link)
			p.a.SetResolver(c.resolver)
			began := time.Now()
			_, err := p.a.Dial(t.Context(), c.addr, 3*time.Second)
			got := ""
			if err != nil {
				got = err.Error()
			}
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			wantTook(t, began, c.took)
			p.open(p.b, p.a) // the other direction is sound
		})
	}
	withPair(t, "the faults end meanwhile", func(_ *testing.T, p pair) {
		p.a.SetResolver(Hang)
		p.SetLink(p.a, p.b, Link{New: Hang})
		time.AfterFunc(5*time.Second, func() { p.a.SetResolver("") })
		time.AfterFunc(20*time.Second, func() { p.SetLink(p.a, p.b, Link{}) })
		p.open(p.a, p.b)
	})
	withPair(t, "the caller gives up", func(t *testing.T, p pair) {
		p.SetLink(p.a, p.b, Link{New: Hang})
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		_, err := p.a.Dial(ctx, "b:1", time.Minute)
		wantError(t, "the dial", err, context.Canceled)
	})
}

func TestOpenConnections(t *testing.T) {
	for name, c := range map[string]struct {
		link        Link
		want, later error // during the fault, and after it
	}{
		"only new ones are refused": {link: Link{New: Refuse}},
		"they stall":                {link: Link{Open: Stall}, want: os.ErrDeadlineExceeded},
		"they are reset":            {link: Link{Open: Reset}, want: syscall.ECONNRESET, later: syscall.ECONNRESET},
	} {
		withPair(t, name, func(t *testing.T, p pair) {
			near, far := p.open(p.a, p.b)
			reverseNear, reverseFar := p.open(p.b, p.a)
			p.SetLink(p.a, p.b, c.link)
			wantError(t, "there", pass(near, far), c.want)
			wantError(t, "back", pass(far, near), c.want)
			wantError(t, "on a connection that the other host has opened", pass(reverseFar, reverseNear), nil)
			if c.link.New == "" {
				wantError(t, "on a new connection", pass(p.open(p.a, p.b)), nil)
			}
			p.SetLink(p.a, p.b, Link{})
			wantError(t, "afterwards", pass(near, far), c.later)
		})
	}
	for name, c := range map[string]struct {
		sent int
		took time.Duration
	}{
		"keep-alive ends an idle one that stalls": {0, 11 * time.Second},
		"one with bytes under way lasts longer":   {1, retransmissionLimit},
	} {
		withPair(t, name, func(t *testing.T, p pair) {
			near, far := p.open(p.a, p.b)
			near.(*conn).SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: 5 * time.Second, Interval: 2 * time.Second, Count: 3})
			p.SetLink(p.a, p.b, Link{Open: Stall})
			began := time.Now()
			near.Write(make([]byte, c.sent))
			_, err := near.Read(make([]byte, 1))
			wantError(t, "the read", err, syscall.ETIMEDOUT)
			wantTook(t, began, c.took)
			p.SetLink(p.a, p.b, Link{})
			if _, err := far.Write([]byte{1}); err == nil {
				t.Error("the other end goes on after the fault")
			}
		})
	}
}

func TestBytesArriveWholeAndInTime(t *testing.T) {
	sent := make([]byte, 3*window)
	rand.NewChaCha8([32]byte{}).Read(sent)
	for name, c := range map[string]struct {
		link Link
		took time.Duration
	}{
		"sound":   {Link{}, 0},
		"distant": {Link{Delay: time.Second}, 3 * time.Second},
		"narrow":  {Link{Rate: window / 8}, 24 * time.Second},
	} {
		withPair(t, name, func(t *testing.T, p pair) {
			near, far := p.open(p.a, p.b)
			p.SetLink(p.a, p.b, c.link)
			began := time.Now()
			go func() {
				near.Write(sent)
				near.Close()
			}()
			got, err := io.ReadAll(far)
			if err != nil || !bytes.Equal(got, sent) {
				t.Errorf("%d of %d bytes have arrived, or other ones: %v", len(got), len(sent), err)
			}
			wantTook(t, began, c.took)
			_, err = far.Write(sent)
			wantError(t, "a write to a closed peer", err, syscall.EPIPE)
		})
	}
	withPair(t, "beside a large transfer", func(t *testing.T, p pair) {
		large, _ := p.open(p.a, p.b)
		defer large.Close()
		p.SetLink(p.a, p.b, Link{Rate: 32 << 10})
		go large.Write(sent)
		time.Sleep(5 * time.Second)
		near, far := p.open(p.a, p.b)
		began := time.Now()
		for range 10 {
			near.Write([]byte{1})
		}
		wantTook(t, began, 0)
		wantError(t, "a few bytes", pass(near, far), nil)
	})
}

func TestWaitsEnd(t *testing.T) {
	withPair(t, "a write that nobody reads", func(t *testing.T, p pair) {
		near, _ := p.open(p.a, p.b)
		time.AfterFunc(time.Second, func() { near.SetDeadline(time.Unix(1, 0)) })
		written, err := near.Write(make([]byte, 2*window))
		if written != window || !os.IsTimeout(err) {
			t.Errorf("%d bytes, %v", written, err)
		}
	})
	withPair(t, "a read at a connection that is closed", func(t *testing.T, p pair) {
		near, _ := p.open(p.a, p.b)
		time.AfterFunc(time.Second, func() { near.Close() })
		_, err := near.Read(make([]byte, 1))
		wantError(t, "the read", err, net.ErrClosed)
	})
	withPair(t, "at a port that is closed", func(t *testing.T, p pair) {
		near, err := p.a.Dial(t.Context(), "b:1", time.Second)
		if err != nil {
			t.Fatal(err)
		}
		p.ports[p.b].Close()
		_, err = p.ports[p.b].Accept()
		wantError(t, "Accept", err, net.ErrClosed)
		_, err = near.Read(make([]byte, 1))
		wantError(t, "a connection that was not accepted", err, io.EOF)
	})
}

func TestPorts(t *testing.T) {
	withPair(t, "where a host can listen", func(t *testing.T, p pair) {
		for addr, want := range map[string]error{"a:1": syscall.EADDRINUSE, "b:2": syscall.EADDRNOTAVAIL, "a:2": nil, "0.0.0.0:0": nil} {
			_, err := p.a.Listen(addr)
			wantError(t, addr, err, want)
		}
		p.ports[p.a].Close()
		_, err := p.a.Listen(":1")
		wantError(t, "a port that was closed", err, nil)
	})
	withPair(t, "packets are lost in one direction", func(t *testing.T, p pair) {
		ports := map[*Host]network.GossipPort{}
		for _, h := range []*Host{p.a, p.b} {
			port, err := h.ListenForGossip("0.0.0.0", 2, nil)
			if err != nil {
				t.Fatal(err)
			}
			ports[h] = port
		}
		p.SetLink(p.a, p.b, Link{LosePackets: true})
		p.SetLink(p.b, p.a, Link{Delay: time.Second})
		began := time.Now()
		ports[p.a].WriteTo([]byte("lost"), "192.0.2.2:2")
		ports[p.b].WriteTo([]byte("late"), "192.0.2.1:2")
		packet := <-ports[p.a].PacketCh()
		wantTook(t, began, time.Second)
		if string(packet.Buf) != "late" || packet.From.String() != "192.0.2.2:2" || len(ports[p.b].PacketCh()) > 0 {
			t.Errorf("a has %q from %v, and b has %d packets", packet.Buf, packet.From, len(ports[p.b].PacketCh()))
		}
	})
}
