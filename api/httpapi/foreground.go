package httpapi

import (
	"context"
	"time"

	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/load/pace"
)

const (
	// stageSilence is after how many seconds without a record a stage no longer counts as being loaded.
	stageSilence = 10
	// loadPatience bounds the wait for a view, which a node withholds while it lacks an erasure that it has heard of.
	loadPatience = 10 * time.Millisecond
)

// Budget is the time that the node has for background work, beside the requests of this Server.
func (s *Server) Budget() *pace.Budget { return s.budget }

// Tail reads the feed for all followers on the node.
func (s *Server) Tail() *tail.Reader { return s.engine.Tail }

// TruthMisses counts the reads that were told to come back for a newer truth model.
func (s *Server) TruthMisses() uint64 { return s.engine.TruthMisses() }

// clientLoad says what the clients are doing. It knows of no writes while the node cannot read its state.
func (s *Server) clientLoad() pace.Load {
	load := pace.Load{Reads: s.engine.Reads(), Pending: uint64(s.batchLines.Load()), Heavy: s.heavy.InUse()}
	ctx, cancel := context.WithTimeout(context.Background(), loadPatience)
	defer cancel()
	_ = s.withView(ctx, cluster.Consistency{Level: cluster.Local}, func(v View) error { // the work itself meets the error
		stages, err := v.Unfinished()
		load.Writes, load.Claims, load.Loading = v.Applied().Index, v.CountWithExpired(), v.Work().Stages > 0
		for _, stage := range stages {
			load.Loading = load.Loading || stage.State == cluster.Open && s.now() < stage.ActiveAt+stageSilence
		}
		return err
	})
	return load
}

// DisputesWork says how the list of disputes is built for a node that does not call FollowDisputes.
func (s *Server) DisputesWork() demand.Work { return s.tracker.DisputesWork(s.now) }
