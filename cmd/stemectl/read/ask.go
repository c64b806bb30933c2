package read

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/prooffile"
)

func AskCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	var proofFile string
	cmd := &cobra.Command{
		Use: "ask SUBJECT PREDICATE", Short: "Answer one question, with a verdict and the sources", SuggestFor: []string{"answer"},
		Long: `Answer one question. The output has the answer, a verdict on how well it is supported, the reason
for it, and the sources for and against it.

The verdict is confirmed, single_source, leading, disputed or tied. After a decision it is settled or
challenged, and without any claim it is none.`,
		Example: `  stemectl ask Semaglutide nausea_rate
  stemectl ask Semaglutide nausea_rate --lens authority --as-of 2021-03-01
  stemectl ask Semaglutide nausea_rate --proof nausea.html`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := shell.Required(args[0] != "" && args[1] != "", "the subject and the predicate must not be empty"); err != nil {
				return err
			}
			q, err := f.Query()
			if err != nil {
				return err
			}
			q.Subject, q.Predicate = args[0], args[1]
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AnswerResponse, error) {
				q.Receipt = q.Receipt || proofFile != ""
				got, err := ask(ctx, c, q)
				if err == nil && proofFile != "" {
					err = saveProof(ctx, c, got, proofFile)
				}
				return got, err
			}, func(w io.Writer, got *v1.AnswerResponse) {
				PrintVerdict(w, &got.Answer)
				printSources(w, &got.Answer)
				printRelated(w, got)
				didYouMean(w, got.DidYouMean)
				if proofFile != "" {
					shell.Row(w, "proof", proofFile)
				}
			})
		},
	}
	f.AddExcept(cmd, "subject", "predicate", "limit", "explain")
	cmd.Flags().StringVar(&f.Lens, "lens", "", shell.LensUsage)
	cmd.Flags().StringVar(&proofFile, "proof", "", "also write a proof of the answer to this HTML file, for people to read and print (see verify-receipt)")
	return cmd
}

func saveProof(ctx context.Context, c *client.Client, answer *v1.AnswerResponse, path string) error {
	file, err := prooffile.Make(ctx, c, answer)
	if err != nil {
		return err
	}
	return os.WriteFile(path, file, 0o600)
}

// ask returns the answer to a question.
func ask(ctx context.Context, c *client.Client, q client.Query) (*v1.AnswerResponse, error) {
	got, err := c.Answer(ctx, q)
	if errors.Is(err, client.Code(v1.CodeRouteNotFound)) {
		err = fmt.Errorf("this node is older than version 0.3: name an upgraded one with --url, or use stemectl skeptic: %w", err)
	}
	return got, err
}

// answerBeside returns the answer that heads the table of another read of the same question. It is
// nil if the output is JSON, if that read has no verdict because the node is of version 0.2, or on an error.
func answerBeside(ctx context.Context, a *shell.App, c *client.Client, q client.Query, verdict string) (*v1.AnswerResponse, error) {
	if a.Output == "json" || verdict == "" {
		return nil, nil
	}
	q.Limit, q.Cursor, q.Explain, q.Receipt = 0, "", false, false
	return ask(ctx, c, q)
}
