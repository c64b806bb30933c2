package write

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation"
)

// namedCopies is how many copied sources a row of the table names.
const namedCopies = 3

func sourceListCommand(a *shell.App) *cobra.Command {
	var q client.Query
	var byPredicate bool
	cmd := &cobra.Command{
		Use: "list [SOURCE]", Short: "Compare the sources, the most reliable first",
		Long: `Show what each source covers, its latest edition, how often it agrees with the others, its learnt
reliability, and whom it seems to copy. A source agrees on a question if at least half of the independent
sources that confirm or contradict it say the same. Sources with fewer than ten such questions come last.
With SOURCE, show that one with each of its predicates.`,
		Example: `  stemectl source list
  stemectl source list --predicate nausea_rate --limit 1
  stemectl source list "Ozempic label"`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := shell.Required(q.Limit >= 0, "--limit must not be negative"); err != nil {
				return err
			}
			if len(args) == 1 {
				hash, err := a.SourceArg(cmd, args[0])
				if err != nil {
					return err
				}
				q.Source, byPredicate = &hash, true
			}
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.SourceReport, error) {
				return c.SourceReport(ctx, q)
			}, func(w io.Writer, report *v1.SourceReport) {
				if report.Total == 0 && len(report.Notes) == 0 && a.ForPeople(cmd) {
					shell.Say(w, "No sources were found.")
					return
				}
				printSourceReport(w, report, byPredicate)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&q.Subject, "subject", "", "only subjects with this prefix")
	flags.StringVar(&q.Predicate, "predicate", "", "only this predicate")
	flags.IntVar(&q.Limit, "limit", 0, "maximum number of sources (default: all)")
	flags.BoolVar(&byPredicate, "by-predicate", false, "add a row for each predicate of a source")
	return cmd
}

func printSourceReport(w io.Writer, report *v1.SourceReport, byPredicate bool) {
	shell.Headings(w, "SOURCE", "ENTITIES", "CLAIMS", "PREDICATES", "EDITION", "AGREES", "RELIABILITY", "COPIES")
	for _, s := range report.Sources {
		name := shell.Shorten(s.Name, shell.CellWidth)
		reliability := reliabilityText(w, &s, s.SourceFigures)
		edition := "–"
		if s.Edition != nil {
			edition = shell.Day(s.Edition.Timestamp)
		}
		if s.Retracted {
			name += " (retracted)"
		}
		if s.ReliabilityOf == v1.ReliabilityOfSigner && !shell.OnScreen(w) {
			reliability += " (its signer's)"
		}
		shell.Row(w, name, s.Entities, s.Claims, len(s.Predicates), edition, agreementText(w, &s, s.SourceFigures), reliability, copiesText(w, s))
		for i := 0; byPredicate && i < len(s.Predicates); i++ {
			p := s.Predicates[i]
			shell.Row(w, "  "+shell.Shorten(p.Predicate, shell.CellWidth), p.Entities, p.Claims, "", "",
				agreementText(w, &s, p.SourceFigures), reliabilityText(w, &s, p.SourceFigures), "")
		}
	}
	if more := report.Total - len(report.Sources); more > 0 {
		shell.Row(w, fmt.Sprintf("note: sources beyond the limit: %d", more))
	}
	for _, note := range report.Notes {
		shell.Row(w, "note: "+note)
	}
}

func agreementText(w io.Writer, source *v1.SourceSummary, f v1.SourceFigures) string {
	if shell.OnScreen(w) {
		return presentation.Agreement(source, f).String()
	}
	if f.Agreement == nil {
		return "–"
	}
	return fmt.Sprintf("%s of %d", shell.Percent(*f.Agreement), f.Compared)
}

func reliabilityText(w io.Writer, source *v1.SourceSummary, f v1.SourceFigures) string {
	if shell.OnScreen(w) {
		return presentation.Reliability(source, f).String()
	}
	if f.Reliability == nil {
		return "–"
	}
	return fmt.Sprintf("%.3f", *f.Reliability)
}

func copiesText(w io.Writer, s v1.SourceSummary) string {
	var named []string
	for _, c := range s.Copies[:min(len(s.Copies), namedCopies)] {
		how := "shared mistakes"
		if shell.OnScreen(w) {
			how = presentation.Copying(c)
		} else if c.Declared > 0 {
			how = "declared"
		}
		named = append(named, fmt.Sprintf("%s (%s)", shell.Shorten(c.Name, shell.CellWidth), how))
	}
	if more := len(s.Copies) + s.MoreCopies - len(named); more > 0 {
		named = append(named, fmt.Sprintf("%d more", more))
	}
	if len(named) == 0 {
		return "–"
	}
	return strings.Join(named, ", ")
}
