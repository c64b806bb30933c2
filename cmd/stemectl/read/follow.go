package read

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func FollowCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	var q client.FollowQuery
	cmd := &cobra.Command{
		Use: "follow SUBJECT PREDICATE...", Short: "Follow a path of predicates from a subject",
		Long: `Follow a path of predicates from a subject. A predicate with a leading ^ goes backwards, to the
subjects that have this one as their value.

Each chain has the verdict of its weakest hop. Where an answer is disputed, a further chain shows
where its rival leads.`,
		Example: `  stemectl answer follow Semaglutide manufacturer country
  stemectl answer follow GLP1ReceptorAgonist ^drug_class nausea_rate`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if q.Query, err = f.Query(); err != nil {
				return err
			}
			q.Subject, q.Path = args[0], args[1:]
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.FollowResponse, error) {
				return chainPages.Read(ctx, a.WantsAll(cmd), q.Query, func(ctx context.Context, page client.Query) (*v1.FollowResponse, error) {
					q.Query = page
					return c.Follow(ctx, q)
				})
			}, printChains)
		},
	}
	f.AddExcept(cmd, "subject", "predicate", "explain")
	shell.AddStrictFlag(cmd)
	cmd.Flags().Lookup("limit").Usage = "maximum number of chains (1 to 1000)"
	cmd.Flags().StringVar(&f.Lens, "lens", "", shell.LensUsage)
	shell.AddCursor(cmd, &f.Cursor)
	cmd.Flags().StringVar(&q.Scope, "scope", "", "visit only subjects with this prefix, such as alice/, and put it before names that lack it")
	return cmd
}

var chainPages = shell.Pages[v1.FollowResponse]{
	Next: func(page *v1.FollowResponse) *string { return &page.NextCursor },
	Append: func(all, page *v1.FollowResponse) {
		all.Chains = append(all.Chains, page.Chains...)
		all.Truncated = all.Truncated || page.Truncated
	},
}

func printChains(w io.Writer, got *v1.FollowResponse) {
	shell.Row(w, fmt.Sprintf("%s (%s)", cmp.Or(got.Text, "nothing"), got.Verdict))
	separate(w, len(got.Chains))
	shell.Headings(w, "CHAIN", shell.Text("FROM"), "PREDICATE", shell.Text("TO"), shell.Text("ANSWER"))
	for _, chain := range got.Chains {
		label := chain.Verdict
		if chain.Rival {
			label += ", rival"
		}
		for _, hop := range chain.Hops {
			predicate, answer := hop.Predicate, "nothing is claimed"
			if hop.Backwards {
				predicate = "^" + predicate
			}
			if hop.Answer != nil {
				answer = answerCell(hop.Answer)
			}
			shell.Row(w, label, shell.Shorten(hop.From, shell.CellWidth), predicate, cmp.Or(shell.Shorten(hop.Text, shell.CellWidth), shell.Value(nil)), answer)
			label = ""
		}
	}
	if got.Truncated {
		shell.Remark(w, "truncated: there may be other chains", "Not every chain was followed, so there may be others.")
	}
	for _, note := range got.Notes {
		shell.Row(w, "note: "+note)
	}
	didYouMean(w, got.DidYouMean)
	shell.More(w, got.NextCursor)
}
