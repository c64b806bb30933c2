package write

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
)

func DecisionsCommand(a *shell.App) *cobra.Command {
	var history bool
	var q client.HistoryQuery
	cmd := &cobra.Command{
		Use: "decisions", Short: "List the settled questions and their decisions",
		Example: "  stemectl answer decisions\n  stemectl answer decisions --history --by Ada --since 2026-01-01\n  stemectl answer decisions report",
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if q.Since, _, err = shell.Period(q.Since, ""); err != nil {
				return err
			}
			if history || q.Subject+q.Predicate+q.By+q.Since != "" {
				return decisionHistory(a, cmd, q)
			}
			return currentDecisions(a, cmd)
		},
		PostRun: func(cmd *cobra.Command, _ []string) { shell.MentionRules(cmd, a.RecentReport(cmd)) },
	}
	cmd.Flags().BoolVar(&history, "history", false, "list every decision and reopening, newest first; the filters imply it")
	cmd.Flags().StringVar(&q.Subject, "subject", "", "only the history of this subject, or of a prefix that ends in *")
	cmd.Flags().StringVar(&q.Predicate, "predicate", "", "only the history of this predicate")
	cmd.Flags().StringVar(&q.By, "by", "", "only what this person or API key decided; a part of the name is enough")
	cmd.Flags().StringVar(&q.Since, "since", "", "only what was decided from this time on: "+shell.TimeForms)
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

func currentDecisions(a *shell.App, cmd *cobra.Command) error {
	var labels map[string]string
	return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.DecisionsResponse, error) {
		all, err := allDecisions(ctx, c)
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
			decisionsSummary(w, answer.Decisions, labels)
		} else {
			printDecisions(w, answer.Decisions, labels)
		}
	})
}

func printDecisions(w io.Writer, decisions []v1.SettledQuestion, labels map[string]string) {
	shell.Row(w, "SUBJECT", "PREDICATE", "VALUE", "BY", "KEY", "DATE", "CLAIMS SINCE", "REASON")
	for i := range decisions {
		d := &decisions[i]
		shell.Row(w, subjectCell(d.Subject, labels), shell.Shorten(d.Predicate, 40), shell.Shorten(shell.DecidedFor(w, d.Values()), 40), shell.Shorten(d.By, 30), cmp.Or(d.Authority, "-"), shell.Day(d.At), fmt.Sprint(d.SincePrefix(), d.Since), shell.Shorten(d.Reason, 60))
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
	shell.Row(w, "LOG INDEX", "DATE", "SUBJECT", "PREDICATE", "VALUE", "BY", "KEY", "REASON")
	for _, d := range decisions {
		decided := "(reopened)"
		if d.Value != nil {
			decided = shell.Shorten(shell.DecidedFor(w, d.Values()), 40)
		}
		shell.Row(w, d.LogIndex, shell.Day(d.At), subjectCell(d.Subject, labels), shell.Shorten(d.Predicate, 40), decided, shell.Shorten(cmp.Or(d.By, "-"), 30), cmp.Or(d.Authority, "-"), shell.Shorten(d.Reason, 60))
	}
}

// allDecisions reads every page.
func allDecisions(ctx context.Context, c *client.Client) (*v1.DecisionsResponse, error) {
	all := &v1.DecisionsResponse{Decisions: []v1.SettledQuestion{}}
	for after := (assertion.Question{}); ; {
		page, more, err := c.DecisionsPage(ctx, after, 0)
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
