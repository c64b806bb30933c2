package client

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

type countedWrites struct {
	net.Conn
	writes *atomic.Int32
}

func (c countedWrites) Write(b []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(b)
}

func TestASmallRequestIsOnePacket(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") }))
	defer node.Close()
	var writes atomic.Int32
	counting := transport(nil)
	counting.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		return countedWrites{conn, &writes}, err
	}
	c, err := New([]string{node.URL}, WithHTTPClient(&http.Client{Transport: counting}))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.AssertJSON(t.Context(), make([]byte, 1000)); err != nil || writes.Load() != 1 {
		t.Errorf("%d writes: %v", writes.Load(), err)
	}
}
