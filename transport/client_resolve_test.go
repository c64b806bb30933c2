package transport

import (
	"context"
	"net"
	"testing"
)

func TestOnlyAConnectionToANameIsOpenedAgain(t *testing.T) {
	server := listen(t, Config{}, &node{hello: func(context.Context, HelloRequest) (HelloResponse, error) { return HelloResponse{NodeID: "b"}, nil }})
	_, port, _ := net.SplitHostPort(server.Addr())
	client := listen(t, Config{}, nil).Client()
	for host, again := range map[string]bool{"localhost": true, "127.0.0.1": false} {
		addr := net.JoinHostPort(host, port)
		client.ResolveAgain(addr) // there is no connection yet
		before, _, err := client.connect(t.Context(), route{addr: addr})
		if err != nil {
			t.Fatal(err)
		}
		client.ResolveAgain(addr)
		if _, err := client.Hello(t.Context(), addr, HelloRequest{}); err != nil {
			t.Errorf("the next call to %s: %v", addr, err)
		}
		if before.broken() != again {
			t.Errorf("the first connection to %s has ended: %v, want %v", addr, before.broken(), again)
		}
	}
}
