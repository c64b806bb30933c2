package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search/embedding"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/pace"
)

var (
	// ErrDisabled is what a nil Index answers.
	ErrDisabled = errors.New("search is switched off on this node")
	// ErrUnavailable means that the index is being opened or built.
	ErrUnavailable = errors.New("the search index is not ready")
)

// Store is the node that an Index follows.
type Store interface {
	Read(ctx context.Context, c cluster.Consistency) (*index.View, error)
	WaitApplied(ctx context.Context, index uint64) error
	// DiskTrouble is not nil while the disk hangs or is nearly full. Indexing pauses then.
	DiskTrouble() error
}

// Config sets up an Index.
type Config struct {
	// Dir is the index's own folder. A rebuild deletes it.
	Dir string
	// Lost, if not nil, reports whether the folder's name may lead to somebody else's files by now.
	// The index ends then.
	Lost func() bool
	// Embedder, if it has a URL or can locate one, lets plain text find questions by meaning.
	Embedder embedding.Service
	// PurgeIndex, if not nil, returns that of the store's newest state.
	PurgeIndex func() uint64
	// Erasing, if not nil, reports whether further parts of an erasure are expected. A rebuild waits for them.
	Erasing func() bool
	// OnDemand leaves the index dormant until somebody needs it (demand.go).
	OnDemand bool
	// Tail and Budget are those that the node's followers share. Without them, the index reads the feed by
	// itself and never gives way.
	Tail   *tail.Reader
	Budget *pace.Budget
	Logger *slog.Logger

	// smallBatch, unless it is 0, takes the place of batchQuestions, so that tests can fill batches.
	smallBatch int
}

func (c *Config) batch() int { return cmp.Or(c.smallBatch, batchQuestions) }

// Index is the search index of one node. A nil Index is one that is switched off.
type Index struct {
	store  Store
	config Config
	stop   context.CancelFunc
	done   chan struct{}
	// hurry wakes the follower when a reader waits for it.
	hurry chan struct{}
	// needed is closed, under waking, when the index ceases to be dormant. It is nil if it never was.
	needed chan struct{}
	waking sync.Mutex

	embedder *embedding.Client // nil without a service
	// model made the stored embeddings; see checkpoint.Fingerprint.
	model atomic.Pointer[embedding.Fingerprint]
	// doubt makes the embedding worker check the service after a query has failed.
	doubt chan struct{}
	// backlog says that a search has waited in vain for embeddings, and the worker has not caught up since.
	backlog atomic.Bool

	rebuilds, failures, modelChanges atomic.Uint64

	// claimsRead and claimsStored are what Progress returns.
	claimsRead, claimsStored atomic.Uint64

	previous *previousIndex // of the goroutine run; nil unless an erasure is being purged

	mu      sync.Mutex
	engine  *engine       // nil while it cannot be searched
	reached uint64        // the log index that the engine reflects
	purging bool          // the files of a retired index still exist
	wanted  uint64        // the highest one that a reader has waited for
	changed chan struct{} // closed when engine or reached change
}

// Start returns at once. The index is opened, or built, in the background.
func Start(store Store, config Config) *Index {
	config.Logger = cmp.Or(config.Logger, slog.Default())
	ctx, stop := context.WithCancel(context.Background())
	x := &Index{
		store: store, config: config, stop: stop,
		done: make(chan struct{}), hurry: make(chan struct{}, 1), changed: make(chan struct{}),
	}
	if config.Embedder.URL != "" || config.Embedder.Locate != nil {
		x.embedder, x.doubt = embedding.NewClient(config.Embedder, config.Logger), make(chan struct{}, 1)
	}
	if config.OnDemand {
		x.needed = make(chan struct{})
	}
	go x.run(ctx)
	return x
}

// Stop saves and closes the index, and waits for that no longer than ctx allows, since the disk may
// hang. What was not saved is indexed again after the next start.
func (x *Index) Stop(ctx context.Context) {
	if x == nil {
		return
	}
	x.stop()
	select {
	case <-x.done:
	case <-ctx.Done():
		x.config.Logger.Warn("the search index did not close in time")
	}
}

