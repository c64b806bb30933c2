package mcp

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptrace"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// Together these stay below a second.
const (
	probeInterval = 200 * time.Millisecond
	probeTimeout  = 600 * time.Millisecond
)

var errNoNode = errors.New("no answer: cannot connect to a StemeDB node")

// requireNode returns a context that ends with errNoNode as soon as no endpoint accepts
// connections. The client alone would retry for ten seconds, which is right during an
// election but not when nothing is running. The caller must call stop.
func requireNode(parent context.Context, c *client.Client) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(parent)
	var connecting atomic.Bool
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for timing.Sleep(ctx, probeInterval) == nil {
			if connecting.Load() && !anyAccepts(ctx, c) && connecting.Load() {
				cancel(fmt.Errorf("%w at %s", errNoNode, strings.Join(c.Endpoints(), ", ")))
			}
		}
	})
	trace := onConnect(func() { connecting.Store(false) })
	trace.GetConn = func(string) { connecting.Store(true) }
	return httptrace.WithClientTrace(ctx, trace), func() {
		cancel(nil)
		watcher.Wait()
	}
}

// anyAccepts tries all endpoints at once, so that a silent one does not hide the others.
func anyAccepts(ctx context.Context, c *client.Client) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	var accepted atomic.Bool
	traced := httptrace.WithClientTrace(ctx, onConnect(func() { accepted.Store(true) }))
	var probes sync.WaitGroup
	for endpoint := range c.Endpoints() {
		probes.Go(func() { _, _ = c.Live(traced, endpoint) }) // only the connection matters
	}
	probes.Wait()
	return accepted.Load()
}

// onConnect reports new connections, before any TLS handshake, and reused ones.
func onConnect(connected func()) *httptrace.ClientTrace {
	return &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { connected() },
		ConnectDone: func(_, _ string, err error) {
			if err == nil {
				connected()
			}
		},
	}
}
