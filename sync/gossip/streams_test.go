package gossip

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestAnExchangeGetsTheTimeThatItsBytesNeed(t *testing.T) {
	const size, part = 1 << 20, 8 << 10
	for name, c := range map[string]struct {
		rate    int // bytes a second
		answers int // bytes
		ok      bool
	}{
		"at 1 Mbit/s":            {125_000, size, true},
		"at the slowest rate":    {slowestRate, size, true},
		"far slower":             {slowestRate / 2, size, false},
		"the answer breaks off":  {125_000, size / 2, false},
		"the answer never comes": {125_000, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				near, far := net.Pipe()
				done := make(chan struct{})
				go func() {
					defer close(done)
					buffer := make([]byte, part)
					for moved := 0; moved < size+c.answers; moved += part {
						time.Sleep(part * time.Second / time.Duration(c.rate))
						if moved < size {
							io.ReadFull(far, buffer)
						} else {
							far.Write(buffer)
						}
					}
				}()
				conn := newStream(t.Context(), near)
				conn.SetDeadline(time.Now().Add(tcpTimeout))
				_, err := conn.Write(make([]byte, size))
				if err == nil {
					_, err = io.ReadFull(conn, make([]byte, size))
				}
				if c.ok && err != nil || !c.ok && !errors.Is(err, os.ErrDeadlineExceeded) {
					t.Errorf("the exchange ends with %v", err)
				}
				conn.Close()
				<-done
			})
		})
	}
}

func TestAJoinGoesOnWithoutItsCallerAndEndsWithTheNode(t *testing.T) {
	slow, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer slow.Close()
	a, b := start(t, "a", "c", nil), start(t, "b", "c", nil)
	ctx, cancel := context.WithCancel(t.Context())
	accepted := make(chan net.Conn, 1)
	go func() {
		conn, _ := slow.Accept()
		accepted <- conn
		cancel()
	}()
	if _, err := a.Join(ctx, []string{slow.Addr().String()}); !errors.Is(err, context.Canceled) {
		t.Fatalf("the first join: %v", err)
	}
	conn := <-accepted
	defer conn.Close()
	repeated := a.exchange(slow.Addr().String())
	if _, err := a.Join(t.Context(), []string{b.Addr()}); err != nil {
		t.Errorf("a join beside it: %v", err)
	}
	if err := a.Shutdown(); err != nil {
		t.Fatal(err)
	}
	if result := <-repeated; result.Err == nil {
		t.Error("the exchange with a node that says nothing has succeeded")
	}
	if _, err := io.ReadAll(conn); err != nil {
		t.Errorf("the connection was not closed: %v", err)
	}
}
