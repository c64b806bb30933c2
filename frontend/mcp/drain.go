package mcp

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// drainTimeout is long enough for a call that times out to say so.
const drainTimeout = callTimeout + 5*time.Second

// DrainingTransport holds back the end of the input until every call has its answer. The
// protocol library would cancel them, so a script could not pipe its calls in.
type DrainingTransport struct{ sdk.Transport }

// Connect opens the connection.
func (t DrainingTransport) Connect(ctx context.Context) (sdk.Connection, error) {
	inner, err := t.Transport.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return &drainingConnection{Connection: inner, pending: map[jsonrpc.ID]bool{}, changed: make(chan struct{}, 1)}, nil
}

type drainingConnection struct {
	sdk.Connection
	mu      sync.Mutex
	pending map[jsonrpc.ID]bool
	changed chan struct{}
}

func (c *drainingConnection) Read(ctx context.Context) (jsonrpc.Message, error) {
	message, err := c.Connection.Read(ctx)
	// A subscription is a call that may last as long as the connection.
	if request, ok := message.(*jsonrpc.Request); ok && request.IsCall() && request.Method != "subscriptions/listen" {
		c.update(func() { c.pending[request.ID] = true })
	}
	if errors.Is(err, io.EOF) {
		c.drain(ctx)
	}
	return message, err
}

func (c *drainingConnection) Write(ctx context.Context, message jsonrpc.Message) error {
	if response, ok := message.(*jsonrpc.Response); ok {
		defer c.update(func() { delete(c.pending, response.ID) })
	}
	return c.Connection.Write(ctx, message)
}

func (c *drainingConnection) Close() error {
	c.update(func() { clear(c.pending) })
	return c.Connection.Close()
}

// update changes pending and wakes drain.
func (c *drainingConnection) update(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	select {
	case c.changed <- struct{}{}:
	default:
	}
}

func (c *drainingConnection) busy() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.pending) > 0
}

func (c *drainingConnection) drain(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	for c.busy() {
		select {
		case <-c.changed:
		case <-ctx.Done():
			return
		}
	}
}
