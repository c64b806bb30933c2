package node

import (
	"context"
	"errors"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/timing"
)

// stageWatch is how often a leader looks for abandoned stages.
const stageWatch = time.Minute

// keepDiscarding removes what clients have staged and then abandoned, until ctx ends. The leader runs it.
func (n *Node) keepDiscarding(ctx context.Context) {
	for more := true; more; more = timing.Sleep(ctx, stageWatch) == nil {
		if err := n.discardAbandoned(ctx); err != nil && ctx.Err() == nil {
			n.log.Warn("abandoned stages could not be discarded; that is tried again", "error", err)
		}
	}
}

func (n *Node) discardAbandoned(ctx context.Context) error {
	view, err := n.fsm.View()
	if err != nil {
		return nil //nolint:nilerr // a node that cannot read its state says so elsewhere
	}
	stages, err := view.Abandoned(n.unixNow())
	err = errors.Join(err, view.Close())
	for i := 0; i < len(stages) && err == nil; i++ {
		if _, err = n.write(ctx, cluster.Caller{}, &assertion.Publication{Stage: stages[i].ID, Action: assertion.Discard}); err == nil {
			n.log.Info("an abandoned stage was discarded", "import", stages[i].ID.Short(), "claims", stages[i].Claims)
		}
	}
	return err
}