// Snapshot opens the index as it is now, without waiting. Errors: ErrDisabled, ErrUnavailable.
func (x *Index) Snapshot() (*Snapshot, error) {
	if x == nil {
		return nil, ErrDisabled
	}
	erased := x.purgeIndex()
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.engine == nil {
		if errors.Is(x.store.DiskTrouble(), cluster.ErrDiskSpace) {
			return nil, fmt.Errorf("%w: it is not opened until there is more space on the node's disk", ErrUnavailable)
		}
		return nil, fmt.Errorf("%w: it is being opened or rebuilt", ErrUnavailable)
	}
	s := x.engine.snapshot()
	s.index, s.outdated = x.reached, x.purging || x.reached < erased
	s.hasModel = len(x.storedModel()) > 0
	return s, nil
}

// Await waits until the index has reached a log index that the store has applied, or until
// ctx ends. Either way it returns what Snapshot returns then.
func (x *Index) Await(ctx context.Context, logIndex uint64) (*Snapshot, error) {
	if x != nil {
		x.await(ctx, logIndex, false)
	}
	return x.Snapshot()
}

// await reports whether the index got to a log index before ctx ended. With purged, a previous index
// does not count.
func (x *Index) await(ctx context.Context, logIndex uint64, purged bool) bool {
	x.Need()
	for ctx.Err() == nil {
		x.mu.Lock()
		reached, changed := x.engine != nil && x.reached >= logIndex && (!purged || !x.purging), x.changed
		x.wanted = max(x.wanted, logIndex)
		x.mu.Unlock()
		if reached {
			return true
		}
		select {
		case x.hurry <- struct{}{}:
		default:
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return false
}

func (x *Index) publish(e *engine, reached uint64, purging bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.engine, x.reached, x.purging = e, reached, purging
	close(x.changed)
	x.changed = make(chan struct{})
}

// withdraw keeps searches from an engine that is about to be closed.
func (x *Index) withdraw(e *engine) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.engine == e {
		x.engine, x.reached = nil, 0
	}
}

// Reached reports whether the index can be searched and has reached a log index that the store has applied.
// If it has not, it hurries as it does for a reader. Nobody has to wait for a dormant index, so that has reached any.
func (x *Index) Reached(logIndex uint64) bool {
	if x.Dormant() {
		return true
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.wanted = max(x.wanted, logIndex)
	return x.engine != nil && x.reached >= logIndex
}

// awaited reports whether a reader has asked for more than the index has.
func (x *Index) awaited() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.wanted > x.reached
}

// The pause after a failure doubles from firstRetry to lastRetry.
const (
	firstRetry = 100 * time.Millisecond
	lastRetry  = 30 * time.Second
)

// run follows the store, and starts over after every failure.
func (x *Index) run(ctx context.Context) {
	defer close(x.done)
	if x.embedder != nil {
		defer x.embedder.Close()
	}
	if x.needed != nil {
		select {
		case <-x.needed:
		case <-ctx.Done():
			return
		}
	}
	defer x.closePrevious()
	var retired bool
	for pause := firstRetry; ; pause = min(2*pause, lastRetry) {
		began := time.Now()
		err := x.follow(ctx, retired)
		if ctx.Err() != nil || x.lost() {
			return
		}
		retired = errors.Is(err, errErased)
		if retired {
			if err = x.retire(); err == nil {
				pause = firstRetry
				continue
			}
		}
		if time.Since(began) > lastRetry {
			pause = firstRetry
		}
		x.failures.Add(1)
		// If saving fails again and again, the index may be what fills the disk.
		if errors.Is(err, errUnusable) || errors.Is(err, errNotSaved) && pause == lastRetry {
			x.config.Logger.Warn("discarding the search index", "reason", err.Error())
			err = discard(x.config.Dir)
		}
		if err != nil {
			x.config.Logger.Warn("the search index failed and will be reopened", "error", err.Error())
		}
		if sleep(ctx, pause) != nil || x.lost() {
			return
		}
	}
}

func (x *Index) lost() bool { return x.config.Lost != nil && x.config.Lost() }

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
