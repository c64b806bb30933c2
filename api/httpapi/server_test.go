package httpapi_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

// api503 is an error that a request must not meet in some tests.
var api503 = fmt.Errorf("forward to n2: %w", cluster.ErrNoLeader)

func TestStoreErrors(t *testing.T) {
	for _, test := range []struct {
		err    error
		status int
		code   string
	}{
		{cluster.ErrNoLeader, 503, v1.CodeNoLeader},
		{cluster.ErrOutcomeUnknown, 503, v1.CodeOutcomeUnknown},
		{cluster.ErrOverloaded, 503, v1.CodeOverloaded},
		{cluster.ErrStopping, 503, v1.CodeStopping},
		{cluster.ErrTooStale, 503, v1.CodeTooStale},
		{cluster.ErrFailed, 503, v1.CodeNodeFailed},
		{index.ErrCorrupt, 503, v1.CodeNodeFailed},
		{cluster.ErrDiverged, 503, v1.CodeNodeDiverged},
		{cluster.ErrDisk, 503, v1.CodeDiskUnavailable},
		{cluster.ErrDiskSpace, 503, v1.CodeDiskSpaceLow},
		{cluster.ErrMinIndex, 503, v1.CodeMinIndexNotReached},
		{context.DeadlineExceeded, 504, v1.CodeTimeout},
		{errors.New("the disk's secret"), 500, v1.CodeInternal},
	} {
		f := newFixture(t)
		f.store.assertErr = fmt.Errorf("context: %w", test.err)
		f.store.readErr = f.store.assertErr
		body := text(t, signed(claim(), "x"))
		for target, send := range map[string]func() (w *http.Response, problem v1.Problem){
			"write": func() (*http.Response, v1.Problem) {
				w := f.assert(body)
				return w.Result(), refused(t, w, test.status, test.code)
			},
			"batch": func() (*http.Response, v1.Problem) {
				w := f.do(http.MethodPost, "/v1/assert/batch", body, ndjsonType)
				return w.Result(), refused(t, w, test.status, test.code)
			},
			"read": func() (*http.Response, v1.Problem) {
				w := f.get("/v1/query")
				return w.Result(), refused(t, w, test.status, test.code)
			},
		} {
			response, problem := send()
			if retry := response.Header.Get("Retry-After"); (retry != "") != (test.status != 500) {
				t.Errorf("%s %s: Retry-After %q", target, test.code, retry)
			}
			if strings.Contains(problem.Detail, "secret") {
				t.Errorf("%s: an internal error is shown: %s", target, problem.Detail)
			}
			if test.status == 500 && !strings.Contains(f.log.String(), "the disk's secret") {
				t.Errorf("%s: the log lacks the cause", target)
			}
		}
	}
}

// Only the operator can raise the format, so clients are not told to try again.
func TestAWriteThatNeedsANewerFormatIsAConflict(t *testing.T) {
	f := newFixture(t)
	f.store.assertErr = fmt.Errorf("context: %w", cluster.ErrFormat)
	w := f.assert(text(t, signed(claim(), "x")))
	refused(t, w, http.StatusConflict, v1.CodeFormatTooLow)
	if retry := w.Header().Get("Retry-After"); retry != "" {
		t.Errorf("Retry-After is %q", retry)
	}
}

// A write that a time-out cuts off, without a word of the store on what became
// of it, must not look as if it had not happened.
func TestTimeOutOfAWriteIsAnUnknownOutcome(t *testing.T) {
	f := newFixture(t, func(c *httpapi.Config) { c.RequestTimeout = time.Nanosecond })
	f.store.assertErr = context.DeadlineExceeded
	refused(t, f.assert(text(t, signed(claim(), "x"))), http.StatusServiceUnavailable, v1.CodeOutcomeUnknown)
}

func TestTheLogEntriesOfARestoreDoNotShareATimeLimit(t *testing.T) {
	f := newFixture(t)
	var request v1.RestoreRequest
	for i, subject := range []string{"sky", "sea"} {
		record, err := assertion.AppendEntry(nil, &assertion.Settlement{Subject: subject, Predicate: "colour", Reason: "unsure"})
		if err != nil {
			t.Fatal(err)
		}
		request.Records = append(request.Records, v1.RestoreRecord{Record: record, LogIndex: uint64(i + 1)})
	}
	read[v1.RestoreResponse](t, f.do(http.MethodPost, "/v1/cluster/restore", text(t, request), "Content-Type: "+v1.MediaJSON), http.StatusOK)
	if d := f.store.deadlines; len(d) != 2 || !d[1].After(d[0]) {
		t.Errorf("the writes have the deadlines %v", d)
	}
}

