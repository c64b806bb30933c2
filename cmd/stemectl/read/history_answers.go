package read

import (
	"context"
	"errors"
	"io"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation/eventtext"
)

// isOneAnswer reports whether a history is that of one question, with the claims of all sources.
func isOneAnswer(q client.Query) bool {
	return q.Subject != "" && !strings.HasSuffix(q.Subject, "*") && q.Predicate != "" && q.Source == nil
}

func (h *history) addAnswers(ctx context.Context, c *client.Client, q client.Query) error {
	if !isOneAnswer(q) || q.Cursor != "" {
		return nil
	}

	page, err := c.Timeline(ctx, q)
	if errors.Is(err, client.Code(v1.CodeUnknownParameter)) { // during a rolling upgrade
		return nil
	}
	if err != nil {
		return err
	}

	h.Answers, h.MoreAnswers = page.Steps, page.NextCursor != ""
	return nil
}

func showTimeline(a *shell.App, cmd *cobra.Command, q client.Query) error {
	if err := shell.Required(isOneAnswer(q), "--answers needs one subject and one predicate, and no source"); err != nil {
		return err
	}

	pages := shell.PagesOf(func(p *v1.DiffResponse) (*[]v1.AnswerStep, *string) { return &p.Steps, &p.NextCursor })
	return pages.Call(a, cmd, (*client.Client).Timeline, q, func(w io.Writer, got *v1.DiffResponse) {
		if len(got.Steps) == 0 && got.NextCursor == "" && shell.OnScreen(w) {
			shell.Row(w, "This question has never had an answer.")
		} else {
			printSteps(w, got.Steps)
		}
		didYouMean(w, got.DidYouMean)
		shell.More(w, got.NextCursor)
	})
}

func printSteps(w io.Writer, steps []v1.AnswerStep) {
	shell.Headings(w, withEnd(w, 3, endHeading, "FROM", shell.Detail("UNTIL"), shell.Text("ANSWER"), "VERDICT", shell.Text("CHANGED BY"))...)
	for i := range steps {
		step, until := &steps[i], ""
		if step.Until != 0 {
			until = shell.Moment(step.Until)
		}
		shell.Row(w, withEnd(w, 3, endCell(step.Answer.ValidUntil), shell.Moment(step.At), until, step.Answer.Text, step.Answer.Verdict, eventtext.Cause(step))...)
	}
}
