package read

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func SubjectsCommand(a *shell.App) *cobra.Command {
	var f shell.PageFlags
	var prefix string
	cmd := &cobra.Command{
		Use: "subjects", Short: "List the subjects and their predicates",
		Example: "  stemectl names list --prefix Sema",
		RunE: func(cmd *cobra.Command, _ []string) error {
			var names subjectNames
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.SubjectsResponse, error) {
				pages := shell.PagesOf(func(p *v1.SubjectsResponse) (*[]v1.Subject, *string) { return &p.Subjects, &p.NextCursor })
				got, err := pages.Read(ctx, a.WantsAll(cmd), f.Query(), func(ctx context.Context, page client.Query) (*v1.SubjectsResponse, error) {
					return c.Subjects(ctx, prefix, page)
				})
				if err == nil && len(got.Subjects) == 0 {
					q := f.Query()
					q.Subject = prefix
					err = explainEmpty(a, cmd, q)
				}
				if err == nil && a.ForPeople(cmd) {
					readForPeople(cmd, func(ctx context.Context) error { return names.merge(ctx, c, got, f.Query().Consistency) })
				}
				return got, err
			}, func(w io.Writer, got *v1.SubjectsResponse) {
				if shell.OnScreen(w) {
					names.print(w, got.Subjects)
				} else {
					printSubjects(w, got.Subjects)
				}
				sayIfEmpty(w, len(got.Subjects), "No subjects were found.")
				for _, s := range got.Subjects {
					if s.Truncated {
						shell.Row(w, fmt.Sprintf("%s has more predicates than the %d that are listed", s.Subject, len(s.Predicates)))
					}
				}
				shell.More(w, got.NextCursor)
				didYouMean(w, got.DidYouMean)
			})
		},
	}
	f.Add(cmd)
	cmd.Flags().StringVar(&prefix, "prefix", "", "only subjects with this prefix")
	return cmd
}

// printSubjects lists each name by itself, as programs expect.
func printSubjects(w io.Writer, subjects []v1.Subject) {
	shell.Headings(w, "SUBJECT", "PREDICATES")
	for _, s := range subjects {
		shell.Row(w, s.Subject, listCell(w, s.Predicates))
	}
}
