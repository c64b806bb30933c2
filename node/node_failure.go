package node

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/node/disk"
)

// ErrStartOver is wrapped by the error of a node that has to begin again from its
// disk: with another member id, or with data that it takes from the others. Nothing
// is wrong with it otherwise. Whoever runs the node stops it and starts it again
// with the same settings; `stemedb serve` does both by itself.
var ErrStartOver = errors.New("the node starts over")

// lifecycle records that the node is stopping, has failed, or has to start over.
//
// The first failure of the state machine ends the node, because diverging is worse than stopping. If the disk
// has damaged the data, the node starts over and repairs it. A node that has lost its files changes nothing in
// their place, and does not start over.
type lifecycle struct {
	*nodeInfo
	files *disk.Files

	// Its own state.
	stopping atomic.Bool
	failOnce sync.Once
	failed   chan struct{}
	failure  atomic.Pointer[error]
}

// requestRestart ends the node, for a reason that the next start deals with. What that
// start needs to know must be on disk already. It returns at once: the node serves
// nothing any more, and waits to be stopped.
func (l *lifecycle) requestRestart(reason error) {
	l.end(fmt.Errorf("%w: %w", ErrStartOver, reason))
}

// fail records the first fatal error. The process should end: a node whose
// state is in doubt serves nothing. If the disk has damaged the state, the next start
// builds it anew.
func (l *lifecycle) fail(err error) {
	if errors.Is(err, index.ErrCorrupt) {
		l.requestRestart(err)
		return
	}
	l.end(err)
}

// end records the first error that ends the node. A node that has lost its files waits to be
// stopped instead: the next start would take writes into whatever is in their place.
func (l *lifecycle) end(err error) {
	if errors.Is(l.files.CheckAll(), disk.ErrLost) {
		return
	}
	l.failOnce.Do(func() {
		l.failure.Store(&err)
		close(l.failed)
		if errors.Is(err, ErrStartOver) {
			l.cfg.Logger.Warn("the node ends, to begin again from its disk", "reason", err)
			return
		}
		l.cfg.Logger.Error("the node has failed and serves nothing any more", "error", err)
	})
}

// Failure is closed when the node has failed for good, or has to start over; Err says
// why.
func (l *lifecycle) Failure() <-chan struct{} { return l.failed }

// Err is the fatal error of this node, nil while it is sound.
func (l *lifecycle) Err() error {
	if err := l.failure.Load(); err != nil {
		return *err
	}
	return nil
}

// beginStop makes the node not ready, and keeps it from beginning new work.
func (l *lifecycle) beginStop() { l.stopping.Store(true) }

func (l *lifecycle) isStopping() bool { return l.stopping.Load() }