func TestPanicBecomesAProblem(t *testing.T) {
	f := newFixture(t)
	f.store.panics = true
	p := refused(t, f.assert(text(t, signed(claim(), "x"))), http.StatusInternalServerError, v1.CodeInternal)
	if strings.Contains(p.Detail+p.Fix, "secret") {
		t.Errorf("the panic is shown: %+v", p)
	}
	if log := f.log.String(); !strings.Contains(log, "secret of the store") || !strings.Contains(log, "store_test.go") || !strings.Contains(log, p.RequestID) {
		t.Errorf("the log lacks the panic, its stack or the request: %s", log)
	}
}

func TestUnknownRoutesAndMethods(t *testing.T) {
	f := newFixture(t)
	for _, target := range []string{"/", "/v1", "/v1/nothing", "/v1/assertions/", "/v1/health/", "/v2/query", "/%2e%2e/x"} {
		refused(t, f.get(target), http.StatusNotFound, v1.CodeRouteNotFound)
	}
	w := f.get("/v1/assert")
	refused(t, w, http.StatusMethodNotAllowed, v1.CodeMethodNotAllowed)
	if allow := w.Header().Get("Allow"); !strings.Contains(allow, http.MethodPost) {
		t.Errorf("Allow %q", allow)
	}
	refused(t, f.do(http.MethodDelete, "/v1/query", ""), http.StatusMethodNotAllowed, v1.CodeMethodNotAllowed)
	if w := f.do(http.MethodHead, "/v1/health", ""); w.Code != http.StatusOK {
		t.Errorf("HEAD: status %d", w.Code)
	}
}

// No route takes for granted that there is a store.
func TestEveryRouteBeforeTheStoreIsThere(t *testing.T) {
	f := unattached(t)
	for _, r := range f.server.Routes() {
		target := strings.NewReplacer("{hash}", strings.Repeat("0", 64), "{agent}", strings.Repeat("0", 64), "{id}", "none", "{profile}", "heap", "{path}", "x").Replace(r.Path)
		if r.Method == http.MethodGet && strings.HasPrefix(r.Path, "/v1/") {
			for _, query := range []string{"?" + question, "?subject=x&from=1&to=2"} {
				if w := f.get(target + query); w.Code == http.StatusInternalServerError {
					t.Errorf("%s%s: %s", target, query, w.Body)
				}
			}
		}
		for _, body := range []string{"", `{}`, `{"node":"n1"}`, `{"reason":"why"}`, `{"name":"x","role":"write"}`, text(t, signed(claim(), "x"))} {
			if w := f.do(r.Method, target, body, jsonType); w.Code == http.StatusInternalServerError {
				t.Errorf("%s %s: %s", r.Method, target, w.Body)
			}
		}
	}
}

func TestProbesBeforeTheStoreIsThere(t *testing.T) {
	f := unattached(t)
	if h := read[v1.Health](t, f.get("/v1/health"), http.StatusOK); h.Status != v1.HealthRecovering {
		t.Errorf("health %+v", h)
	}
	read[v1.Liveness](t, f.get("/livez"), http.StatusOK)
	refused(t, f.get("/readyz"), http.StatusServiceUnavailable, v1.CodeRecovering)
	for _, target := range []string{"/v1/query", "/v1/skeptic?" + question, "/v1/layered?" + question, "/v1/cluster", "/v1/assertions/" + strings.Repeat("a", 64)} {
		if w := f.get(target); w.Header().Get("Retry-After") == "" {
			t.Errorf("%s: no Retry-After", target)
		} else {
			refused(t, w, http.StatusServiceUnavailable, v1.CodeRecovering)
		}
	}
	refused(t, f.assert(text(t, signed(claim(), "x"))), http.StatusServiceUnavailable, v1.CodeRecovering)
	for _, target := range []string{"/metrics", "/openapi.json", "/docs"} {
		if w := f.get(target); w.Code != http.StatusOK {
			t.Errorf("%s: status %d", target, w.Code)
		}
	}

	f.server.Attach("n1", newStore(t))
	if h := read[v1.Health](t, f.get("/v1/health"), http.StatusOK); h.Status != "ok" || h.Node != "n1" {
		t.Errorf("health %+v", h)
	}
	if w := f.get("/readyz"); w.Header().Get(v1.HeaderNode) != "n1" {
		t.Errorf("headers %v", w.Header())
	}
}

