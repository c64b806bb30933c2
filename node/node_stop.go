package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// PrepareStop makes the node not ready and hands its leadership to another
// voter, while requests are still served: those under way are forwarded to the
// new leader. Call it before the HTTP server drains.
func (n *Node) PrepareStop(ctx context.Context) {
	n.life.beginStop()
	n.handover.handOverBeforeStop(ctx)
}

// Stop ends the node: leadership is handed over, waiting writes are finished,
// the gossip is left, and everything is closed. The raft configuration is not
// touched: the node comes back as the member that it was. ctx bounds the
// graceful part; what is closed is closed in any case.
func (n *Node) Stop(ctx context.Context) error {
	n.stopOnce.Do(func() {
		n.PrepareStop(ctx)
		n.stopErr = n.close()
		n.log.Info("stopped")
	})
	return n.stopErr
}

// close ends whatever was started, from the outside inwards. It also serves a
// node that came up only in part. A disk that hangs may hold up all but the first
// steps for ever: what it holds up is left to the end of the process.
func (n *Node) close() error {
	var err error
	if n.committer.batcher != nil {
		impatient := time.AfterFunc(n.cfg.WriteTimeout, n.cancel) // a large record gets longer than that
		n.committer.batcher.close()
		impatient.Stop()
	}
	if n.gossip != nil {
		n.gossip.Leave(time.Second)
		if err = n.gossip.Shutdown(); err != nil {
			err = fmt.Errorf("stop the gossip: %w", err)
		}
	}
	n.cancel()
	rest := make(chan error, 1)
	go func() { rest <- n.closeRest() }()
	return errors.Join(err, n.storage.awaitDisk(rest))
}

// closeRest ends what may wait for the disk. The disk is watched until all files
// are closed.
func (n *Node) closeRest() error {
	var errs []error
	step := func(what string, err error) { errs = append(errs, stepError(what, err)) }
	var stopped raft.Future
	if n.raft != nil {
		n.loops.Wait()
		stopped = n.raft.Shutdown()
	}
	// Raft waits for its messages under way, and a snapshot can take hours.
	if n.raftNet != nil {
		step("stop the raft transport", n.raftNet.Close())
	}
	if stopped != nil {
		step("stop raft", stopped.Error())
	}
	n.readRounds.drain()
	if n.transport != nil {
		step("stop the transport", n.transport.Close())
	}
	n.snapshotGuard.drains.Wait()
	errs = append(errs, n.storage.closeStores())
	if n.cfg.Registerer != nil && n.committer.batcher != nil {
		n.cfg.Registerer.Unregister(&n.collector)
	}
	step("unlock the data directory", n.storage.unlockDirectory())
	return errors.Join(errs...)
}

// stepError says which step of a stop has failed. It returns nil if err is nil.
func stepError(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", what, err)
}
