package dial

import (
	"context"
	"errors"
	"net"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestTheTimeoutLeavesOutTheLookup(t *testing.T) {
	slow := &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		time.Sleep(10 * time.Millisecond)
		return nil, errors.New("the resolver's own verdict")
	}}
	_, err := Dialer{Timeout: time.Nanosecond, resolver: slow}.DialContext(t.Context(), "tcp", "node.test.:1")
	if err == nil || !strings.Contains(err.Error(), "own verdict") {
		t.Errorf("got %v", err)
	}
}

// Linux does not answer once the backlog of a listener is full.
func TestAnUnansweredConnectionTimesOut(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	raw, err := listener.SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	raw.Control(func(fd uintptr) { syscall.Listen(int(fd), 0) })

	for range 20 {
		conn, err := Dialer{Timeout: 50 * time.Millisecond}.DialContext(t.Context(), "tcp", listener.Addr().String())
		if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Timeout() {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
	}
	t.Error("no connection timed out")
}
