package ingest

import (
	"context"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/spacing"
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/query"
)

// View is the part of the state that writes read.
type View interface {
	erasure.CheckView
	io.Closer
	// Work says what slices have yet to finish.
	Work() cluster.Work
	// SourceName returns the registered text that a source's hash was made from, or "".
	SourceName(source assertion.Hash) (string, error)
	// Stage returns what has become of a stage, or nil.
	Stage(id assertion.Hash) (*cluster.Stage, error)
	// Erasures returns every part of every erasure, in log order, and ErasureParts their number.
	Erasures() ([]assertion.Recorded[*assertion.Erasure], error)
	ErasureParts() (int, error)
	// HasEntryOn reports whether there is an entry of the same kind about the same thing, for the
	// kinds of which only the newest counts.
	HasEntryOn(e assertion.Entry) (bool, error)
	// SettlementsOn returns every decision and reopening under one pair of names, oldest first.
	SettlementsOn(subject, predicate string) ([]assertion.Recorded[*assertion.Settlement], error)
	// LastSettlements returns the newest decision or reopening under each pair of names, with the newest of all first.
	LastSettlements(subjects, predicates []string, before assertion.Position) ([]assertion.Recorded[*assertion.Settlement], error)
	// AliasHistory returns every record that has set or removed an alias, oldest first.
	AliasHistory(a *assertion.Alias) ([]assertion.Recorded[*assertion.Alias], error)
	// IsLoadedAlias reports whether the newest of them is one that a load has published.
	IsLoadedAlias(a *assertion.Alias) (bool, error)
	// ChangedSince returns the questions of some claims on which their signers' statements have changed after a log index,
	// and whether anything was erased since. For the index 0 they are those on which a signer has a claim.
	ChangedSince(claims []*assertion.Assertion, index uint64, scope string) (changed []assertion.Question, erased bool, err error)
	// WouldRevive returns those of some claims that may have expired, and would bring back a retracted value.
	WouldRevive(claims []*assertion.Assertion) (map[*assertion.Assertion]bool, error)
	// APIKeys returns the newest state of every API key.
	APIKeys() ([]*assertion.APIKey, error)
	// SignedOutThrough returns the expiry up to which all sessions of an identity have ended, or 0.
	SignedOutThrough(identity string) (uint64, error)
	// Acts visits the administrative acts before a position, newest first, until visit returns false.
	Acts(before assertion.Position, visit func(assertion.Recorded[*assertion.AuditEvent]) bool) error
	// ActsByID visits those whose ids have a prefix, in the order of the ids.
	ActsByID(prefix string, visit func(*assertion.AuditEvent) bool) error
}

// Store is the cluster that is written to. Its errors are those of package cluster.
type Store interface {
	// Write makes entries durable and returns what became of each, in order. They are normalised,
	// valid and, where they are signed, verified.
	//
	// After ErrNoLeader, ErrOverloaded, ErrStopping, ErrDisk or ErrDiskSpace nothing was stored.
	// After ErrOutcomeUnknown any of the entries may have been.
	Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error)
	// WaitApplied waits until this node has applied a log index. It returns ErrMinIndex if ctx ends first.
	WaitApplied(ctx context.Context, index uint64) error
	// ExpirySetting is the state of expiry on this node, as of the last change of its setting or later. It never waits.
	ExpirySetting() expiry.State
}

// Config is what a Writer is made of. Only Inspector, Crowded, Full, Strained and Tracer may be nil.
type Config struct {
	Store Store
	Open  query.Opener[View]
	// Engine checks timestamps, and finds the hints for a response and the decisions that a new one replaces.
	Engine *query.Engine
	// Inspector judges claims before they are proposed, given the Trust in their signers.
	Inspector Inspector
	Trust     func(context.Context) (*trust.Scores, error)
	// Crowded reports whether the node lacks processor time for its reads or its background work, Full whether
	// it has hardly any to spare at this moment, and Strained whether a lasting stream of writes keeps bringing that about.
	Crowded, Full, Strained func() bool
	// AcceptV1 admits signatures of version 1, which do not cover the object.
	AcceptV1 bool
	// Now is this node's clock, in unix seconds.
	Now func() uint64
	// Timeout bounds each step of an erasure or a restore, which have no time limit as a whole, and a batch's
	// wait for its Predecessor. Stopping ends when the node stops, and interrupts the planning of an erasure.
	Timeout  time.Duration
	Stopping context.Context
	Logger   *slog.Logger
	Tracer   trace.Tracer
}

// Writer takes writes. It is safe for concurrent use.
type Writer struct {
	config   Config
	gate     gate
	verifier verifier
	metrics  metrics
	blocks   atomic.Pointer[erasure.Blocks] // see blocksIn
	// historyLock is held by a restore from reading histories until it has added to them. It protects
	// the records that cannot have a condition from other restores at this node.
	historyLock chan struct{}
	// schemaLock is held from reading the schemas until a new one is stored, so that changes at this node need no retry.
	schemaLock chan struct{}
}

