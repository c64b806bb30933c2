package node

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/health"
)

// nodeInfo is what every part may use: the settings, who this node is, and where logs, metrics and spans go.
// It is filled in while the node opens, and does not change once raft has started.
type nodeInfo struct {
	cfg     Config
	id      string // the node's name
	member  string // its id among the members of the cluster (see findMember)
	address string // node-to-node address that the others use
	process uint64 // a random number that tells this process from other ones of the same member
	started time.Time
	ctx     context.Context // ends when the node stops
	idle    *idleWatch      // nil unless the node is Alone

	log     *slog.Logger
	metrics *metrics
	tracer  trace.Tracer
}

// runAll runs loops side by side, and returns when all have ended.
func runAll(loops ...func()) {
	var running sync.WaitGroup
	for _, loop := range loops {
		running.Go(loop)
	}
	running.Wait()
}

// waitUntil polls a condition; false means that ctx ended first.
func (n *nodeInfo) waitUntil(ctx context.Context, condition func() bool) bool {
	for !condition() {
		if !n.tick(ctx) {
			return false
		}
	}
	return true
}

// tick waits for one SyncInterval; false means that ctx ended first.
func (n *nodeInfo) tick(ctx context.Context) bool {
	return timing.Sleep(ctx, n.cfg.SyncInterval) == nil
}

// memberID is this node's id among the members as it travels: empty if it is the name.
func (n *nodeInfo) memberID() string {
	if n.member == n.id {
		return ""
	}
	return n.member
}

// contactReports is how many report intervals a member may stay silent, and
// contactLimit at least for how long, until it counts as not answering.
const (
	contactReports = 8
	contactLimit   = 2 * time.Second
)

func (n *nodeInfo) contactLimit() time.Duration {
	return max(contactLimit, contactReports*n.cfg.SyncInterval, n.cfg.HeartbeatTimeout)
}

// lagLimit is the greatest lag with which a member is healthy.
func (n *nodeInfo) lagLimit() time.Duration {
	return health.Limit(n.cfg.HeartbeatTimeout, n.cfg.ElectionTimeout)
}
