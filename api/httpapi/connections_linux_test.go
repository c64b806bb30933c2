package httpapi

import (
	"net"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestAConnectionIsUnwantedOnlyIfItsClientHasWaitedAndLeft(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	l := &limitedListener{server: new(Server)}
	for _, leaves := range []bool{false, true} {
		client, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		if _, err := client.Write([]byte("GET /livez HTTP/1.1\r\nHost: a\r\n\r\n")); err != nil {
			t.Fatal(err)
		}

		conn, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()

		if leaves {
			client.Close()
		}

		wait.For(t, "the connection is old", func() (isOld bool) {
			unwanted := l.isUnwanted(conn)
			withDescriptor(conn, func(fd int) { age, _ := ageOf(fd); isOld = age >= shortestPatience })
			if unwanted && !isOld {
				t.Error("a client that has not waited long has given up")
			}
			return isOld
		})
		if got := l.isUnwanted(conn); got != leaves {
			t.Errorf("the client has left: %t, and its connection is unwanted: %t", leaves, got)
		}
	}
}

func TestTheListenerCountsTheConnectionsThatWait(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	const waiting = 3
	for range waiting {
		client, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
	}

	s := &Server{connections: newConnections(10)}
	l := &limitedListener{Listener: listener, server: s}
	wait.For(t, "all are in the backlog", func() bool { l.noteBacklog(); return s.connections.describe().Unaccepted == waiting })

	for left := waiting - 1; left >= 0; left-- {
		conn, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()

		if got := s.connections.describe().Unaccepted; got != left {
			t.Errorf("%d connections count as unaccepted, want %d", got, left)
		}
	}
}
