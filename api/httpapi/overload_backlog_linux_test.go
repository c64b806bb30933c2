package httpapi_test

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/overload"
)

func TestAFloodThatHasWaitedInTheBacklogIsRefusedWithoutBeingKept(t *testing.T) {
	line := new(busyLine)
	f := guarded(t, line.install)
	flood, quiet := f.newKey(v1.KeyRequest{Role: assertion.RoleWrite}), f.newKey(v1.KeyRequest{Role: assertion.RoleWrite})
	line.flooding = overload.Sender{APIKey: flood.ID}

	plain, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	listener := f.server.Listener(plain, nil)
	defer listener.Close()

	// They wait in the kernel's backlog, in this order.
	write := wireRequest("POST /v1/assert", flood.Secret, text(t, numbered(0, "alice")))
	requests := []struct {
		text    string
		refused bool
	}{
		{wireRequest("GET /v1/answer?subject=a", flood.Secret, ""), true},
		{wireRequest("GET /v1/answer?subject=b", flood.Secret, ""), true},
		{wireRequest("GET /v1/answer?subject=b", quiet.Secret, ""), false},
		{write, true},
		{write[:len(write)-1], false},
		{wireRequest("GET /readyz", flood.Secret, ""), false},
	}
	var clients []net.Conn
	for _, request := range requests {
		clients = append(clients, dial(t, plain.Addr().String(), request.text))
	}
	time.Sleep(300 * time.Millisecond) // the age from which they are not kept

	first := httptest.NewRequest(http.MethodGet, "/v1/answer?subject=a", nil)
	first.Header.Set(v1.HeaderAPIKey, flood.Secret)
	f.server.ServeHTTP(httptest.NewRecorder(), first) // this refusal begins the screening

	for _, request := range requests {
		if !request.refused {
			mustAcceptNext(t, listener, request.text)
		}
	}

	ids := map[string]bool{}
	for i, request := range requests {
		if request.refused {
			ids[mustBeRefusedAndClosed(t, clients[i])] = true
		}
	}
	if len(ids) != 3 {
		t.Errorf("the refusals have the request ids %v", ids)
	}
}

func mustAcceptNext(t *testing.T, listener net.Listener, request string) {
	t.Helper()
	conn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	got := make([]byte, 8<<10)
	if n, err := conn.Read(got); err != nil || string(got[:n]) != request {
		t.Fatalf("the next connection has %q (%v), want %q", got[:n], err, request)
	}
}

func mustBeRefusedAndClosed(t *testing.T, client net.Conn) (requestID string) {
	t.Helper()
	received := bufio.NewReader(client)
	response, err := http.ReadResponse(received, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	if _, err := io.Copy(io.Discard, response.Body); err != nil || response.StatusCode != http.StatusServiceUnavailable || !response.Close {
		t.Errorf("the response is %+v (%v)", response, err)
	}
	if rest, err := io.ReadAll(received); err != nil || len(rest) > 0 {
		t.Errorf("the connection ends with %q and %v", rest, err)
	}
	return response.Header.Get(v1.HeaderRequestID)
}
