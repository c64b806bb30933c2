package httpapi

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/labstack/echo/v4"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/internal/load/pace"
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/answercache"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/query/prover"
)

// The time-outs and bounds of HTTPServer. A client that is slower than these
// holds a connection and its memory for nothing.
const (
	readHeaderTimeout = 5 * time.Second
	readTimeout       = 30 * time.Second // 8 MiB at 2.2 Mbit/s
	writeTimeout      = 60 * time.Second
	idleTimeout       = 2 * time.Minute
	maxHeaderBytes    = 32 << 10
)

// DefaultMaxConnections is the default of Config.MaxConnections: with TLS, one
// open connection holds about 50 KiB.
const DefaultMaxConnections = 4096

// Server answers HTTP requests from a Store. It is an http.Handler. Before
// Attach it answers probes, documentation and metrics; everything else gets 503
// recovering.
type Server struct {
	config     Config
	echo       *echo.Echo
	kinds      map[string]problemKind
	routes     []route
	patterns   map[string]struct{} // of routes: the values of the label route
	metrics    *metrics
	tracer     trace.Tracer
	attached   atomic.Pointer[storeWithNode]
	engine     *query.Engine
	answers    *answercache.Cache
	budget     *pace.Budget
	batchLines atomic.Int64 // the lines of the batches that are being stored
	tracker    *disputes.Tracker
	diffLists  changes.ListCache
	prover     *prover.Prover
	writer     *ingest.Writer
	heavy      *heavyread.Pool
	exports    chan struct{} // holds one for each that runs
	watches    chan struct{}
	watchHub   currentHub
	// lingering holds one for each refused request of which the body is read on.
	lingering chan struct{}
	audit     atomic.Pointer[auditlog.Log]
	access    accessCache
	limits    *limits.Limits

	connections *connections
	// waitingRoutes has the method and the pattern of each route whose requests wait in line.
	waitingRoutes map[[2]string]bool
	// screenUntil is the unix time in nanoseconds until which requests may be refused before net/http sees them.
	screenUntil atomic.Int64
	// spendingLink is held while the use of a link that only this node accepts is recorded.
	spendingLink sync.Mutex

	draining context.Context // ends when an http.Server of HTTPServer shuts down, and with it the watches
	drain    context.CancelFunc
	buffers  sync.Pool // of *bytes.Buffer
	// openapi and docs are rendered when they are first asked for, which keeps them out of the start.
	openapi func() ([]byte, error)
	docs    func() ([]byte, error)
}

// storeWithNode is a Store with the id of its node.
type storeWithNode struct {
	node  string
	store Store
	// cluster and database are the values of v1.HeaderCluster and v1.HeaderDatabase.
	cluster, database lastingHeader
}