func TestReadyz(t *testing.T) {
	f := newFixture(t)
	if r := read[v1.Readiness](t, f.get("/readyz"), http.StatusOK); !r.Ready || r.Checks != nil {
		t.Errorf("readiness %+v", r)
	}
	if r := read[v1.Readiness](t, f.get("/readyz?verbose"), http.StatusOK); !r.Ready || len(r.Checks) != 1 {
		t.Errorf("readiness %+v", r)
	}
	for state, detail := range map[string]string{"building": "being built", "off": "switched off"} {
		f.store.search = state
		read[v1.Readiness](t, f.get("/readyz"), http.StatusOK)
		if p := refused(t, f.get("/readyz?search"), http.StatusServiceUnavailable, v1.CodeNotReady); len(p.Checks) != 1 || !strings.Contains(p.Checks[0].Detail, detail) {
			t.Errorf("search is %s: %+v", state, p)
		}
	}
	f.store.search = "ready"
	read[v1.Readiness](t, f.get("/readyz?search=true"), http.StatusOK)
	refused(t, f.get("/readyz?search=no"), http.StatusBadRequest, v1.CodeInvalidParameter)
	f.store.unready = []v1.Check{{Name: "lag", Detail: "5000 entries behind"}}
	if p := refused(t, f.get("/readyz"), http.StatusServiceUnavailable, v1.CodeNotReady); len(p.Checks) != 1 || p.Checks[0].Name != "lag" {
		t.Errorf("problem %+v", p)
	}
	if p := refused(t, f.get("/readyz?verbose"), http.StatusServiceUnavailable, v1.CodeNotReady); len(p.Checks) != 2 {
		t.Errorf("problem %+v", p)
	}
}

func TestRequestID(t *testing.T) {
	f := newFixture(t)
	for given, kept := range map[string]bool{
		"req-1": true, "00-4bf92f/3577:b34@x.y_z+=": true, strings.Repeat("a", 128): true,
		"": false, strings.Repeat("a", 129): false, "a b": false, "a\"b": false, "ü": false, "a,b": false,
	} {
		w := f.do(http.MethodGet, "/v1/none", "", "X-Request-Id: "+given)
		got := w.Header().Get(v1.HeaderRequestID)
		if (got == given) != kept || !kept && len(got) != 32 {
			t.Errorf("%q became %q", given, got)
		}
		if p := refused(t, w, http.StatusNotFound, v1.CodeRouteNotFound); p.RequestID != got {
			t.Errorf("the problem says %q, the header %q", p.RequestID, got)
		}
	}
	f.do(http.MethodPost, "/v1/assert", text(t, signed(claim(), "x")), jsonType, "X-Request-Id: mine")
	if got := f.store.callers[0]; got.RequestID != "mine" || got.RemoteAddr == "" {
		t.Errorf("caller %+v", got)
	}
}

func TestAccessLog(t *testing.T) {
	f := newFixture(t)
	body := text(t, signed(claim(), "x"))
	f.do(http.MethodPost, "/v1/assert", body, jsonType, "X-Request-Id: one")
	f.do(http.MethodGet, "/v1/assertions/zz?secret=1", "", "X-Request-Id: two")
	f.do(http.MethodGet, "/nowhere/secret", "", "X-Request-Id: three")
	lines := strings.Split(strings.TrimSpace(f.log.String()), "\n")
	want := []map[string]any{
		{"method": "POST", "route": "/v1/assert", "status": 201.0, "request_id": "one", "node": "n1"},
		{"method": "GET", "route": "/v1/assertions/:hash", "status": 400.0, "request_id": "two", "code": v1.CodeUnknownParameter},
		{"method": "GET", "route": "unmatched", "status": 404.0, "request_id": "three", "code": v1.CodeRouteNotFound},
	}
	if len(lines) != len(want) {
		t.Fatalf("%d lines: %s", len(lines), f.log)
	}
	for i, line := range lines {
		var got map[string]any
		if err := json.Unmarshal([]byte(line), &got); err != nil {
			t.Fatal(err)
		}
		for name, value := range want[i] {
			if got[name] != value {
				t.Errorf("line %d: %s is %v, want %v", i, name, got[name], value)
			}
		}
		for _, name := range []string{"bytes", "duration"} {
			if n, ok := got[name].(float64); !ok || n <= 0 {
				t.Errorf("line %d: %s is %v", i, name, got[name])
			}
		}
	}
	if strings.Contains(f.log.String(), "secret") || strings.Contains(f.log.String(), "Semaglutide") {
		t.Errorf("the log repeats what a client sent: %s", f.log)
	}
}

