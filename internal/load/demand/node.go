package demand

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
)

// Part is something that a node derives from its state.
type Part uint8

// The parts.
const (
	Search Part = iota
	Truth
	Disputes
	parts
)

// Work says how a part is made.
type Work struct {
	// Build returns once the part is complete for the state at a log index, or for a later one.
	Build func(ctx context.Context, logIndex uint64) error
	// Progress says in words what is being built and how far that has come.
	Progress func() string
}

// Node has the parts of one node. It is safe for concurrent use.
type Node struct {
	// A request is held for hold, or for keptHold once the parts are kept. The users of such a node are
	// programs, which show no progress. A build has stalled if its progress stays the same for stall.
	hold, keptHold, stall time.Duration

	offered [parts]atomic.Pointer[buildablePart]
	kept    chan struct{}
	keep    func()

	mu       sync.Mutex
	ctx      context.Context //nolint:containedctx // the builds belong to the node, and end with Stop
	stop     context.CancelFunc
	building sync.WaitGroup
}

// buildablePart is a part that the node can build.
type buildablePart struct {
	Work
	// settled says that it has been complete since the node began to keep it current.
	settled atomic.Bool
	// The Node's lock guards these. complete is the log index of the last build that succeeded, and
	// wanted the highest that a request has asked for.
	complete *uint64
	wanted   uint64
	running  *build
}

// build is one call of Work.Build. The Node's lock guards it.
type build struct {
	logIndex uint64
	ended    chan struct{}
	err      error
	// progress has been the same since a time.
	progress string
	since    time.Time
}

// New returns a Node without parts. The caller stops it.
func New() *Node {
	n := &Node{hold: time.Second, keptHold: 8 * time.Second, stall: 2 * time.Minute, kept: make(chan struct{})}
	n.keep = sync.OnceFunc(func() { close(n.kept) })
	n.ctx, n.stop = context.WithCancel(context.Background())
	return n
}

// Offer says how a part is built. No request waits for a part that is not offered.
func (n *Node) Offer(part Part, work Work) { n.offered[part].Store(&buildablePart{Work: work}) }

// Keep notes that the parts are to be kept current from now on.
func (n *Node) Keep() { n.keep() }

// Kept is closed by Keep.
func (n *Node) Kept() <-chan struct{} { return n.kept }

func (n *Node) keeps() bool {
	select {
	case <-n.kept:
		return true
	default:
		return false
	}
}

// Stop ends the builds, and waits for them.
func (n *Node) Stop() {
	n.mu.Lock()
	n.stop()
	n.mu.Unlock()
	n.building.Wait()
}

// join returns the build to wait for, which it starts if none runs. It returns nil if the part is complete.
func (n *Node) join(o *buildablePart, logIndex uint64) (*build, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	o.wanted = max(o.wanted, logIndex)
	switch {
	case o.complete != nil && *o.complete >= logIndex:
		return nil, nil
	case n.ctx.Err() != nil:
		return nil, cluster.ErrStopping
	case o.running == nil:
		b := &build{logIndex: o.wanted, ended: make(chan struct{}), since: time.Now()}
		o.running = b
		n.building.Go(func() { n.run(o, b.logIndex) })
	}
	return o.running, nil
}

// run turns a panic into an error, as the goroutine of a request would.
func (n *Node) run(o *buildablePart, logIndex uint64) {
	var err error
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		if err == nil {
			o.complete = &logIndex
			o.settled.Store(n.keeps())
		} else if n.ctx.Err() != nil {
			err = cluster.ErrStopping
		}
		o.running.err = err
		close(o.running.ended)
		o.running = nil
	}()
	err = o.Build(n.ctx, logIndex)
}

// look returns the progress of a build, and whether it has stalled.
func (n *Node) look(o *buildablePart, b *build) (progress string, stalled bool) {
	progress = o.Progress()
	n.mu.Lock()
	defer n.mu.Unlock()
	if progress != b.progress {
		b.progress, b.since = progress, time.Now()
	}
	return progress, time.Since(b.since) >= n.stall
}
