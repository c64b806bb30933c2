package write

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

func DecisionsCommand(a *shell.App) *cobra.Command {
	var history bool
	var q client.HistoryQuery
	cmd := &cobra.Command{
		Use: "decisions", Short: "List the settled questions and their decisions",
		Example: "  stemectl answer decisions\n  stemectl answer decisions --ends-before 2035-04\n  stemectl answer decisions --history --by Ada --since 2026-01-01\n  stemectl answer decisions report",
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if q.Since, _, err = shell.Period(q.Since, ""); err != nil {
				return err
			}
			endsBefore, err := shell.DecisionEnd(cmd, "ends-before")
			if err != nil {
				return err
			}
			if !history && q.Subject+q.Predicate+q.By+q.Since == "" {
				return currentDecisions(a, cmd, endsBefore)
			}

			if endsBefore != 0 {
				q.EndsBefore = shell.Moment(endsBefore)
			}
			return decisionHistory(a, cmd, q)
		},
		PostRun: func(cmd *cobra.Command, _ []string) { shell.MentionRules(cmd, a.RecentReport(cmd)) },
	}
	cmd.Flags().BoolVar(&history, "history", false, "list every decision and reopening, newest first; all filters but --ends-before imply it")
	cmd.Flags().StringVar(&q.Subject, "subject", "", "only the history of this subject, or of a prefix that ends in *")
	cmd.Flags().StringVar(&q.Predicate, "predicate", "", "only the history of this predicate")
	cmd.Flags().StringVar(&q.By, "by", "", "only what this person or API key decided; a part of the name is enough")
	cmd.Flags().StringVar(&q.Since, "since", "", "only what was decided from this time on: "+shell.TimeForms)
	cmd.Flags().String("ends-before", "", "only the decisions whose --valid-until is this time or earlier")
	cmd.AddCommand(decisionReportCommand(a), acceptRuleCommand(a))
	return cmd
}

// subjectCell shows the key of a row with its label.
func subjectCell(subject string, labels map[string]string) string {
	return rowlabel.Text(shell.Shorten(subject, 40), labels[subject])
}

func labelsOf(ctx context.Context, c *client.Client, subjects []string, forPeople bool) map[string]string {
	lookUp := rowlabel.Of
	if forPeople {
		lookUp = rowlabel.ForPeople
	}
	labels, _ := lookUp(ctx, c, subjects) // if that fails, the keys will do
	return labels
}

func currentDecisions(a *shell.App, cmd *cobra.Command, endsBefore uint64) error {
	var labels map[string]string
	return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.DecisionsResponse, error) {
		all, err := allDecisions(ctx, c, endsBefore)
		if err != nil {
			return nil, err
		}
		var subjects []string
		for i := range all.Decisions {
			subjects = append(subjects, all.Decisions[i].Subject)
		}
		labels = labelsOf(ctx, c, subjects, a.ForPeople(cmd))
		return all, nil
	}, func(w io.Writer, answer *v1.DecisionsResponse) {
		if a.Brief(cmd) {
			decisionsSummary(w, answer.Decisions, endsBefore, labels)
		} else {
			printDecisions(w, answer.Decisions, labels)
		}
	})
}

// decisionRows prints the rows of a list of decisions. If one of them has an end, all get a last column for it.
type decisionRows struct {
	w       io.Writer
	hasEnds bool
}

func (r decisionRows) header(cells ...any) {
	if r.hasEnds {
		cells = append(cells, "VALID UNTIL")
	}
	shell.Row(r.w, cells...)
}

func (r decisionRows) row(end uint64, cells ...any) {
	switch {
	case end != 0:
		cells = append(cells, unixtime.BoundText(end))
	case r.hasEnds:
		cells = append(cells, "-")
	}
	shell.Row(r.w, cells...)
}

func printDecisions(w io.Writer, decisions []v1.SettledQuestion, labels map[string]string) {
	rows := decisionRows{w, slices.ContainsFunc(decisions, func(d v1.SettledQuestion) bool { return d.ValidUntil != 0 })}
	rows.header("SUBJECT", "PREDICATE", "VALUE", "BY", "KEY", "DATE", "CLAIMS SINCE", "REASON")
	for i := range decisions {
		d := &decisions[i]
		rows.row(d.ValidUntil, subjectCell(d.Subject, labels), shell.Shorten(d.Predicate, 40), shell.Shorten(shell.DecidedFor(w, d.Values()), 40), shell.Shorten(d.By, 30), cmp.Or(d.Authority, "-"), shell.Day(d.At), fmt.Sprint(d.SincePrefix(), d.Since), shell.Shorten(d.Reason, 60))
	}
}

func decisionHistory(a *shell.App, cmd *cobra.Command, q client.HistoryQuery) error {
	var labels map[string]string
	return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.DecisionHistoryResponse, error) {
		all := &v1.DecisionHistoryResponse{Decisions: []v1.PastDecision{}}
		for q.Limit = v1.MaxLimit; ; {
			page, err := c.DecisionHistory(ctx, q)
			if err != nil {
				return nil, err
			}
			all.Index, all.Decisions = page.Index, append(all.Decisions, page.Decisions...)
			q.Cursor = page.NextCursor
			if q.Cursor == "" {
				break
			}
		}
		var subjects []string
		for i := range all.Decisions {
			subjects = append(subjects, all.Decisions[i].Subject)
		}
		labels = labelsOf(ctx, c, subjects, a.ForPeople(cmd))
		return all, nil
	}, func(w io.Writer, answer *v1.DecisionHistoryResponse) {
		if a.Brief(cmd) && q.Predicate != assertion.PairPredicate {
			historySummary(w, answer.Decisions, labels)
		} else {
			printHistory(w, answer.Decisions, labels)
		}
	})
}

func printHistory(w io.Writer, decisions []v1.PastDecision, labels map[string]string) {
	rows := decisionRows{w, slices.ContainsFunc(decisions, func(d v1.PastDecision) bool { return d.ValidUntil != 0 })}
	rows.header("LOG INDEX", "DATE", "SUBJECT", "PREDICATE", "VALUE", "BY", "KEY", "REASON")
	for _, d := range decisions {
		decided := "(reopened)"
		if d.Value != nil {
			decided = shell.Shorten(shell.DecidedFor(w, d.Values()), 40)
		}
		rows.row(d.ValidUntil, d.LogIndex, shell.Day(d.At), subjectCell(d.Subject, labels), shell.Shorten(d.Predicate, 40), decided, shell.Shorten(cmp.Or(d.By, "-"), 30), cmp.Or(d.Authority, "-"), shell.Shorten(d.Reason, 60))
	}
}

// allDecisions reads every page. Unless endsBefore is 0, it selects the decisions that end by then.
func allDecisions(ctx context.Context, c *client.Client, endsBefore uint64) (*v1.DecisionsResponse, error) {
	readPage := func(after assertion.Question) (*v1.DecisionsResponse, bool, error) {
		if endsBefore != 0 {
			return c.DecisionsEnding(ctx, endsBefore, after, 0)
		}
		return c.DecisionsPage(ctx, after, 0)
	}

	all := &v1.DecisionsResponse{Decisions: []v1.SettledQuestion{}}
	for after := (assertion.Question{}); ; {
		page, more, err := readPage(after)
		if err != nil {
			return nil, err
		}
		all.Index, all.Decisions = page.Index, append(all.Decisions, page.Decisions...)
		if !more {
			return all, nil
		}
		last := page.Decisions[len(page.Decisions)-1]
		after = assertion.Question{Subject: last.Subject, Predicate: last.Predicate}
	}
}
