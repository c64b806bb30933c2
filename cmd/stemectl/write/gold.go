package write

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func GoldCommand(a *shell.App) *cobra.Command {
	var subject, predicate, object string
	var remove bool
	cmd := &cobra.Command{
		Use: "gold", Short: "List or set gold labels: known answers that calibrate trust",
		Example: `  stemectl gold
  stemectl gold --subject Semaglutide --predicate nausea_rate --object '{"Number":44.2}'`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if subject == "" && predicate == "" && object == "" {
				return gold(a, cmd)
			}
			if err := shell.Required(subject != "" && predicate != "" && object != "", "a gold label needs --subject, --predicate and --object"); err != nil {
				return err
			}
			l := &assertion.Label{Subject: subject, Predicate: predicate, Removed: remove}
			if err := l.Object.UnmarshalJSON([]byte(object)); err != nil {
				return shell.Usage(fmt.Errorf("--object: %w", err))
			}
			return shell.Call(a, cmd, (*client.Client).SetGold, l, shell.PrintStored)
		},
	}
	cmd.Flags().StringVar(&subject, "subject", "", "subject")
	cmd.Flags().StringVar(&predicate, "predicate", "", "predicate")
	cmd.Flags().StringVar(&object, "object", "", `the right value, as in '{"Number":44.2}'`)
	cmd.Flags().BoolVar(&remove, "remove", false, "remove the label")
	return cmd
}

func gold(a *shell.App, cmd *cobra.Command) error {
	return shell.Call(a, cmd, (*client.Client).Gold, client.Query{}, func(w io.Writer, answer *v1.GoldResponse) {
		shell.Row(w, "SUBJECT", "PREDICATE", "RIGHT", "INDEX")
		for _, l := range answer.Labels {
			shell.Row(w, l.Subject, l.Predicate, l.Object, l.LogIndex)
		}
		shell.Row(w, fmt.Sprintf("trust computed from log index %d", answer.ComputedIndex))
	})
}
