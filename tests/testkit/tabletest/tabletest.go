package tabletest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
)

// Written is what a table has sent.
type Written struct {
	v1.TableEnd
	Columns []string
	Rows    []v1.TableRow
}

// Read returns a table with aliases, by the lens skeptic unless the request has another.
func Read(f *querytest.Fixture, tables *table.Maker, req table.TableRequest) (got Written) {
	f.Helper()
	req.Aliases = true
	if req.Lens == nil {
		req.Lens = f.Lens("skeptic")
	}
	err := f.Engine.With(f.Context(), f.Options, func(r query.Reader) error {
		t, err := tables.Table(r, req)
		if err != nil {
			return err
		}
		return t.Write(f.Context(), func(line v1.TableLine) error {
			switch {
			case line.Header != nil:
				for _, c := range line.Header.Columns {
					got.Columns = append(got.Columns, c.Predicate)
				}
			case line.Row != nil:
				got.Rows = append(got.Rows, *line.Row)
			default:
				got.TableEnd = *line.End
			}
			return nil
		})
	})
	if err != nil {
		f.Fatal(err)
	}
	return got
}

// Command is the command "table" of scenarios. It prints the header, a line for each row and the end.
// With the flag names, it prints only the subjects of the rows.
func Command(c *scenario.Call) (any, error) {
	req := table.TableRequest{
		Exact: c.Flag("exact"), Entities: c.Texts("entity"), Verdicts: c.Texts("verdict"), VerdictOn: c.Text("verdict_on"),
		NoTotal: c.Flag("no-total"), Sources: c.Flag("sources"), Answers: c.Flag("answers"), Typed: c.Flag("typed"), Strict: c.Flag("strict"),
	}
	req.Ask = c.Ask()
	req.Lens = c.Lens()
	req.Where = c.Texts("where")
	req.Show = c.Texts("show")
	req.Window = c.Window(0)
	req.Sort, req.Descending = strings.CutPrefix(c.Text("sort"), "-")
	req.After = c.Text("after")
	req.Contains = c.Text("contains")
	req.Lenient = c.Flag("lenient")
	onlyNames := c.Flag("names")
	var lines, names []string
	err := c.Engine.With(c.Context, c.Options, func(r query.Reader) error {
		t, err := disputes.NewTracker(c.Engine).Tables().Table(r, req)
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
				lines = append(lines, printRow(c, line.Row))
				names = append(names, line.Row.Subject)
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
			if cell.Typed.Timestamps != nil {
				text += fmt.Sprintf(" or %q", cell.Typed.Timestamps)
			}
		}
		if cell.Rule != nil {
			text += " (" + cell.Rule.String() + ")"
		}
		if cell.Via != nil {
			text += fmt.Sprint(" via ", cell.Via.Targets)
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
