package read

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/sheet"
)

var ErrNoTables = errors.New("this node is older than version 0.3 and has no tables of answers: name an upgraded one with --url")

func TableCommand(a *shell.App) *cobra.Command {
	var f shell.AnswerFlags
	var q client.TableQuery
	var format string
	var layout sheet.Layout
	cmd := &cobra.Command{
		Use: "table [FILE]", Short: "Write the answers as a table, with a row for each entity",
		Long: `Write a row for each entity and a column for each predicate, all from one state and with decisions
applied. The file appears only once it is complete. Without FILE, or with -, the table goes to standard
output. Conditions and sorting are those of "stemectl find".`,
		Example: `  stemectl table drugs.parquet --verdicts --sources
  stemectl table --where 'nausea_rate<20' --sort -nausea_rate --show nausea_rate --limit 10`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			path := "-"
			if len(args) == 1 {
				path = args[0]
			}
			if format == "" && path == "-" && a.Output == "json" {
				format = "ndjson"
			}
			format = cmp.Or(format, strings.TrimPrefix(strings.ToLower(filepath.Ext(path)), "."), "csv")
			if format == "jsonl" {
				format = "ndjson"
			}
			if err := shell.Required(slices.Contains([]string{"csv", "ndjson", "parquet", "xlsx"}, format), "the file's extension or --format must be csv, ndjson, parquet or xlsx"); err != nil {
				return err
			}
			if q.Query, err = f.Query(); err != nil {
				return err
			}
			if layout.Sources {
				q.With = v1.TableWithSources
			}
			c, err := a.Client()
			if err != nil {
				return err
			}
			var end *v1.TableEnd
			err = WriteRows(cmd, path, format, nil, func(out *RowOutput) (err error) {
				end, err = ReadTable(cmd.Context(), c, q, func(header *v1.TableHeader) error {
					layout.Columns = header.Columns
					out.columns = layout.Names()
					return nil
				}, func(r *v1.TableRow) error { return out.Row(layout.Cells(r)...) })
				return err
			})
			if err != nil {
				return err
			}
			if end.Total != end.Rows {
				fmt.Fprintf(cmd.ErrOrStderr(), "rows in all pages: %d\n", end.Total)
			}
			PrintNotes(cmd.ErrOrStderr(), end)
			shell.More(cmd.ErrOrStderr(), end.NextCursor)
			return nil
		},
	}
	f.Add(cmd)
	flags := cmd.Flags()
	flags.Lookup("limit").Usage = "maximum number of rows (default: all)"
	flags.StringArrayVar(&q.Where, "where", nil, "a condition such as 'price<200'; may be repeated")
	flags.StringVar(&q.Sort, "sort", "", "predicate to sort by; a leading - puts the highest first")
	flags.StringArrayVar(&q.Show, "show", nil, "a predicate to make a column of; may be repeated (default: all)")
	flags.BoolVar(&layout.Verdicts, "verdicts", false, "add a column PREDICATE.verdict for each predicate")
	flags.BoolVar(&layout.Sources, "sources", false, "add a column PREDICATE.sources for each predicate")
	flags.BoolVar(&layout.Rules, "rules", false, "add a column PREDICATE.rule, which names the standing rule that chose the value")
	flags.StringVar(&format, "format", "", "csv, ndjson, parquet or xlsx (default: by the file's extension, else csv)")
	return cmd
}

// ReadTable is Client.Table, with advice if the node does not know the route.
func ReadTable(ctx context.Context, c *client.Client, q client.TableQuery, header func(*v1.TableHeader) error, each func(*v1.TableRow) error) (*v1.TableEnd, error) {
	end, err := c.Table(ctx, q, header, each)
	return end, orNoTables(err)
}

func orNoTables(err error) error {
	if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Status == http.StatusNotFound {
		return ErrNoTables
	}
	return err
}

func PrintNotes(w io.Writer, end *v1.TableEnd) {
	for _, note := range end.Notes {
		shell.Row(w, "note: "+note)
	}
}
