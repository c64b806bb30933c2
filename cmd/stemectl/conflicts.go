package main

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func conflictsCommand(a *app) *cobra.Command {
	var f selectFlags
	var cursor, sort string
	var open bool
	cmd := &cobra.Command{
		Use: "conflicts", Short: "List the questions on which sources disagree", SuggestFor: []string{"disputes"},
		Example: "  stemectl conflicts --limit 10\n  stemectl conflicts --predicate nausea_rate --open",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.query()
			if err != nil {
				return err
			}
			q.Cursor, q.Sort, q.OmitSettled = cursor, sort, open
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ConflictsResponse, error) {
				got, err := c.Conflicts(ctx, q)
				if errors.Is(err, client.Code(v1.CodeUnknownParameter)) && !cmd.Flags().Changed("sort") {
					q.Sort = "" // version 0.2 has only one order
					return c.Conflicts(ctx, q)
				}
				return got, err
			}, conflictTable)
		},
	}
	f.readFlags.add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.subject, "subject", "", "only this subject; a trailing * makes it a prefix")
	flags.StringVar(&f.predicate, "predicate", "", "only this predicate")
	flags.StringVar(&f.sourceText, "source", "", "only questions with a claim from this source, given by name or URL")
	flags.StringVar(&f.source, "source-hash", "", "only questions with a claim from the source with this hash")
	flags.BoolVar(&open, "open", false, "leave out settled questions, unless they are challenged")
	flags.StringVar(&sort, "sort", v1.SortByDissent, "what to order by, highest first: dissent or conflict_score")
	flags.IntVar(&f.limit, "limit", 0, "maximum number of entries (1 to 1000)")
	flags.StringVar(&cursor, "cursor", "", "continue from the cursor that the previous page printed")
	cmd.MarkFlagsMutuallyExclusive("source", "source-hash")
	hashFlag(cmd, v1.HashOfSource, "source-hash")
	sourceFlag(cmd)
	return cmd
}

func conflictTable(w io.Writer, got *v1.ConflictsResponse) {
	if len(got.Questions) > 0 {
		row(w, "SUBJECT", "PREDICATE", "ANSWER", "VERDICT", "DISSENT", "VOICES", "AGAINST")
	}
	for _, q := range got.Questions {
		a := orReleased(q.Answer, &q.Leading, q.Status)
		dissent := "–"
		if q.Answer != nil {
			dissent = percent(a.Dissent)
		}
		row(w, q.Subject, q.Predicate, answerText(a, cellWidth), a.Verdict, dissent, q.Voices, rivalsCell(a))
	}
	if got.Total >= len(got.Questions) { // version 0.2 gives no total
		row(w, fmt.Sprintf("%d found", got.Total))
	}
	more(w, got.NextCursor)
}