func TestSuccessfulProbesAreLoggedOnlyAtDebugLevel(t *testing.T) {
	for path, want := range map[string]string{
		"/livez": "DEBUG", "/readyz": "DEBUG", "/v1/health": "DEBUG", "/readyz?unknown=1": "INFO", "/v1/subjects": "INFO",
	} {
		var log strings.Builder
		f := newFixture(t, func(c *httpapi.Config) {
			c.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))
		})
		f.do(http.MethodGet, path, "")
		if !strings.Contains(log.String(), "level="+want+" msg=request") {
			t.Errorf("%s is not logged as %s: %s", path, want, &log)
		}
	}
}

func TestAccessLogSampling(t *testing.T) {
	// The bounds of the sample are ten standard deviations from its mean.
	for skip, want := range map[float64][2]int{0: {1000, 1000}, 0.75: {110, 390}, 1: {0, 0}} {
		f := newFixture(t, func(c *httpapi.Config) { c.AccessLogSkip = skip })
		for range 1000 {
			f.do(http.MethodGet, "/nowhere", "")
		}
		if lines := strings.Count(f.log.String(), "\n"); lines < want[0] || lines > want[1] {
			t.Errorf("skipping %v leaves %d of 1000 lines", skip, lines)
		}
	}
}

func TestOnlyAFullBackupCountsAsSent(t *testing.T) {
	for _, tc := range []struct {
		method, kind string
		counts       bool
	}{{http.MethodGet, "full", true}, {http.MethodHead, "full", false}, {http.MethodGet, "log", false}} {
		f := newFixture(t)
		f.do(tc.method, "/v1/cluster/backup?kind="+tc.kind, "")
		metrics := f.do(http.MethodGet, "/metrics", "").Body.String()
		if strings.Contains(metrics, "\nstemedb_backup_last_sent_timestamp_seconds 0\n") == tc.counts {
			t.Errorf("%+v:\n%s", tc, metrics)
		}
	}
}

func TestMetrics(t *testing.T) {
	f := newFixture(t)
	nausea(f)
	f.get("/v1/skeptic?" + question)
	f.get("/v1/skeptic")
	f.get("/v1/query")
	f.get("/nowhere/at/all")
	f.store.unready = []v1.Check{{Name: "lag", Detail: "behind"}}
	f.get("/readyz")
	for series, want := range map[string]float64{
		`stemedb_http_requests_total{code="201",route="/v1/assert"}`:         6,
		`stemedb_http_requests_total{code="200",route="/v1/skeptic"}`:        1,
		`stemedb_http_requests_total{code="400",route="/v1/skeptic"}`:        1,
		`stemedb_http_requests_total{code="404",route="unmatched"}`:          1,
		`stemedb_http_requests_total{code="503",route="/readyz"}`:            1,
		`stemedb_http_failures_total{cause="missing_parameter"}`:             1,
		`stemedb_http_failures_total{cause="route_not_found"}`:               -1,
		`stemedb_http_failures_total{cause="not_ready"}`:                     0,
		`stemedb_http_failures_total{cause="no_leader"}`:                     0,
		`stemedb_write_latency_seconds_count`:                                6,
		`stemedb_queries_total{endpoint="skeptic"}`:                          2,
		`stemedb_queries_total{endpoint="query"}`:                            1,
		`stemedb_query_latency_seconds_count{endpoint="skeptic"}`:            2,
		`stemedb_assertions_ingested_total`:                                  6,
		`stemedb_http_requests_total{code="404",route="/nowhere/at/all"}`:    -1,
		`stemedb_http_requests_total{code="201",route="/v1/assert/batch"}`:   -1,
		`stemedb_query_latency_seconds_count{endpoint="/nowhere/at/all"}`:    -1,
		`stemedb_query_latency_seconds_bucket{endpoint="skeptic",le="+Inf"}`: 2,
	} {
		if got := f.metric(series); got != want {
			t.Errorf("%s is %g, want %g", series, got, want)
		}
	}
}

