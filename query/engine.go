package query

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/lens/truth"
	"github.com/stemedb/stemedb/query/prepared"
)

// scanSlots bounds the scans that run at once, and so their memory: one scan holds up to
// v1.MaxScannedClaims decoded claims. Reads that are not heavy have as many slots of their own.
const scanSlots = 4

// heavyScan is the number of claims on a question above which scanning them makes a read a heavy one.
const heavyScan = 2000

// claimsPerStep is how many claims a walk visits between two calls of Step.
const claimsPerStep = 32

// FollowLimits bound the steps in which diffs, watches and the list of disputes follow the log. They
// are not constants, so that tests can cross them with small inputs.
type FollowLimits struct {
	Events    int // the events of the feed, or the subjects, that are read at once
	Claims    int // the claims that are read at once
	ChunkSize int // the records in a chunk of a diff, and the claims that are read for one event
	Stale     int // the questions that the list of disputes collects before it resolves them
	Backlog   int // the waiting claims that the list of disputes follows, however few it has handled
}

// Opener opens a view of the state that satisfies a demand for consistency. The caller closes
// the view. Its errors are those of package cluster.
type Opener[V io.Closer] func(context.Context, cluster.Consistency) (V, error)

// With opens a view for as long as use takes.
func (open Opener[V]) With(ctx context.Context, want cluster.Consistency, use func(V) error) error {
	view, err := open(ctx, want)
	if err != nil {
		return err
	}
	return errors.Join(use(view), view.Close())
}

// Engine answers reads. It is safe for concurrent use.
type Engine struct {
	Open   Opener[View]
	sign   receipt.Sign
	tracer trace.Tracer
	Logger *slog.Logger
	Limits FollowLimits
	// Tail reads the feed for all followers on the node.
	Tail *tail.Reader
	// AgeByClass is as in lens.Rules. Set it before the first read.
	AgeByClass bool
	// ClusterTime, if not nil, is the cluster's time in unix seconds. Set it before the first read.
	ClusterTime func() uint64

	scans, lightScans chan struct{} // hold one element for each scan that runs

	reads, truthMisses atomic.Uint64

	scores   atomic.Pointer[cachedComputation[trust.Scores]]
	model    atomic.Pointer[cachedComputation[truth.Model]]
	search   atomic.Pointer[search.Index]
	written  recentNames
	sources  sourceSpellings
	scopes   scope.Cache
	prepared prepared.Cache

	earlierStates earlierStateCache
}

// New returns an Engine that reads the views of open and signs receipts with sign. The tracer may be nil.
func New(open Opener[View], sign receipt.Sign, tracer trace.Tracer) *Engine {
	return &Engine{Open: open, sign: sign, tracer: tracing.OrNone(tracer), scans: make(chan struct{}, scanSlots), lightScans: make(chan struct{}, scanSlots),
		Tail: new(tail.Reader), Logger: slog.Default(), Limits: FollowLimits{Events: 256, Claims: v1.DefaultLimit, ChunkSize: 10_000, Stale: 10_000, Backlog: 10_000},
		sources: sourceSpellings{lock: make(chan struct{}, 1)}}
}

// UseLogger says where the Engine reports failures that no response shows. Call it before the first read.
func (e *Engine) UseLogger(logger *slog.Logger) { e.Logger = logger }

// UseSearch gives the Engine the node's search index. Without one, search is switched off.
func (e *Engine) UseSearch(index *search.Index) { e.search.Store(index) }

// SearchIndex is the node's search index, or nil if search is switched off.
func (e *Engine) SearchIndex() *search.Index { return e.search.Load() }

// Options say which state a read sees, and on whose behalf it is made.
type Options struct {
	Consistency cluster.Consistency
	// At is the time that confidences decay to, in unix seconds.
	At uint64
	// Scope is what the subjects of the request's API key begin with; "" allows all.
	Scope string
	// Own, if not nil, selects the only sources that the request's API key may be shown. Only the reads that are
	// open to such a key heed it.
	Own OwnSources
	// Audited asks for the claims behind the response, in Result.Claims.
	Audited bool
	// Endpoint names the read in its trace.
	Endpoint string
	// Throttle, if not nil, makes the read share the processors with other heavy ones. The caller ends it.
	Throttle *heavyread.Read
	// Turn, if not nil, is awaited between opening the view and reading it.
	Turn Turn
}

// OwnSources reports whether a source is an API key's own. It may ask for the source's name, which is "" if that is unknown.
type OwnSources func(source assertion.Hash, nameOf func(assertion.Hash) string) bool

// Turn lets the requests of a busy node begin one after the other.
type Turn interface {
	// AwaitTurn returns when the request may begin to compute, or the error with which it is refused.
	AwaitTurn(context.Context) error
}

// Reader answers reads from one state. Its exported methods are the reads. Beyond 128 bytes, each closure that
// uses one would move it to the heap.
type Reader struct {
	Ctx    context.Context
	Engine *Engine
	View   View
	// Whole is the view before it is restricted to the API key's scope. Inside tells which of its records are within
	// that scope.
	Whole   View
	Inside  *scope.Scope
	At      uint64     // as in Options
	Scope   string     // as in Options
	Own     OwnSources // as in Options
	KnownAt *uint64    // if not nil, the past time as of which the state is read
	// Background keeps a pass to one processor, since nobody waits for it.
	Background bool
	Throttle   *heavyread.Read // as in Options
	// Meter counts the memory of this goroutine for the Throttle.
	Meter *heavyread.Meter
}

