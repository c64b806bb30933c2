package table_test

import (
	"testing"

	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const now = querytest.Now

// fixture has a Tracker for its Engine.
type fixture struct {
	*querytest.Fixture
	tracker *table.Tracker
}

func newFixture(t *testing.T) *fixture { return tracking(querytest.New(t)) }

func tracking(f *querytest.Fixture) *fixture {
	tracker := table.NewTracker(f.Engine)
	f.Cleanup(tracker.StopCounting)
	return &fixture{f, tracker}
}

// restarted is the fixture with an Engine and a Tracker that have not read anything yet.
func (f *fixture) restarted() *fixture { return tracking(f.Restarted()) }
