package httpapi_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// now is the clock of every test.
const now = uint64(1_800_000_000)

// store is a Store without a cluster, whose errors can be set.
type store struct {
	*indextest.Log
	mu      sync.Mutex
	changed chan struct{} // closed at the next write
	callers []cluster.Caller
	// deadlines has the deadline of each write.
	deadlines []time.Time
	acts      []assertion.AuditEvent // those that are no entry; they wait for good

	assertErr, readErr error
	behind             error
	feedErr            error
	inFeed             func() // called by each read of an export
	membersErr         error
	cut                error // ends the stream of a backup
	demands            []cluster.Consistency
	unready            []v1.Check
	search             string
	panics             bool
	scanned            atomic.Int64
}

func newStore(t testing.TB) *store {
	t.Helper()
	return &store{Log: indextest.New(t, now), changed: make(chan struct{})}
}

func (s *store) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.panics {
		panic("secret of the store")
	}
	if s.assertErr != nil {
		return cluster.WriteResult{}, s.assertErr
	}
	s.callers = append(s.callers, caller)
	deadline, _ := ctx.Deadline()
	s.deadlines = append(s.deadlines, deadline)
	defer func() {
		close(s.changed)
		s.changed = make(chan struct{})
	}()
	written, err := s.Log.Write(ctx, caller, entries...)
	if p, ok := entries[0].(*assertion.Publication); ok && p.Action != assertion.NoteBases && err == nil { // as a leader would
		for left := (cluster.Work{Stages: 1}); err == nil && left.Stages > 0; {
			left, err = s.Slice(index.SliceSteps)
		}
	}
	return written, err
}

func (s *store) RecordAct(_ context.Context, caller cluster.Caller, act assertion.AuditEvent) {
	s.mu.Lock()
	defer s.mu.Unlock()
	act.By = caller.By
	s.acts = append(s.acts, act)
}

func (s *store) WaitingActs() []assertion.AuditEvent {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]assertion.AuditEvent(nil), s.acts...)
}

// nodeKey signs receipts.
var nodeKey = ed25519.NewKeyFromSeed(bytes.Repeat([]byte{7}, ed25519.SeedSize))

func (s *store) Sign(message []byte) (assertion.AgentID, assertion.SignatureBytes) {
	return assertion.AgentOf(nodeKey), assertion.SignatureBytes(ed25519.Sign(nodeKey, message))
}

func (s *store) LogTime() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.Clock
}

func (s *store) WaitApplied(ctx context.Context, want uint64) error {
	for {
		s.mu.Lock()
		applied, changed := s.Entries, s.changed
		s.mu.Unlock()
		if applied >= want {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return cluster.ErrMinIndex
		}
	}
}

func (s *store) Read(ctx context.Context, c cluster.Consistency) (httpapi.View, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.demands = append(s.demands, c)
	if s.readErr != nil {
		return nil, s.readErr
	}
	v, err := s.Log.Read(ctx, c)
	if err != nil {
		return nil, err
	}
	return view{v, s}, nil
}

func (s *store) ReadAccess(ctx context.Context) (httpapi.View, error) {
	return s.Read(ctx, cluster.Consistency{Level: cluster.Local})
}

func (s *store) Signers(e assertion.Entry) ([]assertion.AgentID, error) { return s.DB.Signers(e) }

func (s *store) Behind() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.behind
}

func (s *store) ClusterID() string { return "c" }

func (s *store) DatabaseID() string { return "d" }

func (s *store) Health(context.Context) v1.Health {
	count, _ := s.state()
	return v1.Health{Status: "ok", AssertionsCount: count, Node: "n1", Leader: "n1", Role: "leader", Index: s.Entries}
}

func (s *store) Ready(context.Context) v1.Readiness {
	return v1.Readiness{Ready: len(s.unready) == 0, Checks: append([]v1.Check{{Name: "recovered", OK: true}}, s.unready...)}
}