// Reader opens a view, which the caller closes. A heavy read takes its slot only then, so that it
// keeps no other one out while it waits for a leader.
func (e *Engine) Reader(ctx context.Context, o Options) (Reader, error) {
	view, err := e.Open(ctx, o.Consistency)
	if err != nil {
		return Reader{}, err
	}
	if o.Turn != nil {
		if err := o.Turn.AwaitTurn(ctx); err != nil {
			return Reader{}, errors.Join(err, view.Close())
		}
	}
	if err := o.Throttle.Begin(ctx); err != nil {
		return Reader{}, errors.Join(err, view.Close())
	}

	r := Reader{Ctx: ctx, Engine: e, At: o.At, Scope: o.Scope, Own: o.Own, KnownAt: o.Consistency.KnownAt, Throttle: o.Throttle, Meter: o.Throttle.Meter(ctx)}
	return r.On(view), nil
}

// With calls read with a Reader, which is valid until read returns.
func (e *Engine) With(ctx context.Context, o Options, read func(Reader) error) (err error) {
	r, err := e.Reader(ctx, o)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.View.Close()) }()
	return read(r)
}

// AtIndex returns a Reader of the state at a log index, whose Whole is to be closed before the view of r. It reads at
// the same time as r, so that no answer changes with age.
func (r Reader) AtIndex(index uint64) Reader {
	r.KnownAt = new(r.View.Applied().CommittedAt)
	return r.On(r.Whole.Past(*r.KnownAt, index).(View))
}

// WithPast calls read with the Reader of AtIndex.
func (r Reader) WithPast(index uint64, read func(Reader) error) error {
	past := r.AtIndex(index)

	err := read(past)
	return errors.Join(err, past.Whole.Close())
}

// Within returns a Reader whose context ends after some time; 0 is no limit.
func (r Reader) Within(patience time.Duration) (Reader, context.CancelFunc) {
	cancel := func() {}
	if patience != 0 {
		r.Ctx, cancel = context.WithTimeout(r.Ctx, patience)
	}
	return r, cancel
}

// Step comes before each small piece of a long read. It waits for the read's time slice, and fails if the read
// has to end.
func (r Reader) Step() error { return cmp.Or(r.Ctx.Err(), r.Meter.Step(r.Ctx)) }

// ShowsSource reports whether the reader may be shown what a source says.
func (r Reader) ShowsSource(source assertion.Hash) bool {
	if r.Own == nil {
		return true
	}

	view := r.View
	return r.Own(source, func(h assertion.Hash) string {
		name, _ := signedName(view, h) // a source whose name cannot be read is not shown
		return name
	})
}

// ShowsClaim is ShowsSource for the source of a claim, which for a text is the text's name.
func (r Reader) ShowsClaim(a *assertion.Assertion) bool {
	return r.ShowsSource(a.SourceHash) || r.ShowsSource(a.NamedSource())
}

// Index is the log index of the view.
func (r Reader) Index() uint64 { return r.View.Applied().Index }

// Publishing reports whether a publication is under way, whose records the state does not show yet.
func (r Reader) Publishing() bool { return r.View.PublishedThrough() < r.Index() }

// Result is the response to a read, with what the audit records of it.
type Result[Response any] struct {
	Response Response
	// Index is the log index of the state that was read.
	Index uint64
	// Claims are those behind the response if Options.Audited is set, as in v1.AuditRecord.
	Claims []assertion.Hash
}

// Run answers one request with a method of Reader, as in Run(ctx, e, o, Reader.Skeptic, request).
func Run[Request, Response any](ctx context.Context, e *Engine, o Options, read func(Reader, Request) (Response, error), request Request) (out Result[Response], err error) {
	r, err := e.Reader(ctx, o)
	if err != nil {
		return out, err
	}
	e.NoteRead()
	ctx, span := tracing.Start(ctx, e.tracer, "resolve")
	defer func() {
		err = errors.Join(err, r.View.Close())
		fault.EndSpan(span, err)
	}()
	if span.IsRecording() {
		span.SetAttributes(attribute.String("stemedb.endpoint", o.Endpoint))
		r.View = tracedView{r.View, ctx, e.tracer}
	}
	out.Index = r.Index()
	if out.Response, err = read(r, request); err == nil && o.Audited {
		out.Claims, err = r.ClaimsBehind(request, out.Response)
	}
	return out, err
}

// NoteRead counts a read of a client, or a row of a long one, so that background work gives way to it.
func (e *Engine) NoteRead() { e.reads.Add(1) }

// Reads is how many reads and rows NoteRead has counted.
func (e *Engine) Reads() uint64 { return e.reads.Load() }

// TruthMisses counts the reads that were told to come back for a newer truth model.
func (e *Engine) TruthMisses() uint64 { return e.truthMisses.Load() }
