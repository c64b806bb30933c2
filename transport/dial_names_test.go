package transport

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/net/network"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// brokenNetwork is loopback with a resolver that a test sets, and with a switch that refuses new connections.
type brokenNetwork struct {
	network.System

	resolver atomic.Pointer[resolver]
	refuses  atomic.Bool
}

type resolver func(context.Context) ([]string, error)

func (b *brokenNetwork) resolveBy(r resolver) { b.resolver.Store(&r) }

func (b *brokenNetwork) LookUp(ctx context.Context, _ string) ([]string, error) {
	return (*b.resolver.Load())(ctx)
}

func (b *brokenNetwork) Dial(ctx context.Context, addr string, timeout time.Duration) (net.Conn, error) {
	if b.refuses.Load() {
		return nil, errors.New("refused")
	}
	host, port, _ := net.SplitHostPort(addr)
	if host != "127.0.0.1" {
		return nil, errDialledElsewhere
	}
	return b.System.Dial(ctx, net.JoinHostPort(host, port), timeout)
}

var errDialledElsewhere = errors.New("dialled another address")

func answersAll() *node {
	return &node{
		hello: func(context.Context, HelloRequest) (HelloResponse, error) { return HelloResponse{NodeID: "b"}, nil },
		forward: func(context.Context, ForwardRequest) (cluster.WriteResult, error) {
			return cluster.WriteResult{Index: 7}, nil
		},
	}
}

func TestANameIsDialledAtItsLastAddressUntilItHasAnother(t *testing.T) {
	_, port, _ := net.SplitHostPort(listen(t, Config{}, answersAll()).Addr())
	on := new(brokenNetwork)
	client := listen(t, Config{Network: on}, nil).Client()
	probe := func() error {
		_, _, err := client.Probe(t.Context(), "b:"+port, HelloRequest{})
		return err
	}
	fails := func(context.Context) ([]string, error) { return nil, errors.New("server misbehaving") }
	on.resolveBy(fails)
	if err := probe(); !errors.Is(err, ErrUnreachable) {
		t.Fatalf("a name that has never had an address: %v", err)
	}
	hanging, timeOut := context.WithCancel(t.Context())
	defer timeOut()
	for i, r := range []resolver{
		func(context.Context) ([]string, error) { return []string{"127.0.0.1"}, nil },
		fails,
		func(context.Context) ([]string, error) { <-hanging.Done(); return nil, hanging.Err() },
	} {
		on.resolveBy(r)
		if err := probe(); err != nil {
			t.Fatalf("resolver %d: %v", i, err)
		}
	}
	timeOut()
	on.resolveBy(func(context.Context) ([]string, error) {
		time.Sleep(2 * lookUpPatience)
		return []string{"127.0.0.2"}, nil
	})
	wait.For(t, "a slow resolver's answer counts", func() bool { return errors.Is(probe(), errDialledElsewhere) })
	on.resolveBy(fails)
	wait.For(t, "the last address outlasts a failed dial of another", func() bool { return probe() == nil })
}

func TestWithoutNewConnectionsAProbeFailsAndCallsUseTheOpenOne(t *testing.T) {
	addr := listen(t, Config{}, answersAll()).Addr()
	on := new(brokenNetwork)
	client := listen(t, Config{Network: on}, nil).Client()
	if _, err := client.Hello(t.Context(), addr, HelloRequest{}); err != nil {
		t.Fatal(err)
	}
	on.refuses.Store(true)
	if _, _, err := client.Probe(t.Context(), addr, HelloRequest{}); !errors.Is(err, ErrUnreachable) {
		t.Errorf("the probe: %v", err)
	}
	for _, size := range []int{1, smallMessage, 1 << 20} {
		if got, err := client.Forward(t.Context(), addr, ForwardRequest{Records: [][]byte{make([]byte, size)}}); err != nil || got.Index != 7 {
			t.Errorf("a request of %d bytes: %+v, %v", size, got, err)
		}
	}
}

func TestALookupOutlastsItsCallerAndServesTheNext(t *testing.T) {
	_, port, _ := net.SplitHostPort(listen(t, Config{}, answersAll()).Addr())
	on := new(brokenNetwork)
	caller := listen(t, Config{Network: on}, nil)
	impatient, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	answers := make(chan []string, 1)
	on.resolveBy(func(ctx context.Context) ([]string, error) {
		if _, limited := ctx.Deadline(); limited {
			t.Error("the lookup has a deadline")
		}
		giveUp()
		select {
		case found := <-answers:
			return found, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	})
	if _, _, err := caller.Client().Probe(impatient, "b:"+port, HelloRequest{}); err == nil {
		t.Fatal("a name without an address was reached")
	}

	answers <- []string{"127.0.0.2", "127.0.0.1"} // only the second one accepts, and no later lookup ends
	wait.For(t, "the late answer", func() bool { return caller.lastAddresses.answer("b").found != nil })
	if _, _, err := caller.Client().Probe(t.Context(), "b:"+port, HelloRequest{}); err != nil {
		t.Error(err)
	}
}

func TestCallersShareARunningLookup(t *testing.T) {
	var lookups atomic.Int32
	on := new(brokenNetwork)
	on.resolveBy(func(ctx context.Context) ([]string, error) {
		lookups.Add(1)
		<-ctx.Done()
		return nil, ctx.Err()
	})
	caller := listen(t, Config{Network: on}, nil)

	impatient, giveUp := context.WithCancel(t.Context())
	giveUp()
	for _, host := range []string{"b", "c", "b", "b", "c"} {
		caller.Client().LookUp(impatient, host)
	}

	caller.Close() // waits for the lookups
	if got := lookups.Load(); got != 2 {
		t.Errorf("%d lookups for two names", got)
	}
}
