package api

import (
	"context"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/demand"
)

// stageSilence is after how many seconds without a record a stage no longer counts as being loaded.
const stageSilence = 10

// Reads counts the reads of clients.
func (s *Server) Reads() uint64 { return s.engine.Reads() }

// TruthMisses counts the reads that were told to come back for a newer truth model.
func (s *Server) TruthMisses() uint64 { return s.engine.TruthMisses() }

// Occupied reports whether the node has work that comes before the truth model and the list of
// disputes: a load, a heavy read, or a backlog of the search index.
func (s *Server) Occupied(ctx context.Context) bool {
	loading, logIndex := s.loading(ctx)
	return loading || s.heavy.InUse() || s.engine.SearchCatchingUp(logIndex)
}

// loading reports whether an edition is being staged or published. It is false if the node cannot tell.
func (s *Server) loading(ctx context.Context) (loading bool, logIndex uint64) {
	_ = s.viewing(ctx, cluster.Consistency{Level: cluster.Local}, func(v View) error { // the work that follows meets the error
		stages, err := v.Unfinished()
		loading, logIndex = v.Work().Stages > 0, v.Applied().Index
		for _, stage := range stages {
			loading = loading || stage.State == cluster.Open && s.now() < stage.ActiveAt+stageSilence
		}
		return err
	})
	return loading, logIndex
}

// DisputesWork says how the list of disputes is built for a node that does not call FollowDisputes.
func (s *Server) DisputesWork() demand.Work { return s.tracker.DisputesWork(s.now) }
