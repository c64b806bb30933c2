package httpapi_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/guard/overload"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// busyLine makes every request wait, and lets a test decide what becomes of it.
type busyLine struct {
	wait     func(context.Context) error
	requests []overload.Request
	// flooding is the sender that is turned away on arrival.
	flooding overload.Sender
}

func (l *busyLine) Pass() bool { return false }

func (l *busyLine) Refuse(overload.Sender) error { return overload.ErrNoConnection }

func (l *busyLine) TurnAway(request overload.Request, _ overload.Connections) error {
	if request.Sender == l.flooding {
		return overload.ErrRefused
	}
	return nil
}

func (l *busyLine) Wait(ctx context.Context, request overload.Request) error {
	l.requests = append(l.requests, request)
	if l.wait == nil {
		return nil
	}
	return l.wait(ctx)
}

func (l *busyLine) install(c *httpapi.Config) { c.Line = l }

func noTurn(context.Context) error { return overload.ErrRefused }

func TestEveryRouteForDataWaitsInLine(t *testing.T) {
	never := []string{
		"/livez", "/readyz", "/v1/health", "/metrics", "/docs", "/openapi.json", "/debug/pprof/{profile}", "/v1/admin/settings", "/v1/admin/log_level",
		"/v1/cluster", "/v1/cluster/keys", "/v1/cluster/autopilot", "/v1/cluster/join", "/v1/cluster/remove", "/v1/cluster/promote", "/v1/cluster/demote",
		"/v1/cluster/transfer", "/v1/cluster/snapshot", "/v1/cluster/raise_format", "/v1/cluster/purge", "/v1/cluster/expiry", "/v1/cluster/backup",
		"/v1/keys", "/v1/keys/{id}", "/v1/keys/{id}/rotate", "/v1/admin/sign-outs", "/v1/admin/circuit_breakers", "/v1/admin/circuit_breakers/{agent}/reset",
	}
	// A read gets as far as the line only if it is valid, so each is tried with several parameters and bodies.
	zeros := strings.Repeat("0", 64)
	queries := []string{"", "?" + question, "?subject=x", "?subject=x&from=1&to=2", "?q=x", "?where=p%3Dx", "?prefer=" + zeros, "?agent_id=" + zeros, "?from=1&to=1", "?subject=x&path=p"}
	bodies := []string{"{}", strings.Repeat(" ", 20_000) + "{}"}
	names := strings.NewReplacer("{hash}", zeros, "{agent}", zeros, "{prefix}", "000000", "{id}", "none", "{name}", "x", "{path}", "fda://x", "{profile}", "none")

	f := newFixture(t, (&busyLine{wait: noTurn}).install)
	for _, r := range f.server.Routes() {
		var refusals, served int
		for _, query := range queries {
			for _, body := range bodies {
				if r.Method == http.MethodGet {
					body = ""
				}

				w := f.do(r.Method, names.Replace(r.Path)+query, body, jsonType)
				if w.Code == http.StatusServiceUnavailable && strings.Contains(w.Body.String(), "CPU time") && w.Header().Get("Retry-After") == "1" {
					refusals++
				} else if w.Code != http.StatusBadRequest {
					served++
				}
			}
		}

		if exempt := slices.Contains(never, r.Path); exempt && refusals > 0 || !exempt && (refusals == 0 || served > 0) {
			t.Errorf("%s %s was refused %d times and served %d times", r.Method, r.Path, refusals, served)
		}
	}
}

func TestAWriteWaitsOnArrivalAndAReadAfterItsReadIndex(t *testing.T) {
	line := new(busyLine)
	f := newFixture(t, line.install)

	stored := read[v1.AssertResponse](t, f.assert(text(t, signed(claim(), "x"))), http.StatusCreated)
	read[v1.AssertionDetail](t, f.get("/v1/assertions/"+stored.Hash.String()[:8]), http.StatusOK) // which opens two views
	if len(line.requests) != 2 {
		t.Errorf("two requests took the turns %v", line.requests)
	}

	line.wait = noTurn
	f.store.assertErr, f.store.readErr = api503, api503
	refused(t, f.assert(text(t, signed(claim(), "x"))), http.StatusServiceUnavailable, v1.CodeOverloaded)
	refused(t, f.get("/v1/answer?"+question), http.StatusServiceUnavailable, v1.CodeNoLeader)
}

