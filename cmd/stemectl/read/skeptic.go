package read

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
)

func SkepticCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	cmd := &cobra.Command{
		Use: "skeptic", Short: "Show all values claimed for one question, and how contested it is",
		Example: "  stemectl answer skeptic --subject Semaglutide --predicate nausea_rate",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.Question()
			if err != nil {
				return err
			}
			if a.WantsAll(cmd) {
				q.Limit = v1.MaxLimit // this list has no further pages
			}
			var head *v1.AnswerResponse
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.SkepticResponse, error) {
				answer, err := c.Skeptic(ctx, q)
				if err == nil {
					head, err = answerBeside(ctx, a, c, q)
				}
				return answer, err
			}, func(w io.Writer, answer *v1.SkepticResponse) {
				if head != nil {
					PrintVerdict(w, &head.Answer)
				} else {
					printDecision(w, answer.Settled)
				}
				if answer.Aged {
					shell.Row(w, "aged", "only old evidence keeps this contested")
				}
				if shell.Detailed(w) {
					shell.Row(w, "status", answer.Status)
					shell.Row(w, "conflict score", fmt.Sprintf("%.4f", answer.ConflictScore))
					shell.Row(w, "disagreement", fmt.Sprintf("%.4f", answer.Disagreement))
				}
				shell.Row(w, "voices", fmt.Sprintf("%d for %s", answer.Voices, table.Count(answer.Values, "value")))
				separate(w, len(answer.Claims))
				shell.Headings(w, shell.Text("VALUE"), "SHARE", "SUPPORT", "VOICES", shell.Detail("KEYS"), "CLASSES")
				for i := range answer.Claims {
					v := &answer.Claims[i]
					shell.Row(w, shell.Shorten(shell.WholeValue(w, v.Object), 60), shell.Percent(v.Share), fmt.Sprintf("%.4f", v.Support), v.Voices, v.Keys, classes(v.Tiers))
				}
				if unlisted := answer.Values - len(answer.Claims); unlisted > 0 {
					shell.Row(w, fmt.Sprintf("and %s; --limit lists up to %d", table.Count(unlisted, "more value"), v1.MaxLimit))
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

func classes(tiers []v1.TierSupport) string {
	var parts []string
	for _, t := range tiers {
		parts = append(parts, fmt.Sprintf("%s×%d", t.SourceClass, t.Voices))
	}
	return strings.Join(parts, " ")
}
