package main

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func describeCommand(a *app) *cobra.Command {
	var f answerFlags
	cmd := &cobra.Command{
		Use: "describe [NAME]", Short: "Show everything known about an entity, or list the predicates",
		Example: "  stemectl describe\n  stemectl describe Semaglutide --lens authority",
		RunE: func(cmd *cobra.Command, args []string) error {
			q, err := f.query()
			if err != nil {
				return err
			}
			if len(args) == 0 {
				return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.DirectoryResponse, error) {
					return c.Directory(ctx, q)
				}, directoryTable)
			}
			if err := required(args[0] != "" && q.Subject == "", "give either a name, or a prefix with --subject"); err != nil {
				return err
			}
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.DescribeResponse, error) {
				return c.Describe(ctx, args[0], q)
			}, entityTable)
		},
	}
	f.add(cmd)
	return cmd
}

func entityTable(w io.Writer, got *v1.DescribeResponse) {
	row(w, "subject", got.Subject)
	if len(got.Aliases) > 0 {
		row(w, "aliases", strings.Join(got.Aliases, ", "))
	}
	for _, subject := range got.Narrower {
		row(w, "narrower", subject)
	}
	for _, r := range got.ReferredBy {
		status := r.Status
		if !r.Holds {
			status += ", not the answer"
		}
		row(w, "referred to by", fmt.Sprintf("%s/%s (%s)", r.Subject, r.Predicate, status))
	}
	if got.Totals.Answers == 0 {
		row(w, "answers", "none")
	}
	if len(got.Answers) > 0 {
		row(w)
		row(w, "PREDICATE", "ANSWER", "VERDICT", "VOICES", "NEWEST", "AGAINST")
	}
	for _, answer := range got.Answers {
		a := orReleased(&answer, &answer.Value, answer.Status)
		newest := "–" // a decision may answer a question that has no claims
		if answer.Newest > 0 {
			newest = day(answer.Newest)
		}
		row(w, answer.Predicate, answerText(a, cellWidth), a.Verdict, answer.Voices, newest, rivalsCell(a))
	}
	if got.Truncated {
		row(w, "truncated: the lists may be incomplete")
	}
	didYouMean(w, got.DidYouMean)
	more(w, got.NextCursor)
}

func directoryTable(w io.Writer, got *v1.DirectoryResponse) {
	row(w, "PREDICATE", "SUBJECTS", "TYPE", "EXAMPLES")
	for _, p := range got.Predicates {
		count, kind := strconv.Itoa(p.Subjects), ""
		if p.Approximate {
			count += "+"
		}
		if d := p.Description; d != nil {
			kind = strings.TrimSpace(string(d.Type) + " " + d.Unit)
		}
		if assertion.ManyValued(p.Name, p.Description) {
			kind = strings.TrimSpace(kind + " (many)")
		}
		if p.Authority != "" {
			kind = strings.TrimSpace(kind + " (described " + v1.Attribution("", p.Authority) + ")")
		}
		var examples []string
		for _, e := range p.Examples {
			examples = append(examples, shorten(e.Subject, 40)+": "+shorten(e.Value.String(), 24))
		}
		row(w, p.Name, count, kind, strings.Join(examples, "; "))
	}
	if got.Truncated {
		row(w, "truncated: there may be more predicates")
	}
	didYouMean(w, got.DidYouMean)
	more(w, got.NextCursor)
}
