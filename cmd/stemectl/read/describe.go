package read

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
)

func DescribeCommand(a *shell.App) *cobra.Command {
	var f shell.AnswerFlags
	cmd := &cobra.Command{
		Use: "describe [NAME]", Short: "Show everything known about a subject, or list the predicates",
		Example: "  stemectl answer describe\n  stemectl answer describe Semaglutide --lens authority",
		RunE: func(cmd *cobra.Command, args []string) error {
			q, err := f.Query()
			if err != nil {
				return err
			}
			if len(args) == 0 {
				return directoryPages.Call(a, cmd, (*client.Client).Directory, q, directoryTable)
			}
			if err := shell.Required(args[0] != "" && q.Subject == "", "give either a name, or a prefix with --subject"); err != nil {
				return err
			}
			return shell.Fetch(a, cmd, func(_ context.Context, c *client.Client) (*v1.DescribeResponse, error) {
				got, err := describe(a, cmd, c, args[0], q)
				if err == nil && got.Totals.Answers+got.Totals.Narrower == 0 {
					q.Subject = args[0]
					err = explainEmpty(a, cmd, q)
				}
				if err == nil {
					labelID(a, cmd, c, got.Canonical, &got.Label)
				}
				return got, err
			}, entityTable)
		},
	}
	f.Add(cmd)
	return cmd
}

var directoryPages = shell.Pages[v1.DirectoryResponse]{
	Next: func(page *v1.DirectoryResponse) *string { return &page.NextCursor },
	Append: func(all, page *v1.DirectoryResponse) {
		all.Predicates = append(all.Predicates, page.Predicates...)
		all.Truncated = all.Truncated || page.Truncated
	},
}

var entityPages = shell.Pages[v1.DescribeResponse]{
	Next: func(page *v1.DescribeResponse) *string { return &page.NextCursor },
	Append: func(all, page *v1.DescribeResponse) {
		all.Answers = append(all.Answers, page.Answers...)
		all.Narrower = append(all.Narrower, page.Narrower...)
		all.ReferredBy = append(all.ReferredBy, page.ReferredBy...)
		all.Expired = all.Expired || page.Expired
		all.Truncated = all.Truncated || page.Truncated
	},
}

// describe reads what is known about a subject.
func describe(a *shell.App, cmd *cobra.Command, c *client.Client, name string, q client.Query) (*v1.DescribeResponse, error) {
	return entityPages.Read(cmd.Context(), a.WantsAll(cmd), q, func(ctx context.Context, page client.Query) (*v1.DescribeResponse, error) {
		return c.Describe(ctx, name, page)
	})
}

func entityTable(w io.Writer, got *v1.DescribeResponse) {
	shell.Row(w, "subject", got.Subject)
	if got.Label != "" {
		shell.Row(w, "row", rowlabel.Text(got.Canonical, got.Label))
	}
	if len(got.Aliases) > 0 {
		shell.Paragraph(w, "aliases", strings.Join(got.Aliases, ", "))
	}
	for _, subject := range got.Narrower {
		shell.Row(w, "narrower", subject)
	}
	for _, r := range got.ReferredBy {
		status := r.Status
		if !r.Holds {
			status = strings.TrimPrefix(status+", not the answer", ", ")
		}
		shell.Row(w, "referred to by", strings.TrimSuffix(fmt.Sprintf("%s/%s (%s)", r.Subject, r.Predicate, status), " ()"))
	}
	if got.Totals.Answers == 0 {
		shell.Row(w, "answers", "none")
	}
	if len(got.Answers) > 0 {
		shell.Row(w)
		shell.Headings(w, withEnd(w, 2, endHeading, "PREDICATE", shell.Text("ANSWER"), "VERDICT", "VOICES", "NEWEST", shell.Text("AGAINST"))...)
	}
	for _, answer := range got.Answers {
		newest := "–" // a decision may answer a question that has no claims
		if answer.Newest > 0 {
			newest = shell.Day(answer.Newest)
		}
		shell.Row(w, withEnd(w, 2, endCell(answer.ValidUntil),
			answer.Predicate, answerText(&answer, shell.CellWidth), answer.Verdict, answer.Voices, newest, rivalsCell(&answer))...)
	}
	switch {
	case got.Expired:
		shell.Remark(w, "truncated: the lists may be incomplete", "The lists may be incomplete, because some history at that time has expired.")
	case got.Truncated:
		shell.Remark(w, "truncated: the lists may be incomplete", "The subject has too much to read at once, so the lists may be incomplete.")
	}
	didYouMean(w, got.DidYouMean)
	shell.More(w, got.NextCursor)
}

func directoryTable(w io.Writer, got *v1.DirectoryResponse) {
	shell.Headings(w, "PREDICATE", "SUBJECTS", "TYPE", shell.Text("EXAMPLES"))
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
			examples = append(examples, shell.Shorten(e.Subject, 40)+": "+shell.Shorten(shell.WholeValue(w, e.Value), 24))
		}
		shell.Row(w, p.Name, count, kind, strings.Join(examples, "; "))
	}
	sayIfEmpty(w, len(got.Predicates), "No predicates were found.")
	if got.Truncated {
		shell.Remark(w, "truncated: there may be more predicates", "Not all subjects were read, so there may be more predicates.")
	}
	didYouMean(w, got.DidYouMean)
	shell.More(w, got.NextCursor)
}
