package node

import (
	"context"
	"errors"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/jobs"
)

// keepExpiring lets replaced claims expire while this node leads, until ctx ends.
func (w *writer) keepExpiring(ctx context.Context) {
	jobs.KeepExpiring(ctx, expiryHost{w}, w.clock.unixNow, w.log)
}

// expiryHost implements jobs.ExpiryNode. Its steps go straight to raft. They wait neither behind the slices of an
// edition, nor for free space.
type expiryHost struct{ *writer }

func (h expiryHost) View() (*index.View, error) { return h.fsm.View() }

func (h expiryHost) WaitExpirySetting(ctx context.Context) { h.fsm.WaitExpirySetting(ctx) }

func (h expiryHost) Expire(ctx context.Context, step *expiry.Step) error {
	if h.life.isStopping() {
		return cluster.ErrStopping
	}
	if err := errors.Join(h.consensus.checkServing(), h.disk.Err()); err != nil {
		return err
	}

	_, err := h.proposer.propose(ctx, fsm.EncodeExpiry(h.clock.unixNow(), step))
	return err
}