func TestConfigIsChecked(t *testing.T) {
	good := func() httpapi.Config {
		f := httpapi.Config{Logger: newFixture(t).logger(), Registerer: prometheus.NewRegistry(), Metrics: http.NotFoundHandler()}
		return f
	}
	for name, spoil := range map[string]func(*httpapi.Config){
		"no logger":       func(c *httpapi.Config) { c.Logger = nil },
		"no registerer":   func(c *httpapi.Config) { c.Registerer = nil },
		"no metrics":      func(c *httpapi.Config) { c.Metrics = nil },
		"a long time-out": func(c *httpapi.Config) { c.RequestTimeout = time.Hour },
	} {
		c := good()
		spoil(&c)
		if _, err := httpapi.New(c); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
	c := good()
	if _, err := httpapi.New(c); err != nil {
		t.Fatal(err)
	}
	if _, err := httpapi.New(c); err == nil {
		t.Error("the same metrics registered twice: no error")
	}
}

// The real server, on a real port: a client that trickles its headers is cut
// off, one that behaves is served, and Shutdown leaves nothing behind.
func TestHTTPServer(t *testing.T) {
	f := newFixture(t)
	defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
	server := f.server.HTTPServer("")
	for name, d := range map[string]time.Duration{
		"ReadHeaderTimeout": server.ReadHeaderTimeout, "ReadTimeout": server.ReadTimeout,
		"WriteTimeout": server.WriteTimeout, "IdleTimeout": server.IdleTimeout,
	} {
		if d <= 0 {
			t.Errorf("%s is not set", name)
		}
	}
	server.ReadHeaderTimeout = time.Second
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- server.Serve(listener) }()
	base := "http://" + listener.Addr().String()
	transport := &http.Transport{}
	client := &http.Client{Transport: transport}
	response, err := client.Post(base+"/v1/assert", "application/json", strings.NewReader(text(t, signed(claim(), "x"))))
	if err != nil || response.StatusCode != http.StatusCreated {
		t.Fatalf("%v, %v", response, err)
	}
	response.Body.Close()
	head, err := client.Head(base + "/v1/query")
	if err != nil || head.StatusCode != http.StatusOK || head.ContentLength <= 0 {
		t.Fatalf("%v, %v", head, err)
	}
	head.Body.Close()

	slow, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer slow.Close()
	if _, err := slow.Write([]byte("GET /livez HTTP/1.1\r\nX-Slow: ")); err != nil {
		t.Fatal(err)
	}
	if err := slow.SetReadDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	buffer := make([]byte, 1024)
	for err == nil { // an answer of status 408 may come first, then the end
		_, err = slow.Read(buffer)
	}
	var timeout net.Error
	if errors.As(err, &timeout) && timeout.Timeout() {
		t.Error("the slow connection was not closed")
	}
	transport.CloseIdleConnections()
	if err := server.Shutdown(context.Background()); err != nil {
		t.Error(err)
	}
	if err := <-done; !errors.Is(err, http.ErrServerClosed) {
		t.Error(err)
	}
}

// The cause of a node's failure names its files; clients are told the failure
// only.
func TestFailureOfTheNodeTellsNoCause(t *testing.T) {
	f := newFixture(t)
	f.store.readErr = fmt.Errorf("%w: /var/lib/stemedb/000012.sst: checksum mismatch", cluster.ErrFailed)
	if p := refused(t, f.get("/v1/query"), http.StatusServiceUnavailable, v1.CodeNodeFailed); strings.Contains(p.Detail, "sst") {
		t.Errorf("detail %q", p.Detail)
	}
	// A write may have happened on a node that failed under it.
	f.store.assertErr = fmt.Errorf("%w: %w", cluster.ErrOutcomeUnknown, cluster.ErrFailed)
	refused(t, f.assert(text(t, signed(claim(), "x"))), http.StatusServiceUnavailable, v1.CodeOutcomeUnknown)
}