func (s *store) ChangeMembers(_ context.Context, _ cluster.Caller, action string, c v1.ClusterChange) (v1.ClusterChanged, error) {
	return v1.ClusterChanged{Action: action, Node: c.Node, Status: v1.ChangeDone, Index: s.Entries}, s.membersErr
}

// Backup is a stream of one word; membersErr refuses it, cut ends it early.
func (s *store) Backup(context.Context, httpapi.BackupRequest) (httpapi.Backup, error) {
	return sent{s}, s.membersErr
}

type sent struct{ store *store }

func (b sent) Index() uint64 { return b.store.Entries }
func (b sent) Size() int64   { return 4 }
func (b sent) Close() error  { return nil }
func (b sent) WriteTo(_ context.Context, w io.Writer) error {
	_, err := io.WriteString(w, "STEM")
	return errors.Join(err, b.store.cut)
}

func (s *store) PurgeStatus(context.Context, bool) (v1.PurgeStatus, error) {
	return v1.PurgeStatus{
		ClusterID: "c", Index: 7, ErasedAt: 1, Backups: []v1.HeldBackup{{Path: "backups/old", GoneAt: 2}},
		Nodes: []v1.PurgeNode{{Node: "n1", State: v1.PurgePending, Remaining: []string{"log"}}},
	}, s.membersErr
}

func (s *store) Autopilot(context.Context) (v1.Autopilot, error) {
	return v1.Autopilot{Healthy: true, Leader: "n1", Servers: []v1.AutopilotServer{{Node: "n1", Suffrage: "voter", State: "alive", Healthy: true}}, MinQuorum: 3}, s.membersErr
}

func (s *store) Cluster(context.Context) v1.Cluster {
	count, digest := s.state()
	return v1.Cluster{ClusterID: "c1", Node: "n1", Leader: "n1", Term: 1, CommitIndex: s.Entries, AppliedIndex: s.Entries,
		AssertionsCount: count, Digest: digest, Converged: true, Members: []v1.Member{{Node: "n1", Suffrage: "voter",
			State: "alive", Leader: true, AppliedIndex: s.Entries, DigestAgrees: true, Search: s.search}}}
}

// state is what must not change when a claim is refused.
func (s *store) state() (uint64, assertion.Hash) {
	v, err := s.DB.View()
	if err != nil {
		panic(err)
	}
	defer v.Close()
	return v.Count(), v.Digest()
}

// view counts what is scanned, and has records that can fail.
type view struct {
	*index.View
	store *store
}

func (v view) Records(after assertion.Position, limit int, kinds ...assertion.Kind) ([]assertion.Event, bool, error) {
	if v.store.feedErr != nil {
		return nil, false, v.store.feedErr
	}
	if v.store.inFeed != nil {
		v.store.inFeed()
	}
	return v.View.Records(after, limit, kinds...)
}

func (v view) Claims(f assertion.Filter, most, scan int) ([]*assertion.Claim, int, bool, error) {
	claims, scanned, truncated, err := v.View.Claims(f, most, scan)
	v.store.scanned.Add(int64(scanned))
	return claims, scanned, truncated, err
}

// fixture is a Server over a store.
type fixture struct {
	t        testing.TB
	store    *store
	server   *httpapi.Server
	log      *logBuffer
	registry *prometheus.Registry
	audit    *auditlog.Log
	now      uint64 // the server's clock
}

