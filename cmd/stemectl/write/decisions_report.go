package write

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

// listedSources is how many scores of sources the report prints without --all.
const listedSources = 10

func decisionLimitFlag(cmd *cobra.Command, q *client.DecisionReportQuery) {
	cmd.Flags().IntVar(&q.Limit, "limit", 0, "how many of the newest decisions to go by (1 to 10000; default 1000)")
}

func decisionReportCommand(a *shell.App) *cobra.Command {
	var q client.DecisionReportQuery
	var wait time.Duration
	var all bool
	cmd := &cobra.Command{
		Use: "report", Short: "Score lenses and sources on the decisions, and offer standing rules",
		Example: "  stemectl answer decisions report",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (report *v1.DecisionReport, err error) {
				err = shell.AwaitTruth(cmd, wait, func() (_ bool, err error) {
					report, err = c.DecisionReport(ctx, q)
					return err == nil && report.Learning, err
				})
				return report, err
			}, func(w io.Writer, report *v1.DecisionReport) { printDecisionReport(w, report, all) })
		},
	}
	decisionLimitFlag(cmd, &q)
	shell.TruthWaitFlag(cmd, &wait)
	cmd.Flags().BoolVar(&all, "all", false, "list all sources, and not only the best ten")
	return cmd
}

func printDecisionReport(w io.Writer, report *v1.DecisionReport, all bool) {
	sources := report.Sources
	if !all {
		sources = sources[:min(len(sources), listedSources)]
	}
	if report.Decisions > 0 {
		shell.Row(w, "RULE", "DECISIONS", "RIGHT", "WINS", "LOSSES")
	}
	for _, s := range slices.Concat(report.Lenses, sources) {
		shell.Row(w, shell.Shorten(s.Rule(), 100), s.Decisions, s.Right, s.Wins, s.Losses)
	}
	if more := len(report.Sources) - len(sources); more > 0 {
		shell.Row(w, fmt.Sprintf("and %d more, which --all lists", more))
	}
	for i := range report.Offers {
		shell.Row(w)
		printOffer(w, "On offer", &report.Offers[i])
		shell.Row(w, "To accept it, run: stemectl answer decisions accept "+report.Offers[i].ID)
	}
	for _, c := range report.Candidates {
		shell.Row(w)
		shell.Row(w, fmt.Sprintf("Not tested enough: %s.", c.Rule()))
		shell.Row(w, c.Reason+" Decide these questions next:")
		printExamples(w, c.Questions)
	}
	for _, note := range report.Notes {
		shell.Row(w, note)
	}
}

func printOffer(w io.Writer, state string, o *v1.RuleOffer) {
	shell.Row(w, fmt.Sprintf("%s: %s, which wins %d and loses %d of %d decisions.", state, o.Rule(), o.Wins, o.Losses, o.Decisions))
	if o.Lens != "" {
		shell.Row(w, "Predicates: "+strings.Join(o.Predicates(), ", "))
	}
	p := o.Preview
	shell.Row(w, fmt.Sprintf("Answers that change: %d. Ties that end on their first value: %d. Answers that are only spelt differently: %d.", p.Changes, p.Ties, p.Respelt))
	if p.Truncated {
		shell.Row(w, "There were too many questions to look at, so there may be more.")
	}
	printExamples(w, p.Examples)
}

func printExamples(w io.Writer, examples []v1.RuleExample) {
	for _, e := range examples {
		shell.Row(w, "", shell.Shorten(e.Subject, 40), shell.Shorten(e.Predicate, 40), shell.Shorten(e.Before, 40), "→ "+shell.Shorten(e.After, 40))
	}
}

func acceptRuleCommand(a *shell.App) *cobra.Command {
	var q client.DecisionReportQuery
	cmd := &cobra.Command{
		Use: "accept ID", Short: "Accept a standing rule that the report offers",
		Example: "  stemectl answer decisions accept truth",
		RunE: func(cmd *cobra.Command, args []string) error {
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.RuleOffer, error) {
				return c.AcceptRule(ctx, args[0], q)
			}, func(w io.Writer, o *v1.RuleOffer) { printOffer(w, "Accepted", o) })
		},
	}
	decisionLimitFlag(cmd, &q)
	return cmd
}
