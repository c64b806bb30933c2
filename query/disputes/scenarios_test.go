package disputes_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/truth"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/tabletest"
)

func TestScenarios(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	scenario.Run(t, map[string]scenario.Command{
		"table":     tabletest.Command,
		"conflicts": conflictsCommand,
		"disputes":  disputesCommand,
		"preview":   previewCommand,
		"recurring": recurringCommand,
		"verdicts":  verdictsCommand,
		"report":    reportCommand,
		"ranking":   rankingCommand,
		"learn":     learnCommand,
	})
}

func conflictsCommand(c *scenario.Call) (any, error) {
	return scenario.Read(c, disputes.NewTracker(c.Engine).Conflicts, disputes.ConflictsRequest{
		Filter: c.Ask().Filter, OmitSettled: c.Flag("open"), Outvoted: c.Flag("outvoted"), Verdicts: c.Texts("verdict"), ByDissent: c.Flag("by-dissent"),
		Limit: c.Int("limit", 10), Cursor: c.Cursor(),
	})
}

// disputesCommand is conflicts with only the names of the questions.
func disputesCommand(c *scenario.Call) (any, error) {
	response, err := conflictsCommand(c)
	if err == nil {
		questions := response.(*v1.ConflictsResponse).Questions
		for i, q := range questions {
			questions[i] = v1.ContestedQuestion{Subject: q.Subject, Predicate: q.Predicate}
		}
	}
	return response, err
}

func previewCommand(c *scenario.Call) (any, error) {
	return scenario.Read(c, disputes.NewTracker(c.Engine).DecisionPreview, disputes.DecisionPreviewRequest{
		Filter: c.Ask().Filter, Prefer: *c.Source("prefer"), Limit: c.Int("limit", 10),
	})
}

func recurringCommand(c *scenario.Call) (any, error) {
	return scenario.Read(c, disputes.NewTracker(c.Engine).Recurring, disputes.RecurringRequest{Filter: c.Ask().Filter, Limit: c.Int("limit", 10)})
}

// kept is long enough for any count in the background if the flag kept is there, and else nil.
func kept(c *scenario.Call) *time.Duration {
	if c.Flag("kept") {
		return new(time.Hour)
	}
	return nil
}

func verdictsCommand(c *scenario.Call) (any, error) {
	tracker := disputes.NewTracker(c.Engine)
	defer tracker.StopCounting()
	return scenario.Read(c, tracker.Verdicts, disputes.VerdictsRequest{Prefix: c.Text("prefix"), Window: c.Window(10), Wait: kept(c)})
}

func reportCommand(c *scenario.Call) (any, error) {
	tracker, f := disputes.NewTracker(c.Engine), c.Ask().Filter
	defer tracker.StopCounting()
	return scenario.Read(c, func(r query.Reader, req disputes.SourceReportRequest) (*v1.SourceReport, error) {
		return tracker.SourceReport(c.Context, r, req)
	}, disputes.SourceReportRequest{Prefix: f.Subject, Predicate: f.Predicate, Source: f.Source, Sort: c.Text("sort"), Window: c.Window(0), Wait: kept(c)})
}

// rankingCommand is report with only the names of the sources.
func rankingCommand(c *scenario.Call) (any, error) {
	response, err := reportCommand(c)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, source := range response.(*v1.SourceReport).Sources {
		names = append(names, source.Name)
	}
	return fmt.Sprint(names), nil
}

// learnCommand stores what the job of a node would learn from all claims so far.
func learnCommand(c *scenario.Call) (any, error) {
	b := truth.NewBuilder(nil)
	b.BySource, b.Sampled = !c.Flag("by-signer"), c.Flag("sampled")
	for _, claim := range slices.Backward(c.Claims) {
		b.Add(&assertion.Claim{Assertion: *claim, SignatureCommits: make([]assertion.Commit, 1)})
	}
	model, err := b.Learn(c.Log.Entries, c.Log.Clock)
	if err != nil {
		return nil, err
	}
	data, err := model.Encode()
	if err == nil {
		c.Put(&assertion.Computed{Of: assertion.KindTruth, Index: c.Log.Entries, Data: data})
	}
	return nil, err
}
