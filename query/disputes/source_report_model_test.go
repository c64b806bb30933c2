package disputes_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAReportSaysThatClaimsWereRemovedAfterItsModel(t *testing.T) {
	claim := querytest.ClaimOf("good1: flight:99 gate right")
	edition := querytest.Edition("good1", querytest.Now)
	for name, removal := range map[string]assertion.Entry{
		"undo":    querytest.Undo(edition),
		"erasure": &assertion.Erasure{ID: "request", Reason: "a test", Claims: []assertion.Hash{claim.ContentHash()}},
	} {
		f := querytest.Empty(t)
		tracker := disputes.NewTracker(f.Engine)
		t.Cleanup(tracker.StopCounting)
		f.Gates()
		f.Write(claim, edition)
		f.LearnTruth()
		outdated := func() bool {
			report := querytest.Run(f, func(r query.Reader, req disputes.SourceReportRequest) (*v1.SourceReport, error) {
				return tracker.SourceReport(t.Context(), r, req)
			}, disputes.SourceReportRequest{})
			return strings.Contains(strings.Join(report.Notes, " "), "before the newest claims")
		}
		if outdated() {
			t.Fatal("a current model is called outdated")
		}
		f.Write(removal)
		if !outdated() {
			t.Errorf("no note after the %s", name)
		}
	}
}
