package read

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/text/sheet"
)

func TableCommand(a *shell.App) *cobra.Command {
	var f shell.AnswerFlags
	var q client.TableQuery
	out := Output{Path: "-"}
	var layout sheet.Layout
	var onScreen bool
	cmd := &cobra.Command{
		Use: "table [FILE]", Short: "Write the answers as a table, with a row for each subject",
		Long: `Write a row for each subject and a column for each predicate, all from one state and with decisions
applied. The file appears only once it is complete. Without FILE, or with -, the table goes to standard
output. A terminal shows its first 50 rows in columns, unless you give --format, and marks the cells
that wait for a decision. Conditions and sorting are those of "stemectl answer find".

In Parquet, SQL and xlsx, a column has the type that its predicate's schema gives. A workbook
keeps a cell that does not fit that, and the others fail. Any format fails if an answer is expired or truncated.`,
		Example: `  stemectl table drugs.parquet --verdicts --sources
  stemectl table --contains glutide
  stemectl table --where 'nausea_rate<20' --sort -nausea_rate --show nausea_rate --limit 10`,
		PreRunE: func(cmd *cobra.Command, args []string) (err error) {
			if len(args) == 1 {
				out.Path = args[0]
			}
			onScreen = out.Path == "-" && out.Format == "" && !out.ExactCSV && a.ForPeople(cmd)
			if out.Format == "" && out.Path == "-" && a.Output == "json" {
				out.Format = "ndjson"
			}
			if err := shell.RefuseEmptySelection(cmd); err != nil {
				return err
			}
			if q.Query, err = f.Query(); err != nil {
				return err
			}

			q.Since = layout.Since
			q.Strict, err = cmd.Flags().GetBool("strict")
			if err != nil {
				return err
			}
			q.Lenient = shell.AcceptsLoss(cmd)
			return out.Check()
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.Client()
			if err != nil {
				return err
			}
			if onScreen {
				return showTable(a, cmd, c, q, layout)
			}
			return writeTable(cmd, c, out, q, layout)
		},
	}
	f.Add(cmd)
	flags := cmd.Flags()
	flags.Lookup("limit").Usage = "maximum number of rows (default: all, but 50 on a terminal)"
	flags.StringVar(&q.Contains, "contains", "", "only subjects that have a name or a label with these words in it, in any case")
	flags.StringArrayVar(&q.Where, "where", nil, "a condition such as 'price<200', 'class=[A, B]' or '!price' (is missing); may be repeated")
	flags.StringVar(&q.Sort, "sort", "", "predicate to sort by; a leading - puts the highest first")
	flags.StringArrayVar(&q.Show, "show", nil, "a predicate to make a column of, or one through a reference as in advisory.severity; may be repeated (default: all)")
	flags.BoolVar(&layout.Verdicts, "verdicts", false, "add a column PREDICATE.verdict for each predicate")
	flags.BoolVar(&layout.Sources, "sources", false, "add a column PREDICATE.sources for each predicate")
	flags.BoolVar(&layout.Rules, "rules", false, "add a column PREDICATE.rule, which names the standing rule that chose the value")
	flags.BoolVar(&layout.Since, "show-since", false, "add columns that say since when each cell has had its value, and when its period ends")
	flags.StringVar(&out.Format, "format", "", "csv, ndjson, parquet, sql (for SQLite) or xlsx (default: by the file's extension, else csv)")
	flags.BoolVar(&q.IDs, "ids", false, "add a column SOURCE.id for each source whose records a job has matched")
	flags.Lookup("strict").Usage = "fail in any format if a cell does not fit its predicate's type; with --strict=false, a file is written even if it loses values, and " + lenientUsage
	out.AddCSVFlag(cmd)
	return cmd
}

// writeTable writes the resolved table, and prints its notes to standard error.
func writeTable(cmd *cobra.Command, c *client.Client, o Output, q client.TableQuery, layout sheet.Layout) error {
	if layout.Sources {
		q.With = v1.TableWithSources
	}
	var end *v1.TableEnd
	doubtful, acceptsLoss := false, shell.AcceptsLoss(cmd)
	err := o.Write(cmd, nil, func(out *RowOutput) (err error) {
		end, err = c.Table(cmd.Context(), q, func(header *v1.TableHeader) error {
			layout.Begin(header, out.format)
			out.columns = layout.Header()
			return nil
		}, func(r *v1.TableRow) error {
			for _, cell := range r.Cells {
				doubtful = doubtful || cell.Verdict == v1.VerdictTied || cell.Verdict == v1.VerdictChallenged
			}
			if loss := layout.Check(r, out.format); loss != nil && !acceptsLoss {
				return loss
			}
			return out.Row(layout.Cells(r, out.format)...)
		})
		if err != nil {
			return err
		}
		return shell.RefuseIncomplete(cmd, end)
	})
	if err != nil {
		return err
	}
	end.Notes = tableNotes(end, q)
	if doubtful && !layout.Verdicts && cmd.CalledAs() != "" { // a job has no flags
		end.Notes = append(end.Notes, "this table leaves out the verdicts; add --verdicts to see which cells are tied or challenged")
	}
	if end.Total != end.Rows {
		fmt.Fprintf(cmd.ErrOrStderr(), "rows in all pages: %d\n", end.Total)
	}
	PrintNotes(cmd.ErrOrStderr(), end.Notes)
	shell.More(cmd.ErrOrStderr(), end.NextCursor)
	return nil
}

// tableNotes returns the node's notes on a table, and advice if the table is empty.
func tableNotes(end *v1.TableEnd, q client.TableQuery) []string {
	if end.Total == 0 && q.Subject != "" && q.Contains == "" {
		return append(end.Notes, "--subject is the beginning of a name; --contains finds any part of one")
	}
	for _, shown := range q.Show {
		if end.Total == 0 && strings.Contains(shown, ",") {
			return append(end.Notes, "--show takes one predicate; repeat it for several, as in --show height --show country")
		}
	}
	return end.Notes
}

func PrintNotes(w io.Writer, notes []string) {
	for _, note := range notes {
		shell.Row(w, "note: "+note)
	}
}
