package table_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/truth"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
)

func TestScenarios(t *testing.T) {
	scenario.Run(t, map[string]scenario.Command{
		"table":     tableCommand,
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

// tableCommand prints the header, a line for each row and the end. With the flag names, it prints
// only the subjects of the rows.
func tableCommand(c *scenario.Call) (any, error) {
	req := table.TableRequest{
		Exact: c.Flag("exact"), Entities: c.Texts("entity"), Verdicts: c.Texts("verdict"), VerdictOn: c.Text("verdict_on"),
		NoTotal: c.Flag("no-total"), Sources: c.Flag("sources"), Answers: c.Flag("answers"), Typed: c.Flag("typed"), Strict: c.Flag("strict"),
	}
	req.Ask, req.Lens, req.Where, req.Show, req.Window = c.Ask(), c.Lens(), c.Texts("where"), c.Texts("show"), c.Window(0)
	req.Sort, req.Descending = strings.CutPrefix(c.Text("sort"), "-")
	req.Contains = c.Text("contains")
	onlyNames := c.Flag("names")
	var lines, names []string
	err := c.Engine.With(c.Context, c.Options, func(r query.Reader) error {
		t, err := table.NewTracker(c.Engine).Table(r, req)
		if err != nil {
			return err
		}
		return t.Write(c.Context, func(line v1.TableLine) error {
			switch {
			case line.End != nil && onlyNames:
				lines = []string{fmt.Sprint(names), c.Print(line.End, nil)}
			case line.End != nil:
				lines = append(lines, c.Print(line.End, nil))
			case line.Header != nil:
				var columns []string
				all := line.Header.Columns
				if line.Header.Schema != nil {
					all = line.Header.Schema
				}
				for _, c := range all {
					if !slices.Contains(line.Header.Columns, c) {
						c.Predicate += " only in the schema"
					}
					columns = append(columns, "{"+c.Predicate+" "+c.Unit+map[bool]string{true: "whole"}[c.Whole]+map[bool]string{true: "[]"}[c.List]+map[bool]string{true: ":"}[c.Type != ""]+string(c.Type)+"}")
				}
				lines = append(lines, fmt.Sprintf("columns %v by %s at %d", columns, line.Header.Lens, line.Header.Index))
			default:
				lines, names = append(lines, printRow(c, line.Row)), append(names, line.Row.Subject)
			}
			return nil
		})
	})
	return strings.TrimSpace(strings.Join(lines, "\n")), err
}

func printRow(c *scenario.Call, row *v1.TableRow) string {
	text := row.Subject + ":"
	for _, predicate := range slices.Sorted(maps.Keys(row.Cells)) {
		cell := row.Cells[predicate]
		value, _ := json.Marshal(cell.Value)
		text += fmt.Sprintf(" %s=%s %s", predicate, value, cell.Verdict)
		if cell.Typed != nil {
			typed, _ := json.Marshal(cell.Typed.Value)
			text += " as " + string(typed) + map[bool]string{true: " (misfit)"}[cell.Typed.Misfit]
		}
		if cell.Rule != nil {
			text += " (" + cell.Rule.String() + ")"
		}
		if cell.Sources != nil {
			text += fmt.Sprint(" from ", cell.Sources)
		}
		if cell.Answer != nil {
			text += " " + c.Print(v1.TableCell{Answer: cell.Answer}, nil)
		}
		text += ";"
	}
	return text
}

func conflictsCommand(c *scenario.Call) (any, error) {
	return scenario.Read(c, table.NewTracker(c.Engine).Conflicts, table.ConflictsRequest{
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
	return scenario.Read(c, table.NewTracker(c.Engine).DecisionPreview, table.DecisionPreviewRequest{
		Filter: c.Ask().Filter, Prefer: *c.Source("prefer"), Limit: c.Int("limit", 10),
	})
}

func recurringCommand(c *scenario.Call) (any, error) {
	return scenario.Read(c, table.NewTracker(c.Engine).Recurring, table.RecurringRequest{Filter: c.Ask().Filter, Limit: c.Int("limit", 10)})
}

// kept is long enough for any count in the background if the flag kept is there, and else nil.
func kept(c *scenario.Call) *time.Duration {
	if c.Flag("kept") {
		return new(time.Hour)
	}
	return nil
}

func verdictsCommand(c *scenario.Call) (any, error) {
	tracker := table.NewTracker(c.Engine)
	defer tracker.StopCounting()
	return scenario.Read(c, tracker.Verdicts, table.VerdictsRequest{Prefix: c.Text("prefix"), Window: c.Window(10), Wait: kept(c)})
}

func reportCommand(c *scenario.Call) (any, error) {
	tracker, f := table.NewTracker(c.Engine), c.Ask().Filter
	defer tracker.StopCounting()
	return scenario.Read(c, func(r query.Reader, req table.SourceReportRequest) (*v1.SourceReport, error) {
		return tracker.SourceReport(c.Context, r, req)
	}, table.SourceReportRequest{Prefix: f.Subject, Predicate: f.Predicate, Source: f.Source, Sort: c.Text("sort"), Window: c.Window(0), Wait: kept(c)})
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
