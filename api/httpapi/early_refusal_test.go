package httpapi_test

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/overload"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// flooded is a server that turns one of two keys away, and one connection to it, as a load balancer's is.
type flooded struct {
	*fixture
	flood, quiet string
	conn         net.Conn
	responses    *bufio.Reader
	// handled counts the requests that net/http has seen, and idle those that it is done with.
	handled, idle atomic.Int32
}

func newFlooded(t *testing.T, withTLS bool) *flooded {
	line := new(busyLine)
	f := &flooded{fixture: guarded(t, line.install, func(c *httpapi.Config) { c.Auth.OpenMetrics = true })}
	flood, quiet := f.newKey(v1.KeyRequest{Role: assertion.RoleAdmin}), f.newKey(v1.KeyRequest{Role: assertion.RoleWrite})
	f.flood, f.quiet, line.flooding = flood.Secret, quiet.Secret, overload.Sender{APIKey: flood.ID}

	var secure, trust *tls.Config
	if withTLS {
		secure, trust = testCertificate(t)
	}
	address := f.listeningWith(secure, func(s *http.Server) {
		note := s.ConnState
		s.ConnState = func(conn net.Conn, state http.ConnState) {
			note(conn, state)
			if state == http.StateIdle {
				f.idle.Add(1)
			}
		}
		s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			f.handled.Add(1)
			if (r.TLS != nil) != withTLS {
				t.Errorf("the request's TLS is %v", r.TLS)
			}
			f.server.ServeHTTP(w, r)
		})
	})

	f.conn = dial(t, address, "")
	if withTLS {
		f.conn = tls.Client(f.conn, trust)
	}
	f.responses = bufio.NewReader(f.conn)
	return f
}

func wireRequest(start, secret, body string, headers ...string) string {
	headers = append(headers, "Host: localhost", "X-API-Key: "+secret, jsonType, fmt.Sprint("Content-Length: ", len(body)))
	return start + " HTTP/1.1\r\n" + strings.Join(headers, "\r\n") + "\r\n\r\n" + body
}

func (f *flooded) say(text string) {
	f.t.Helper()
	if _, err := io.WriteString(f.conn, text); err != nil {
		f.t.Fatal(err)
	}
}

func (f *flooded) hear() (status int, header http.Header, body string) {
	f.t.Helper()
	response, err := http.ReadResponse(f.responses, nil)
	if err != nil {
		f.t.Fatal(err)
	}
	defer response.Body.Close()

	read, err := io.ReadAll(response.Body)
	if err != nil {
		f.t.Fatal(err)
	}
	return response.StatusCode, response.Header, string(read)
}

// exchange sends a request once net/http is done with the one before, and says whether net/http has seen it.
func (f *flooded) exchange(request string) (status int, header http.Header, body string, handled bool) {
	f.t.Helper()
	wait.For(f.t, "the connection is idle", func() bool { return f.idle.Load() == f.handled.Load() })

	before := f.handled.Load()
	f.say(request)
	status, header, body = f.hear()
	return status, header, body, f.handled.Load() > before
}

// refuseEarly sends a request until it is refused before net/http, which needs a refusal within the last second.
func (f *flooded) refuseEarly(request string) (header http.Header, body string) {
	f.t.Helper()
	wait.For(f.t, "a request is refused before net/http", func() bool {
		status, gotHeader, gotBody, handled := f.exchange(request)
		if status != http.StatusServiceUnavailable {
			f.t.Fatalf("the flood got %d: %s", status, gotBody)
		}

		header, body = gotHeader, gotBody
		return !handled
	})
	return header, body
}

func TestAnEarlyRefusalIsTheSameAsAnyOther(t *testing.T) {
	for _, withTLS := range []bool{false, true} {
		for start, body := range map[string]string{
			"GET /v1/answer?" + question: "", "GET /v1/assertions/00000000": "", "POST /v1/assert": text(t, numbered(0, "alice")),
		} {
			f := newFlooded(t, withTLS)
			request := wireRequest(start, f.flood, body, "X-Request-Id: mine")
			_, usualHeader, usualBody, _ := f.exchange(request)
			usualHeader.Del("Date")

			header, body := f.refuseEarly(request)
			if body != usualBody || !maps.EqualFunc(header, usualHeader, slices.Equal) {
				t.Errorf("%s got %v %s, and through net/http %v %s", start, header, body, usualHeader, usualBody)
			}
			if counted := f.metric(`stemedb_http_failures_total{cause="overloaded"}`); counted != float64(f.handled.Load()+1) {
				t.Errorf("%v of %d refusals were counted", counted, f.handled.Load()+1)
			}
		}
	}
}

