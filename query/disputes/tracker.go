package disputes

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/recount"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/table"
)

// Tracker keeps what conflicts, counts by verdict and reports on sources remember between
// reads. Those reads are its methods. It is safe for concurrent use.
type Tracker struct {
	engine   *query.Engine
	disputes disputeList
	tables   *table.Maker
	counts   recount.Keeper[datedFigures[answerCounts]]
	reports  recount.Keeper[datedFigures[v1.SourceReport]]
}

// NewTracker returns a Tracker for the Readers of an Engine.
func NewTracker(engine *query.Engine) *Tracker {
	t := &Tracker{engine: engine, disputes: disputeList{lock: make(chan struct{}, 1)}}
	t.tables = table.NewMaker(t)
	return t
}

// Tables returns the Maker whose filters by verdict use this Tracker.
func (t *Tracker) Tables() *table.Maker { return t.tables }

// StopCounting ends the counts that reads have left running in the background, and waits for them.
func (t *Tracker) StopCounting() {
	t.counts.Close()
	t.reports.Close()
}
