package node

import (
	"context"
	"errors"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// stageWatch is how often a leader looks for abandoned stages.
const stageWatch = time.Minute

// keepDiscardingStages removes what clients have staged and then abandoned, until ctx ends. The leader runs it.
func (w *writer) keepDiscardingStages(ctx context.Context) {
	for more := true; more; more = timing.Sleep(ctx, stageWatch) == nil {
		if err := w.discardAbandoned(ctx); err != nil && ctx.Err() == nil {
			w.log.Warn("abandoned stages could not be discarded; that is tried again", "error", err)
		}
	}
}

func (w *writer) discardAbandoned(ctx context.Context) error {
	view, err := w.fsm.View()
	if err != nil {
		return nil //nolint:nilerr // a node that cannot read its state says so elsewhere
	}
	stages, err := view.Abandoned(w.clock.unixNow())
	err = errors.Join(err, view.Close())
	for i := 0; i < len(stages) && err == nil; i++ {
		if _, err = w.committer.write(ctx, cluster.Caller{}, &assertion.Publication{Stage: stages[i].ID, Action: assertion.Discard}); err == nil {
			w.log.Info("an abandoned stage was discarded", "import", stages[i].ID.Short(), "claims", stages[i].Claims)
		}
	}
	return err
}