func TestARefusalIsCountedButCostsNothing(t *testing.T) {
	line := new(busyLine)
	f := guarded(t, line.install, func(c *httpapi.Config) { c.Limits, c.Auth.OpenMetrics = limits.Config{Meter: limits.NewMeter()}, true })
	key := f.newKey(v1.KeyRequest{Role: assertion.RoleWrite})
	header := "X-API-Key: " + key.Secret
	write := func() *httptest.ResponseRecorder {
		return f.do(http.MethodPost, "/v1/assert", text(t, numbered(0, "alice")), jsonType, header)
	}
	before := f.do(http.MethodGet, "/v1/answer?"+question, "", header).Header().Get(v1.HeaderQuotaRemaining)

	line.wait = noTurn
	refused(t, write(), http.StatusServiceUnavailable, v1.CodeOverloaded)
	w := f.do(http.MethodGet, "/v1/answer?"+question, "", header)
	refused(t, w, http.StatusServiceUnavailable, v1.CodeOverloaded)

	if after := w.Header().Get(v1.HeaderQuotaRemaining); before == "" || after != before {
		t.Errorf("the quota went from %q to %q", before, after)
	}
	if sender := line.requests[len(line.requests)-1].Sender; sender != (overload.Sender{APIKey: key.ID}) {
		t.Errorf("the sender is %+v", sender)
	}
	if strings.Contains(f.log.String(), v1.CodeOverloaded) {
		t.Errorf("refusals are logged one by one: %s", f.log.String())
	}
	for _, want := range []string{`stemedb_http_requests_total{code="503",route="/v1/answer"} 1`, `stemedb_queries_total{endpoint="answer"} 1`} {
		if !strings.Contains(f.get("/metrics").Body.String(), want) {
			t.Errorf("the metrics lack %s", want)
		}
	}

	line.wait = nil
	read[v1.AssertResponse](t, write(), http.StatusCreated) // so the refused one had stored nothing
}

func TestAFloodIsTurnedAwayByItsKeyBeforeItCostsAnything(t *testing.T) {
	line := new(busyLine)
	f := guarded(t, line.install, func(c *httpapi.Config) { c.Auth.OpenMetrics = true })
	flood, quiet := f.newKey(v1.KeyRequest{Role: assertion.RoleAdmin}), f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly})
	line.flooding = overload.Sender{APIKey: flood.ID}

	// The requests share an address, as they do behind a load balancer.
	for _, header := range []string{"X-API-Key: " + flood.Secret, "Authorization: Bearer " + flood.Secret} {
		w := f.do(http.MethodPost, "/v1/assert", text(t, numbered(0, "alice")), jsonType, header)
		if problem := refused(t, w, http.StatusServiceUnavailable, v1.CodeOverloaded); problem.RequestID == "" || w.Header().Get("Retry-After") != "1" {
			t.Errorf("%+v, %v", problem, w.Header())
		}
	}
	if len(line.requests) > 0 || f.metric(`stemedb_http_requests_total{code="503",route="/v1/assert"}`) != 2 {
		t.Errorf("the refusals were not counted, or have waited: %v", line.requests)
	}

	read[v1.AnswerResponse](t, f.do(http.MethodGet, "/v1/answer?"+question, "", "X-API-Key: "+quiet.Secret), http.StatusOK)
	if w := f.do(http.MethodGet, "/v1/keys", "", "X-API-Key: "+flood.Secret); w.Code != http.StatusOK {
		t.Errorf("the key cannot manage keys: %s", w.Body)
	}
}

func TestAKeysRateIsCheckedBeforeTheLine(t *testing.T) {
	line := new(busyLine)
	f := guarded(t, line.install)
	header := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, RatePerSecond: 1}).Secret

	served := 0
	for range 20 {
		if f.do(http.MethodGet, "/v1/answer?"+question, "", header).Code == http.StatusOK {
			served++
		}
	}
	if served == 20 || len(line.requests) != served {
		t.Errorf("%d of 20 requests were within the rate, and %d waited in line", served, len(line.requests))
	}
}

func TestTheLineLearnsThatAWriterHasLeft(t *testing.T) {
	waiting, dropped := make(chan struct{}), make(chan struct{})
	line := &busyLine{wait: func(ctx context.Context) error {
		close(waiting)
		select {
		case <-ctx.Done():
			close(dropped)
		case <-t.Context().Done():
		}
		return overload.ErrRefused
	}}
	server := httptest.NewServer(newFixture(t, line.install).server)
	t.Cleanup(server.Close)

	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	body := text(t, signed(claim(), "x"))
	if _, err := io.WriteString(conn, fmt.Sprintf("POST /v1/assert HTTP/1.1\r\nHost: localhost\r\n%s\r\nContent-Length: %d\r\n\r\n%s", jsonType, len(body), body)); err != nil {
		t.Fatal(err)
	}

	<-waiting
	if err := conn.Close(); err != nil {
		t.Fatal(err)
	}
	<-dropped
}

