package read

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func TraceCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	var depth int
	cmd := &cobra.Command{
		Use: "trace HASH", Short: "Show where a claim comes from and what became of it", SuggestFor: []string{"history"},
		Example:     "  stemectl claim trace 40b0e8ce4901",
		Annotations: shell.HashArgument(v1.HashOfClaim),
		RunE: func(cmd *cobra.Command, args []string) error {
			h := shell.Hash(args[0])
			q, err := f.Query()
			if err != nil {
				return err
			}
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.TraceResponse, error) {
				return c.Trace(ctx, h, depth, q)
			}, printTrace)
		},
	}
	f.ReadFlags.Add(cmd)
	f.Past(cmd)
	cmd.Flags().IntVar(&depth, "depth", 8, "how far to follow the chain")
	return cmd
}

func printTrace(w io.Writer, got *v1.TraceResponse) {
	relations := map[assertion.Hash]string{}
	for _, e := range got.Edges {
		if _, known := relations[e.To]; !known {
			relations[e.To] = fmt.Sprintf("%s of %s", e.Relation, e.From.Short())
		}
	}
	shell.Headings(w, "DEPTH", "HASH", shell.Text("CLAIM"), "RELATION", "STAGE", "VOTES", shell.Text("SOURCE"))
	for _, n := range got.Nodes {
		text, stage, source := "not kept here", "", ""
		if c := n.Assertion; c != nil {
			text = shell.Shorten(fmt.Sprintf("%s %s %s", c.Subject, c.Predicate, shell.WholeValue(w, c.Object)), 60)
			stage = c.Lifecycle.String()
			if c.Superseded {
				stage += ", superseded"
			}
			source = c.SourceHash.Short()
			if n.Source != nil {
				source = fmt.Sprintf("%s (%s)", shell.Shorten(n.Source.Title, 30), n.Source.Status)
			}
		}
		shell.Row(w, n.Depth, n.Hash.Short(), text, relations[n.Hash], stage, len(n.Votes), source)
	}
	if got.Truncated && shell.OnScreen(w) {
		shell.Say(w, "The chain goes on beyond these claims. Raise --depth, or trace one of them.")
	}
	PrintConclusions(w, got.Conclusions, got.ConclusionsTruncated)
}

// PrintConclusions lists the claims that were derived from a claim or a source.
func PrintConclusions(w io.Writer, conclusions []v1.Conclusion, truncated bool) {
	if len(conclusions) > 0 {
		shell.Row(w)
		shell.Headings(w, "DEPTH", "CONCLUSION", "SUBJECT", "PREDICATE", shell.Text("VALUE"))
	}
	for i := range conclusions {
		c := &conclusions[i].Assertion
		shell.Row(w, conclusions[i].Depth, c.Hash.Short(), c.Subject, c.Predicate, shell.ValueFor(w, &c.Object))
	}
	if truncated {
		shell.Row(w, "truncated: there may be more conclusions; trace single claims to see theirs")
	}
}
