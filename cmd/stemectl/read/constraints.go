package read

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func ConstraintsCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	cmd := &cobra.Command{
		Use: "constraints", Short: "Show what a subject must use, must not use and requires",
		Example: "  stemectl answer constraints --subject payment-service",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.Query()
			if err != nil {
				return err
			}
			return shell.Call(a, cmd, (*client.Client).Constraints, q, func(w io.Writer, got *v1.ConstraintsResponse) {
				shell.Headings(w, "VERDICT", "THING", shell.Detail("CONFLICT"), "BECAUSE")
				for _, c := range got.Constraints {
					for i, reason := range c.Reasons {
						if i == 0 {
							shell.Row(w, c.Verdict, c.Object, fmt.Sprintf("%.4f", c.ConflictScore), reason)
							continue
						}
						shell.Row(w, "", "", "", reason)
					}
				}
				sayIfEmpty(w, len(got.Constraints), "No constraints are known for this subject.")
				didYouMean(w, got.DidYouMean)
			})
		},
	}
	f.ReadFlags.Add(cmd)
	f.Past(cmd)
	cmd.Flags().StringVar(&f.Subject, "subject", "", "subject")
	return cmd
}
