package mcp

import (
	"bufio"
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

// Stdio is the transport over a process's input and output, with one message on each line. A line
// that is no message gets an error, and the session goes on.
type Stdio struct {
	In  io.ReadCloser
	Out io.Writer
}

// Connect opens the connection.
func (s Stdio) Connect(ctx context.Context) (sdk.Connection, error) {
	out := &output{to: s.Out}
	lines := &messageLines{Closer: s.In, in: bufio.NewReader(s.In), out: out}
	inner, err := (&sdk.IOTransport{Reader: lines, Writer: out, MaxLineLength: -1}).Connect(ctx) // lines has the limit
	if err != nil {
		return nil, err
	}
	return &drainingConnection{Connection: inner, out: out, pending: map[jsonrpc.ID]bool{}, changed: make(chan struct{}, 1)}, nil
}

// drainingConnection holds back the end of the input until every call has its answer. The
// protocol library would cancel them, so a script could not pipe its calls in.
type drainingConnection struct {
	sdk.Connection
	out     *output
	mu      sync.Mutex
	pending map[jsonrpc.ID]bool
	changed chan struct{}
}

func (c *drainingConnection) Read(ctx context.Context) (jsonrpc.Message, error) {
	message, err := c.Connection.Read(ctx)
	for err != nil && ctx.Err() == nil && !errors.Is(err, io.EOF) && !errors.Is(err, errInput) {
		c.out.refuse(nil, jsonrpc.CodeInvalidRequest, "the line is no batch of JSON-RPC messages: "+err.Error())
		message, err = c.Connection.Read(ctx)
	}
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
