package jobs

import (
	"context"
	"errors"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Node is what KeepTrust and Truth need of the node that they run on.
type Node interface {
	// Leads reports whether the node is a working leader that is not stopping.
	Leads() bool
	// HasSpace reports whether there is enough disk space to write a result.
	HasSpace() bool
	// Claims is the number of claims that the node has applied.
	Claims() uint64
	// View opens the node's local state.
	View() (*index.View, error)
	// WriteComputed writes a result to the log.
	WriteComputed(context.Context, *assertion.Computed) error
}

// whileLeading runs until ctx ends. At each tick it calls refresh if the node leads and can write,
// and idle if the node does not lead.
func whileLeading(ctx context.Context, n Node, interval time.Duration, idle, refresh func()) {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		switch {
		case !n.Leads():
			idle()
		case n.HasSpace():
			refresh()
		}
	}
}

// transient reports whether a job failed for a reason that the node reports elsewhere, and that
// the next attempt may not meet.
func transient(err error) bool {
	return errors.Is(err, cluster.ErrNoLeader) || errors.Is(err, cluster.ErrDisk) || errors.Is(err, cluster.ErrDiskSpace)
}

// writeComputed encodes a result, writes it to the log and returns its size.
func writeComputed(ctx context.Context, n Node, of assertion.Kind, index uint64, encode func() ([]byte, error)) (size int, err error) {
	data, err := encode()
	if err != nil {
		return 0, err
	}
	return len(data), n.WriteComputed(ctx, &assertion.Computed{Of: of, Index: index, Data: data})
}
