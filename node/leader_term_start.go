package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/identity"
)

// termStarter writes the first commands of a term that this node leads.
type termStarter struct {
	*nodeInfo
	fsm         *fsm.FSM
	leaderWatch *broadcast

	consensus *consensusState
	clock     interface{ unixNow() uint64 }
	life      interface {
		fail(err error)
		isStopping() bool
		requestRestart(reason error)
	}
	identity interface {
		ClusterID() string
		storedClusterID() string
	}
	proposer interface {
		commitEmpty(ctx context.Context) (index uint64, err error)
		propose(ctx context.Context, command []byte) (*fsm.Response, error)
	}
	format interface {
		foundingFormat(ctx context.Context) uint16
		writeFormat(ctx context.Context, to uint16, act *assertion.AuditEvent) (*fsm.Response, error)
	}
}

// beginTerm makes the new leader usable: it writes a first command of its
// own, so that everything committed in earlier terms is known to be applied
// here before the first linearizable read, and names a new cluster. A leader
// whose first command is refused for long starts over: raft's flag for a transfer can
// outlive the term in which the transfer failed (hashicorp/raft issue 696).
func (t *termStarter) beginTerm(ctx context.Context) {
	term := t.consensus.CurrentTerm()
	refusedSince := time.Now()
	for {
		try, cancel := context.WithTimeout(ctx, t.cfg.WriteTimeout)
		_, err := t.proposer.commitEmpty(try)
		cancel()
		if err == nil {
			break
		}
		t.log.Warn("first entry of the term was not committed", "term", term, "error", err)
		if ctx.Err() != nil || t.consensus.State() != raft.Leader || t.consensus.CurrentTerm() != term {
			return
		}
		if errors.Is(err, raft.ErrLeadershipTransferInProgress) && !t.life.isStopping() && time.Since(refusedSince) > t.cfg.WriteTimeout {
			t.life.requestRestart(fmt.Errorf("this leader refuses proposals because of a leadership transfer that has long ended (term %d)", term))
			return
		}
		if timing.Sleep(ctx, routeRetry) != nil {
			return
		}
	}
	if t.consensus.CurrentTerm() != term || t.consensus.State() != raft.Leader {
		return
	}
	if t.identity.storedClusterID() == "" {
		if err := t.nameCluster(ctx); err != nil {
			t.log.Error("the new cluster was not named", "error", err)
			t.life.fail(err)
			return
		}
	}
	t.consensus.noteTermApplied(term)
	t.leaderWatch.notify()
	t.log.Info("leading", "term", term, "applied", t.fsm.AppliedIndex())
}

// nameCluster gives a cluster its id: 128 random bits, made once, or the id that
// this node remembers. Before that, the cluster version is set: a cluster that has
// no name is new, and nobody can go back to an older version in it.
func (t *termStarter) nameCluster(ctx context.Context) error {
	name := t.identity.ClusterID()
	if name == "" {
		name = identity.NewCluster()
	}
	term := t.consensus.CurrentTerm()
	var err error
	if format := t.format.foundingFormat(ctx); format > t.fsm.Format() {
		_, err = t.format.writeFormat(ctx, format, nil)
	}
	if err == nil {
		_, err = t.proposer.propose(ctx, fsm.EncodeClusterInit(t.clock.unixNow(), name))
	}
	if err != nil && t.consensus.State() == raft.Leader && t.consensus.CurrentTerm() == term && ctx.Err() == nil {
		return fmt.Errorf("name the cluster: %w", err)
	}
	return nil
}
