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

func LayeredCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	cmd := &cobra.Command{
		Use: "layered", Short: "Show each source class's answer to one question",
		Example: "  stemectl answer layered --subject Semaglutide --predicate nausea_rate",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.Question()
			if err != nil {
				return err
			}
			var head *v1.AnswerResponse
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.LayeredResponse, error) {
				answer, err := c.Layered(ctx, q)
				if err == nil {
					q.Lens = "layered"
					head, err = answerBeside(ctx, a, c, q)
				}
				return answer, err
			}, func(w io.Writer, answer *v1.LayeredResponse) {
				if head != nil {
					PrintVerdict(w, &head.Answer)
				} else {
					printDecision(w, answer.Settled)
				}
				shell.Row(w, "cross-tier conflict", fmt.Sprintf("%.4f", answer.CrossTierConflict))
				separate(w, len(answer.Tiers))
				shell.Headings(w, "TIER", "CLASS", shell.Text("ANSWER"), "SHARE", "CONFLICT", "VALUES", "VOICES")
				for _, t := range answer.Tiers {
					shell.Row(w, t.Tier, t.SourceClass, shell.Shorten(shell.WholeValue(w, t.Winner.Object), 60), shell.Percent(t.Winner.Share), fmt.Sprintf("%.4f", t.ConflictScore), t.Values, t.Voices)
				}
				if head != nil {
					printRelated(w, head)
				}
				didYouMean(w, answer.DidYouMean)
			})
		},
	}
	f.Add(cmd)
	return cmd
}
