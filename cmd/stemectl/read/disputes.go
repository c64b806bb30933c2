package read

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/internal/cli"
)

func DisputesCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	var q client.Query
	var sort string
	var open, outvoted bool
	var wait time.Duration
	var out Output
	cmd := &cobra.Command{
		Use: "disputes [SUBJECT] [PREDICATE]", Aliases: []string{"conflicts", "dispute"}, Short: "List the questions on which sources disagree",
		Example: "  stemectl disputes --open\n  stemectl disputes Everest\n  stemectl disputes --predicate height -o disputes.csv",
		PreRunE: func(cmd *cobra.Command, args []string) (err error) {
			if len(args) == 1 && a.OutputFile(cmd) == "" && namesFile(cmd, args[0]) {
				out.Path = args[0]
				if _, err := os.Stat(out.Path); err == nil && cmd.HasParent() && cmd.CalledAs() != "conflicts" { // a subject may be named like a file
					return shell.Usage(fmt.Errorf("%s is a file: give -o %[1]s to replace it, or --subject %[1]s for the disputes on that subject", shell.Argument(out.Path)))
				}
			} else if err := cli.FillFlags(cmd, args, "subject", "predicate"); err != nil {
				return err
			}
			if q, err = f.Query(); err != nil {
				return err
			}
			q.Sort, q.OmitSettled, q.Outvoted = sort, open, outvoted
			out.Path = cmp.Or(a.OutputFile(cmd), out.Path)
			if out.Path == "" && out.Format == "" && !out.ExactCSV {
				return nil // a list for people
			}
			out.Path = cmp.Or(out.Path, "-")
			return out.Check()
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if out.Format != "" {
				c, err := a.Client()
				if err != nil {
					return err
				}
				return writeDisputes(cmd, c, out, q, wait)
			}
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ConflictsResponse, error) {
				var got *v1.ConflictsResponse
				err := shell.AwaitTruth(cmd, wait, func() (_ bool, err error) {
					got, err = c.Conflicts(ctx, q)
					return err == nil && got.Learning, err
				})
				return got, err
			}, func(w io.Writer, got *v1.ConflictsResponse) {
				conflictTable(w, got)
				if q.Predicate != "" && open && !outvoted && got.Total > 1 {
					shell.Row(w, "to believe a source on all of them, and in its later editions: stemectl predicate set PREDICATE --prefer SOURCE")
				}
			})
		},
		PostRun: func(cmd *cobra.Command, _ []string) { a.MentionOffers(cmd) },
	}
	f.AddQuestions(cmd)
	flags := cmd.Flags()
	flags.BoolVar(&open, "open", false, "leave out the questions that a standing rule decides, and settled ones unless they are challenged")
	flags.BoolVar(&outvoted, "outvoted", false, "list only the questions on which a preferred source is outvoted")
	flags.StringVar(&sort, "sort", v1.SortByDissent, "what to order by, highest first: dissent or conflict_score; truth begins where the truth model disagrees")
	shell.TruthWaitFlag(cmd, &wait)
	flags.IntVar(&f.Limit, "limit", 0, "maximum number of entries (1 to 1000; a file has all by default)")
	flags.StringVar(&out.Format, "format", "", "write a row for each question, in a format of \"stemectl table\" such as csv (default: by the extension of the file)")
	out.AddCSVFlag(cmd)
	cmd.AddCommand(recurringCommand(a))
	return a.WritesFile(cmd, Formats()...)
}

// namesFile reports whether the only argument is a file instead of a subject. A job gives nothing else.
func namesFile(cmd *cobra.Command, arg string) bool {
	return !cmd.HasParent() || arg == "-" || slices.Contains(Formats(), extensionOf(arg))
}

func conflictTable(w io.Writer, got *v1.ConflictsResponse) {
	if len(got.Questions) > 0 {
		shell.Row(w, "SUBJECT", "PREDICATE", "ANSWER", "VERDICT", "DISSENT", "VOICES", "AGAINST")
	}
	for _, q := range got.Questions {
		a := orEmpty(q.Answer)
		shell.Row(w, rowlabel.Text(q.Subject, q.Label), q.Predicate, answerText(a, shell.CellWidth), verdictCell(a), shell.Percent(a.Dissent), q.Voices, rivalsCell(a))
	}
	shell.Row(w, fmt.Sprintf("%d found", got.Total))
	if got.Doubted > 0 {
		shell.Row(w, fmt.Sprintf("the truth model disagrees with the first %d", got.Doubted))
	}
	for _, note := range got.Notes {
		shell.Row(w, note)
	}
	shell.More(w, got.NextCursor)
}
