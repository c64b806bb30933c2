package httpapi_test

import (
	"bufio"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
)

const eventSource = "Accept: " + v1.MediaEvents

// firstID reads the id with which a stream begins.
func (s *stream) firstID() string {
	s.t.Helper()
	s.scan.Scan()
	id, ok := strings.CutPrefix(s.scan.Text(), "id: ")
	if !ok || !s.scan.Scan() || s.scan.Text() != "" {
		s.t.Fatalf("the stream does not begin with an id and an empty line: %q, %q", id, s.scan.Text())
	}
	return id
}

func (s *store) fallBehind() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.behind = cluster.ErrTooStale
}

func TestAStreamBeginsWithAnIDThatMissesNothing(t *testing.T) {
	for query, want := range map[string]string{
		"":                         "1.65535",
		"subject=Semaglutide":      "1.65535",
		"after=1.0":                "1.0",
		"since=4000000000":         "1.65535",
		"lens=recency&" + question: "1.65535",
	} {
		f := newFixture(t)
		f.put(valued("a", 1))
		id := watching(t, f, "/v1/watch?"+query).firstID()
		if id != want {
			t.Errorf("%q begins with the id %s, want %s", query, id, want)
		}
		f.put(valued("b", 2))
		if next, name, _ := watching(t, f, "/v1/watch?"+query, "Last-Event-ID: "+id).next(); !strings.HasPrefix(next, "2.") {
			t.Errorf("%q resumes with the event %s at %s", query, name, next)
		}
	}
}

func TestAWatchEndsWhenItsNodeFallsBehind(t *testing.T) {
	for name, tc := range map[string]struct {
		query, id string
		noLeader  bool
		writes    bool
	}{
		"idle":                   {id: "1.65535"},
		"while the node applies": {query: "subject=Other", writes: true},
		"ahead of the node":      {query: "after=9&lens=recency&" + question, id: "9.65535"},
		"waiting for a leader":   {query: "after=9", id: "9.65535", noLeader: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.put(valued("a", 1))
			if tc.noLeader {
				f.store.readErr = cluster.ErrNoLeader
			}
			w := watching(t, f, "/v1/watch?"+tc.query)
			f.store.fallBehind()
			if tc.writes {
				f.put(valued("b", 2))
			}
			id, name, data := w.next()
			if name != v1.WatchProblem || !strings.HasPrefix(id, tc.id) || !strings.Contains(data, `"status":503`) {
				t.Errorf("the event is %s at %s: %s", name, id, data)
			}
			if w.scan.Scan() {
				t.Errorf("the stream goes on with %q", w.scan.Text())
			}
		})
	}
}

func TestANodeThatIsBehindRefusesAWatch(t *testing.T) {
	f := newFixture(t)
	f.put(valued("a", 1))
	f.store.fallBehind()
	refused(t, f.get("/v1/watch"), http.StatusServiceUnavailable, v1.CodeTooStale)
	refused(t, f.get("/v1/watch?after=9"), http.StatusServiceUnavailable, v1.CodeTooStale)
	refused(t, f.do(http.MethodGet, "/v1/watch?after=x", "", eventSource), http.StatusBadRequest, v1.CodeInvalidParameter)
}

// An EventSource would take a 503 for the end.
func TestAnEventSourceIsRefusedInsideAStream(t *testing.T) {
	behind, starting := newFixture(t), unattached(t)
	behind.put(valued("a", 1))
	behind.store.fallBehind()
	for _, tc := range []struct {
		f                       *fixture
		query, header, id, code string
	}{
		{behind, "", eventSource, "1.65535", v1.CodeTooStale},
		{behind, "after=7", eventSource, "7.65535", v1.CodeTooStale},
		{behind, "after=7", "Last-Event-ID: 8.2", "8.2", v1.CodeTooStale},
		{behind, "since=5", eventSource, "", v1.CodeTooStale},
		{starting, "", "Last-Event-ID: 8.2", "8.2", v1.CodeRecovering},
		{starting, "", "Last-Event-ID: nonsense", "", v1.CodeRecovering},
		{starting, "", eventSource, "", v1.CodeRecovering},
	} {
		id, name, data := watching(t, tc.f, "/v1/watch?"+tc.query, tc.header).next()
		if id != tc.id || name != v1.WatchProblem || !strings.Contains(data, tc.code) {
			t.Errorf("%q with %q: the event is %s at %q: %s", tc.query, tc.header, name, id, data)
		}
	}
	refused(t, starting.do(http.MethodGet, "/v1/feed", "", eventSource), http.StatusServiceUnavailable, v1.CodeRecovering)
}

// piped is a response whose body is read while it is written.
type piped struct {
	http.ResponseWriter
	body io.Writer
}

func (p piped) Write(b []byte) (int, error) { return p.body.Write(b) }

// Clients take a long silence for a dead connection.
func TestAWatchThatSelectsNothingOfABusyLogSendsHeartbeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		body, to := io.Pipe()
		defer body.Close()
		go f.server.ServeHTTP(piped{httptest.NewRecorder(), to}, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/v1/watch?subject=Other", nil))
		w := &stream{t, bufio.NewScanner(body)}
		w.firstID()
		for i := range 20 {
			time.Sleep(750 * time.Millisecond)
			f.put(valued("a", float64(i)))
		}
		began := time.Now()
		w.scan.Scan()
		if comment, id := w.scan.Text(), w.firstID(); comment != ": nothing new" || !strings.HasPrefix(id, "20.") || time.Since(began) > 0 {
			t.Errorf("%q with the id %s came %s late", comment, id, time.Since(began))
		}
	})
}
