package write

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func TrustCommand(a *shell.App) *cobra.Command {
	var predicate string
	cmd := &cobra.Command{
		Use: "trust AGENT", Short: "Show how far an agent is trusted, and why",
		Example:     "  stemectl keys trust 7d3a91c04be2",
		Annotations: shell.HashArgument(v1.HashOfAgent),
		RunE: func(cmd *cobra.Command, args []string) error {
			agent := shell.Agent(args[0])
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*v1.TrustResponse, error) {
				return c.Trust(ctx, agent, client.Query{Predicate: predicate})
			}, func(w io.Writer, got *v1.TrustResponse) {
				sayTrust(w, got, agent.Short()+a.AgentNames(cmd, agent).After(agent))
			}, func(w io.Writer, got *v1.TrustResponse) {
				shell.Row(w, "agent", agent.Short()+a.AgentNames(cmd, agent).After(agent))
				if got.Key != nil {
					keyRows(w, *got.Key)
				}
				shell.Row(w, "trust", fmt.Sprintf("%.4f (%s)", got.Trust, got.Basis))
				shell.Row(w, "TrustRank", fmt.Sprintf("%.4f", got.TrustRank))
				shell.Row(w, "gold labels", fmt.Sprintf("%d right, %d wrong", got.Right, got.Wrong))
				for _, p := range got.Predicates {
					shell.Row(w, p.Predicate, fmt.Sprintf("%.4f (%d right, %d wrong)", p.Trust, p.Right, p.Wrong))
				}
			})
		},
	}
	cmd.Flags().StringVar(&predicate, "predicate", "", "show the trust for this predicate")
	return cmd
}