func TestARepeatedRefusalHasItsOwnIDAndIsCounted(t *testing.T) {
	for _, ownID := range [][]string{nil, {"X-Request-Id: mine"}} {
		f := newFlooded(t, false)
		firstHeader, firstBody := f.refuseEarly(wireRequest("GET /v1/answer?"+question, f.flood, "", ownID...))
		const counter = `stemedb_http_requests_total{code="503",route="/v1/answer"}`
		counted, handled := f.metric(counter), f.handled.Load()

		const repeats = 3
		ids := map[string]bool{firstHeader.Get(v1.HeaderRequestID): true}
		for i := range repeats {
			header, body := f.refuseEarly(wireRequest(fmt.Sprint("GET /v1/answer?subject=", i), f.flood, "", ownID...))
			id := header.Get(v1.HeaderRequestID)
			ids[id] = true

			header.Set(v1.HeaderRequestID, firstHeader.Get(v1.HeaderRequestID))
			if body != strings.ReplaceAll(firstBody, header.Get(v1.HeaderRequestID), id) || !maps.EqualFunc(header, firstHeader, slices.Equal) {
				t.Errorf("%s got %v %s, and the first %v %s", id, header, body, firstHeader, firstBody)
			}
		}

		if ownID == nil && len(ids) != 1+repeats || ownID != nil && len(ids) != 1 {
			t.Errorf("with %q, the ids are %v", ownID, ids)
		}
		if got, want := f.metric(counter)-counted, float64(repeats+f.handled.Load()-handled); got != want {
			t.Errorf("%v of %v refusals were counted", got, want)
		}
	}
}

func TestWhatIsNotRefusedEarlyReachesItsHandlerWhole(t *testing.T) {
	for _, withTLS := range []bool{false, true} {
		f := newFlooded(t, withTLS)
		flood := wireRequest("GET /v1/answer?"+question, f.flood, "")

		for name, tc := range map[string]struct {
			request string
			status  int
		}{
			"another key's read":  {wireRequest("GET /v1/answer?"+question, f.quiet, ""), http.StatusOK},
			"another key's write": {wireRequest("POST /v1/assert", f.quiet, text(t, numbered(0, "alice"))), http.StatusCreated},
			"a probe":             {wireRequest("GET /livez", f.flood, ""), http.StatusOK},
			"an operator's read":  {wireRequest("GET /v1/keys", f.flood, ""), http.StatusOK},
			"an unknown route":    {wireRequest("GET /v1/nothing", f.flood, ""), http.StatusNotFound},
			"a browser's read":    {wireRequest("GET /v1/answer?"+question, f.flood, "", "Origin: http://localhost"), http.StatusServiceUnavailable},
			"an EventSource":      {wireRequest("GET /v1/watch?"+question, f.flood, "", "Accept: "+v1.MediaEvents), http.StatusOK},
			"a long body":         {wireRequest("POST /v1/assert", f.flood, strings.Repeat(" ", 10_000)), http.StatusServiceUnavailable},
		} {
			f.refuseEarly(flood)
			if status, _, body, handled := f.exchange(tc.request); status != tc.status || !handled {
				t.Errorf("%s got %d, handled: %t: %s", name, status, handled, body)
			}
		}
	}
}

func TestPipelinedRequestsAreAnsweredInOrderDuringAFlood(t *testing.T) {
	f := newFlooded(t, false)
	flood, quiet := wireRequest("GET /v1/answer?"+question, f.flood, ""), wireRequest("GET /v1/answer?"+question, f.quiet, "")
	f.refuseEarly(flood)

	// The last one's body comes later, and looks like a request.
	f.say(flood + quiet + strings.TrimSuffix(wireRequest("POST /v1/assert", f.quiet, flood), flood))
	first, _, _ := f.hear()
	second, _, _ := f.hear()
	f.say(flood)
	third, _, _ := f.hear()

	if first != http.StatusServiceUnavailable || second != http.StatusOK || third != http.StatusBadRequest {
		t.Errorf("the responses are %d, %d and %d", first, second, third)
	}

	// The first byte of the next method comes with the request before it.
	f.refuseEarly(flood)
	f.say(quiet + "X")
	f.hear()
	if status, _, body, _ := f.exchange(flood); status != http.StatusMethodNotAllowed {
		t.Errorf("XGET got %d: %s", status, body)
	}
}
