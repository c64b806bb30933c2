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
	var f valueFlags
	var subject, predicate string
	var remove bool
	cmd := &cobra.Command{
		Use: "gold", Short: "List or set gold labels: known answers that calibrate trust",
		Example: `  stemectl answer gold
  stemectl answer gold Everest height 8849`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			value, err := f.one()
			if err != nil {
				return err
			}
			if subject == "" && predicate == "" && value == nil {
				return gold(a, cmd)
			}
			if subject == "" || predicate == "" || value == nil {
				return shell.Usage(fmt.Errorf("a part of the label is missing: %s SUBJECT PREDICATE VALUE", cmd.CommandPath()))
			}
			l := &assertion.Label{Subject: subject, Predicate: predicate, Object: *value, Removed: remove}
			return storeEntry(a, cmd, (*client.Client).SetGold, l, labelSummary(l))
		},
	}
	cmd.Flags().StringVar(&subject, "subject", "", "subject of the question")
	cmd.Flags().StringVar(&predicate, "predicate", "", "predicate of the question")
	f.add(cmd, "the right value")
	cmd.Flags().BoolVar(&remove, "remove", false, "remove the label")
	return cmd
}

func gold(a *shell.App, cmd *cobra.Command) error {
	return shell.Call(a, cmd, (*client.Client).Gold, client.Query{}, func(w io.Writer, answer *v1.GoldResponse) {
		if a.Brief(cmd) {
			goldSummary(w, answer)
			return
		}
		shell.Row(w, "SUBJECT", "PREDICATE", "RIGHT", "INDEX")
		for _, l := range answer.Labels {
			shell.Row(w, l.Subject, l.Predicate, l.Object, l.LogIndex)
		}
		shell.Row(w, fmt.Sprintf("trust computed from log index %d", answer.ComputedIndex))
	})
}