func newFixture(t testing.TB, options ...func(*httpapi.Config)) *fixture {
	t.Helper()
	f := unattached(t, options...)
	f.store = newStore(t)
	f.server.Attach("n1", f.store)
	audit, err := auditlog.Open("audit", auditlog.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	f.audit = audit
	t.Cleanup(func() {
		if err := audit.Close(); err != nil {
			t.Error(err)
		}
	})
	f.server.KeepAudit(audit)
	return f
}

// answerCacheBytes lets every test that repeats a question meet the cache.
const answerCacheBytes = 2 << 20

// unattached is a Server whose store is not there yet.
func unattached(t testing.TB, options ...func(*httpapi.Config)) *fixture {
	t.Helper()
	f := &fixture{t: t, log: new(logBuffer), registry: prometheus.NewRegistry(), now: now}
	config := httpapi.Config{
		Version: "test", Now: func() time.Time { return time.Unix(int64(f.now), 0) },
		Logger: slog.New(slog.NewJSONHandler(f.log, nil)), Registerer: f.registry,
		Metrics: promhttp.HandlerFor(f.registry, promhttp.HandlerOpts{}), AnswerCacheBytes: answerCacheBytes,
	}
	for _, o := range options {
		o(&config)
	}
	var err error
	if f.server, err = httpapi.New(config); err != nil {
		t.Fatal(err)
	}
	return f
}

// keepNoAnswers is for the tests of what it costs to work an answer out.
func keepNoAnswers(c *httpapi.Config) { c.AnswerCacheBytes = 0 }

func acceptV1(c *httpapi.Config) { c.AcceptV1 = true }

// do sends a request. A header is given as "Name: value".
func (f *fixture) do(method, target string, body string, headers ...string) *httptest.ResponseRecorder {
	f.t.Helper()
	var reader io.Reader
	if body != "" {
		reader = strings.NewReader(body)
	}
	r := httptest.NewRequest(method, target, reader)
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		r.Header.Set(name, value)
	}
	w := httptest.NewRecorder()
	f.server.ServeHTTP(w, r)
	return w
}

func (f *fixture) get(target string) *httptest.ResponseRecorder {
	f.t.Helper()
	return f.do(http.MethodGet, target, "")
}

const jsonType, ndjsonType = "Content-Type: application/json", "Content-Type: application/x-ndjson"

func (f *fixture) assert(body string) *httptest.ResponseRecorder {
	f.t.Helper()
	return f.do(http.MethodPost, "/v1/assert", body, jsonType)
}

// read decodes a body of the wanted status.
func read[T any](t testing.TB, w *httptest.ResponseRecorder, status int) T {
	t.Helper()
	var out T
	if w.Code != status {
		t.Fatalf("status %d, want %d: %s", w.Code, status, w.Body)
	}
	decoder := json.NewDecoder(bytes.NewReader(w.Body.Bytes()))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&out); err != nil {
		t.Fatalf("%v in %s", err, w.Body)
	}
	return out
}

// refused checks a problem: its status and code, and that it is complete.
func refused(t testing.TB, w *httptest.ResponseRecorder, status int, code string) v1.Problem {
	t.Helper()
	if got := w.Header().Get("Content-Type"); got != v1.MediaProblem {
		t.Fatalf("content type %q with status %d: %s", got, w.Code, w.Body)
	}
	p := read[v1.Problem](t, w, status)
	if p.Code != code {
		t.Fatalf("code %s, want %s: %s", p.Code, code, w.Body)
	}
	if p.Status != status || p.Type != "/docs#"+code || p.Title == "" || p.Detail == "" || p.Instance == "" || p.RequestID == "" {
		t.Errorf("incomplete problem: %s", w.Body)
	}
	return p
}

// claim makes a claim on Semaglutide's nausea_rate, unsigned.
func claim(change ...func(*assertion.Assertion)) *assertion.Assertion {
	a := &assertion.Assertion{
		Subject: "Semaglutide", Predicate: "nausea_rate", Object: assertion.Number(20.3), Confidence: 0.95,
		SourceClass: assertion.Regulatory, SourceHash: blake3.Sum256([]byte("label")), Timestamp: now - 1000,
	}
	for _, c := range change {
		c(a)
	}
	return a
}

func signed(a *assertion.Assertion, names ...string) *assertion.Assertion {
	for _, name := range names {
		a.Sign(claimtest.Key(name), now)
	}
	return a
}

func text(t testing.TB, a any) string {
	t.Helper()
	b, err := json.Marshal(a)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// put stores signed claims.
func (f *fixture) put(claims ...*assertion.Assertion) {
	f.t.Helper()
	for _, c := range claims {
		if w := f.assert(text(f.t, c)); w.Code != http.StatusCreated && w.Code != http.StatusOK {
			f.t.Fatalf("status %d: %s", w.Code, w.Body)
		}
	}
}