// New returns a Writer.
func New(config Config) *Writer {
	config.Tracer = tracing.OrNone(config.Tracer)
	for _, sign := range []*func() bool{&config.Crowded, &config.Full, &config.Strained} {
		if *sign == nil {
			*sign = func() bool { return false }
		}
	}

	w := &Writer{config: config, metrics: newMetrics(), historyLock: make(chan struct{}, 1), schemaLock: make(chan struct{}, 1)}
	w.verifier.check = func(claims []*assertion.Assertion) []error { return assertion.VerifyBatch(claims, w.verification()) }
	w.gate.check, w.gate.spacer.Policy = w.verifier.check, spacing.Processors(config.Crowded)
	w.gate.backlog.underWay, w.gate.backlog.full, w.gate.strained = w.verifier.requests.Load, config.Full, config.Strained
	return w
}

// Request says who writes, and who pays for it. The zero value has no API key and pays nothing.
type Request struct {
	Caller cluster.Caller
	// Key is the API key of the request, or nil.
	Key *assertion.APIKey
	// Scope, unless it is empty, narrows the subjects that hints may tell of beyond the prefix of Key.
	Scope string
	// Account is charged for the write, unless it is nil.
	Account *limits.Account
	// Bytes is the length of the body.
	Bytes int64
	// Nonce and Timestamp are the proof of work that the request brings, in decimal.
	Nonce, Timestamp string
	// Vouch asks that the content defence trust the claims. It is ignored unless the Key may
	// both write and review.
	Vouch bool
	// Lenient says that repetition and low quality only flag the claims; see limits.Config.Lenient.
	Lenient bool
	// Verbatim asks that decisions and descriptions be stored as they are, without a new basis or copied rules.
	Verbatim bool
	// Staged says that Import is the id of a stage. Without it, Import is that of a plain import, or empty.
	Staged bool
	Import string
	// Cells says that the claims are the cells of a table, which are checked like sets.
	Cells bool
	// NoHints asks that the results of a batch have no warnings, hints or replaced values, and that no
	// result says whether the write counts. A description then copies no rules.
	NoHints bool
	// Standing asks for v1.BatchResult.Standing.
	Standing bool
	// After is the claim that a batch must follow in the log, or nil.
	After *Predecessor
	// UnchangedSince, unless it is nil, makes a batch a conditional write with this log index. For decisions,
	// reviews and schemas, see unchanged.go.
	UnchangedSince *uint64
	// TimeLimit bounds the waits for the cluster. If it is nil, only the context of the call does.
	TimeLimit TimeLimit
}

// TimeLimit is the time that a request may wait for the cluster. It starts with the first wait, so
// decoding claims and verifying their signatures do not use it up.
type TimeLimit interface {
	// Start returns the context for all waits. Only the first call starts the time.
	Start() context.Context
}

// write holds the state of one request while it is processed.
type write struct {
	*Writer
	Request
	ctx context.Context
	// lines is how many claims a batch holds, valid or not; 0 for any other request.
	lines int
	// allOrNothing says that no entry of the request is stored if a quota refuses one of them.
	allOrNothing bool
	// asAdmin says that an administrator wants the steps of an import to apply to what others own.
	asAdmin bool
	// importRef is the import that the entries are sent for, or nil.
	importRef *assertion.Membership
	// corrected is the claim of the request with the supersessions that it brings, nil if it
	// brings none.
	corrected *assertion.Correction
	// plainUpdate is set when the only claim of the request has been judged, if it is one.
	plainUpdate *query.PlainUpdate
	// conditional is nil unless the claims go to the log as a transaction.
	conditional *conditionalWrite
	// describedBefore is the condition of a schema, as in assertion.Admission.
	describedBefore uint64
	// signers has the first values among the claims, and those that another signer is in the way of (signers.go).
	signers signerFindings
	// expired has the claims that are kept out of the log (expired.go).
	expired map[*assertion.Assertion]bool
	// gathering is zero unless the gate has put the claim into a group.
	gathering cluster.Gathering
	// batchSubjects has the subjects of the claims in a restricted key's batch, which later lines may name as parents.
	batchSubjects map[assertion.Hash]string
	// sourceNames are the sources that claims of the request give as text.
	sourceNames map[assertion.Hash]string
	// limitCheck is nil until an entry is checked against the limits of the API key.
	limitCheck *limitCheck
}

func (w *Writer) begin(ctx context.Context, req Request) *write {
	return &write{Writer: w, Request: req, ctx: ctx}
}

// waitContext returns the context in which the write waits for the cluster.
func (w *write) waitContext() context.Context {
	if w.TimeLimit == nil {
		return w.ctx
	}
	return w.TimeLimit.Start()
}
