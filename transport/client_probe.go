package transport

import (
	"context"
	"time"
)

// Probe says hello on a new connection, which it closes again. It leaves the open connections to addr alone.
// roundTrip is how long the answer took once the connection was open.
func (c *Client) Probe(ctx context.Context, addr string, req HelloRequest) (resp HelloResponse, roundTrip time.Duration, err error) {
	body, err := c.t.codec.encode(&req)
	if err != nil {
		return resp, 0, err
	}
	defer c.t.codec.release(body)
	stream, err := c.t.dial(ctx, addr, protoRPC)
	if err != nil {
		return resp, 0, unreachable(addr, err)
	}
	defer stream.Close()
	conn := newClientConn(c.t.codec, stream)
	if !c.t.spawn(func() { conn.run(c.t.ctx) }) {
		return resp, 0, unreachable(addr, ErrClosed)
	}
	began := time.Now()
	answer, err := conn.roundTrip(ctx, methodHello, body.Bytes())
	if err != nil {
		return resp, 0, err
	}
	roundTrip = time.Since(began)
	err = c.t.codec.decode(answer, &resp)
	return resp, roundTrip, err
}
