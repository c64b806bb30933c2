package disputes_test

import (
	"testing"

	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/tabletest"
)

const now = querytest.Now

// fixture has a Tracker for its Engine.
type fixture struct {
	*querytest.Fixture
	tracker *disputes.Tracker
}

func newFixture(t *testing.T) *fixture { return tracking(querytest.New(t)) }

func tracking(f *querytest.Fixture) *fixture {
	tracker := disputes.NewTracker(f.Engine)
	f.Cleanup(tracker.StopCounting)
	return &fixture{f, tracker}
}

// restarted is the fixture with an Engine and a Tracker that have not read anything yet.
func (f *fixture) restarted() *fixture { return tracking(f.Restarted()) }

func (f *fixture) table(req table.TableRequest) tabletest.Written {
	f.Helper()
	return tabletest.Read(f.Fixture, f.tracker.Tables(), req)
}
