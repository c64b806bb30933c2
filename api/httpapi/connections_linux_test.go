package httpapi

import (
	"net"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestAConnectionIsGivenUpOnlyIfItsClientHasWaitedAndLeft(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := client.Write([]byte("GET /livez HTTP/1.1\r\nHost: a\r\n\r\n")); err != nil {
		t.Fatal(err)
	}
	conn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	givenUpAfter := func(minWait time.Duration) (givenUp bool) {
		withDescriptor(conn, func(fd int) { givenUp = wasGivenUp(fd, minWait) })
		return givenUp
	}
	if givenUpAfter(0) {
		t.Error("a client that is waiting has given up")
	}

	if err := client.Close(); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the client has given up", func() bool { return givenUpAfter(20 * time.Millisecond) })

	if givenUpAfter(time.Hour) {
		t.Error("a client that has not waited long has given up")
	}
}
