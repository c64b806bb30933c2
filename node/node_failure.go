package node

import (
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/node/disk"
)

// ErrStartOver is wrapped by the error of a node that has to begin again from its
// disk: with another member id, or with data that it takes from the others. Nothing
// is wrong with it otherwise. Whoever runs the node stops it and starts it again
// with the same settings; `stemedb serve` does both by itself.
var ErrStartOver = errors.New("the node starts over")

// requestRestart ends the node, for a reason that the next start deals with. What that
// start needs to know must be on disk already. It returns at once: the node serves
// nothing any more, and waits to be stopped.
func (n *Node) requestRestart(reason error) {
	n.end(fmt.Errorf("%w: %w", ErrStartOver, reason))
}

// fail records the first fatal error. The process should end: a node whose
// state is in doubt serves nothing. If the disk has damaged the state, the next start
// builds it anew.
func (n *Node) fail(err error) {
	if errors.Is(err, index.ErrCorrupt) {
		n.requestRestart(err)
		return
	}
	n.end(err)
}

// end records the first error that ends the node. A node that has lost its files waits to be
// stopped instead: the next start would take writes into whatever is in their place.
func (n *Node) end(err error) {
	if errors.Is(n.files.CheckAll(), disk.ErrLost) {
		return
	}
	n.failOnce.Do(func() {
		n.failure.Store(&err)
		close(n.failed)
		if errors.Is(err, ErrStartOver) {
			n.cfg.Logger.Warn("the node ends, to begin again from its disk", "reason", err)
			return
		}
		n.cfg.Logger.Error("the node has failed and serves nothing any more", "error", err)
	})
}

// Failure is closed when the node has failed for good, or has to start over; Err says
// why.
func (n *Node) Failure() <-chan struct{} { return n.failed }

// Err is the fatal error of this node, nil while it is sound.
func (n *Node) Err() error {
	if err := n.failure.Load(); err != nil {
		return *err
	}
	return nil
}