// New makes a Server. The error says which part of the Config is wrong, or is
// that of registering the metrics.
func New(config Config) (*Server, error) {
	config, err := config.withDefaults()
	if err != nil {
		return nil, err
	}
	s := &Server{config: config, echo: echo.New(), kinds: byCode(), routes: routes(), patterns: map[string]struct{}{}, tracer: tracing.OrNone(config.Tracer), watches: make(chan struct{}, watchesFor(config.MaxConnections)), lingering: make(chan struct{}, lingerSlots), exports: make(chan struct{}, exportSlots), heavy: heavyread.NewPool(runtime.GOMAXPROCS(0), config.MemoryBytes)}
	s.budget = pace.NewBudget(s.clientLoad)
	s.engine = query.New(func(ctx context.Context, c cluster.Consistency) (query.View, error) { return s.open(ctx, c) }, s.sign, s.tracer)
	s.engine.UseLogger(config.Logger)
	s.engine.AgeByClass = config.AgeByClass
	s.engine.ClusterTime = attachedStore{s}.LogTime
	s.answers = newAnswerCache(config.AnswerCacheBytes)
	s.tracker = disputes.NewTracker(s.engine)
	s.prover = prover.New(s.sign)
	s.draining, s.drain = context.WithCancel(context.Background())
	s.writer = ingest.New(ingest.Config{
		Store: attachedStore{s}, Open: func(ctx context.Context, c cluster.Consistency) (ingest.View, error) { return s.open(ctx, c) },
		Engine: s.engine, Inspector: config.Inspector, Trust: s.trust, AcceptV1: config.AcceptV1, Now: s.now,
		Crowded: s.budget.Crowded, Full: s.budget.Full, Strained: s.budget.Strained,
		Timeout: config.RequestTimeout, Stopping: s.draining, Logger: config.Logger, Tracer: s.tracer,
	})
	s.attached.Store(&storeWithNode{})
	if s.metrics, err = newMetrics(config); err != nil {
		return nil, err
	}
	s.connections, s.limits = newConnections(config.MaxConnections), limits.New(config.Limits, attachedStore{s})
	for _, c := range slices.Concat(s.connections.collectors(), s.limits.Collectors(), s.writer.Collectors()) {
		if err := config.Registerer.Register(c); err != nil {
			return nil, fmt.Errorf("httpapi: register the metrics of connections, limits and writes: %w", err)
		}
	}
	s.openapi = sync.OnceValues(func() ([]byte, error) { return openAPI(s.routes, config.Version) })
	s.docs = sync.OnceValues(func() ([]byte, error) {
		document, err := s.openapi()
		if err != nil {
			return nil, err
		}
		return renderDocs(document)
	})
	s.echo.Use(s.observe)
	if len(config.AllowedOrigins) > 0 {
		s.echo.Use(s.cors)
	}
	s.waitingRoutes = map[[2]string]bool{}
	for _, r := range s.routes {
		s.patterns[r.path] = struct{}{}
		s.waitingRoutes[[2]string{r.method, r.path}] = r.waitsInLine()
		if r.endpoint != "" {
			s.metrics.queries.WithLabelValues(r.endpoint)
			s.metrics.latency.WithLabelValues(r.endpoint)
		}
		s.echo.Add(r.method, r.path, s.serve(r))
		if r.method == http.MethodGet {
			s.echo.HEAD(r.path, s.serve(r)) // net/http drops the body
		}
	}
	return s, nil
}

// Attach gives the Server its Store once that has recovered.
func (s *Server) Attach(node string, store Store) {
	s.attached.Store(&storeWithNode{node: node, store: store})
}

// UseSearch gives the Server the node's search index. Without one, search is switched off.
func (s *Server) UseSearch(index *search.Index) { s.engine.UseSearch(index) }

// ServeHTTP answers one request.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.echo.ServeHTTP(w, r)
}

// HTTPServer returns an http.Server for the address that bounds how long a
// client may take; the caller starts it, and shuts it down. It speaks HTTP/1.1
// only: the bounds are on connections, of which HTTP/2 would make a single one
// carry hundreds of requests.
func (s *Server) HTTPServer(addr string) *http.Server {
	server := &http.Server{
		Addr: addr, Handler: s,
		ReadHeaderTimeout: readHeaderTimeout, ReadTimeout: readTimeout, WriteTimeout: writeTimeout,
		IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes,
		Protocols: new(http.Protocols), ConnState: s.noteState, ConnContext: s.withUserCheck,
		ErrorLog: slog.NewLogLogger(s.config.Logger.Handler(), slog.LevelWarn),
	}
	server.Protocols.SetHTTP1(true)
	server.RegisterOnShutdown(s.drain)
	return server
}

// node is the id of this node, "" if it is not known yet.
func (s *Server) node() string { return s.attached.Load().node }

// store returns the Store, or the fault that it is not there yet.
func (s *Server) store() (Store, error) {
	if a := s.attached.Load(); a.store != nil {
		return a.store, nil
	}
	return nil, recovering()
}

// open opens a view, which the caller closes.
func (s *Server) open(ctx context.Context, want cluster.Consistency) (View, error) {
	store, err := s.store()
	if err != nil {
		return nil, err
	}
	return store.Read(ctx, want)
}

// withView opens a view for as long as use takes.
func (s *Server) withView(ctx context.Context, want cluster.Consistency, use func(View) error) error {
	return query.Opener[View](s.open).With(ctx, want, use)
}

// sign signs with the node key. Only a read that has a view calls it, so the Store is there.
func (s *Server) sign(message []byte) (assertion.AgentID, assertion.SignatureBytes) {
	return s.attached.Load().store.Sign(message)
}

// now is the clock in unix seconds.
func (s *Server) now() uint64 { return uint64(max(s.config.Now().Unix(), 0)) }