func TestAnOpenWatchTakesNoMoreTurns(t *testing.T) {
	line := new(busyLine)
	f := newFixture(t, line.install)
	server := httptest.NewServer(f.server)
	t.Cleanup(server.Close)

	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+"/v1/watch?after=0&lens=consensus&"+question, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := server.Client().Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	line.wait = noTurn
	f.record(signed(claim(), "x"))

	var seen []byte
	for piece := make([]byte, 4096); !strings.Contains(string(seen), "event: "+v1.WatchResolution); {
		n, err := response.Body.Read(piece)
		if err != nil {
			t.Fatalf("%v after %s", err, seen)
		}
		seen = append(seen, piece[:n]...)
	}
	if len(line.requests) != 1 {
		t.Errorf("the watch took %d turns", len(line.requests))
	}
}

func TestARefusedReadPaysForNoOtherReadOfItsPage(t *testing.T) {
	line := &busyLine{wait: noTurn}
	f := newFixture(t, line.install, func(c *httpapi.Config) { c.Limits = limits.Config{Meter: limits.NewMeter()} })
	page := f.server.ChargeOnce(t.Context())
	ask := func() *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		f.server.ServeHTTP(w, httptest.NewRequestWithContext(page, http.MethodGet, "/v1/answer?"+question, nil))
		return w
	}

	full := ask().Header().Get(v1.HeaderQuotaRemaining)
	line.wait = nil
	if left := ask().Header().Get(v1.HeaderQuotaRemaining); left == "" || left == full {
		t.Errorf("the quota went from %q to %q", full, left)
	}
}

func TestTheLastConnectionsAreKeptForProbesAndOperators(t *testing.T) {
	const most, forClients = 32, 28
	line := overload.NewLine(most, slog.New(slog.DiscardHandler))
	t.Cleanup(line.Close)
	f := newFixture(t, func(c *httpapi.Config) { c.Line, c.MaxConnections = line, most })

	routes := http.NewServeMux()
	routes.Handle("/", f.server)
	routes.Handle("/front", f.server.KeepReserve(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})))
	address := f.listening(func(s *http.Server) { s.Handler = routes })

	status := func(request string) int {
		conn := dial(t, address, request+" HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
		return answerOn(t, conn).StatusCode
	}
	upload := "POST /v1/assert HTTP/1.1\r\nHost: localhost\r\n" + jsonType + "\r\nContent-Length: 9\r\n"

	held := make([]net.Conn, forClients)
	for i := range held {
		held[i] = dial(t, address, upload+"Expect: 100-continue\r\n\r\n")
		if got := answerOn(t, held[i]).StatusCode; got != http.StatusContinue {
			t.Fatalf("upload %d got %d", i, got)
		}
	}

	for request, want := range map[string]int{
		"GET /livez": 200, "GET /v1/cluster": 200, "GET /v1/answer?" + question: 503, "GET /v1/watch?after=0": 503, "GET /front": 503,
	} {
		if got := status(request); got != want {
			t.Errorf("%s got %d, want %d", request, got, want)
		}
	}
	if stalled := answerOn(t, dial(t, address, upload+"\r\n")); stalled.StatusCode != http.StatusServiceUnavailable || !stalled.Close {
		t.Errorf("an upload whose body never comes got %+v", stalled)
	}

	if err := held[0].Close(); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "a front end is served again", func() bool { return status("GET /front") == http.StatusOK })
}

func TestAClientThatLeavesIsNotLoggedAsTheLackOfALeader(t *testing.T) {
	for _, cause := range []error{cluster.ErrNoLeader, cluster.ErrOutcomeUnknown} {
		f := newFixture(t)
		f.store.readErr = fmt.Errorf("%w (%w)", cause, context.Canceled)

		ctx, leave := context.WithCancel(t.Context())
		leave()
		f.server.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, http.MethodGet, "/v1/answer?"+question, nil))

		if logged := f.log.String(); !strings.Contains(logged, v1.CodeClientClosed) {
			t.Errorf("%v: %s", cause, logged)
		}
	}
}
