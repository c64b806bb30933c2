package write

import (
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func PrepareCommand(a *shell.App) *cobra.Command {
	var f claimFlags
	cmd := &cobra.Command{
		Use: "prepare", Short: "Print the canonical bytes and hash of a claim without storing it",
		Example: `  stemectl claim prepare Semaglutide nausea_rate 15.8 --source "Ozempic label"`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			claim, err := f.claim(cmd)
			if err != nil {
				return err
			}
			return shell.Call(a, cmd, (*client.Client).Prepare, claim, func(w io.Writer, answer *v1.PrepareResponse) {
				shell.Row(w, "hash", answer.Hash)
				shell.Row(w, "content", answer.Content)
				shell.Row(w, "sign", answer.Sign)
			})
		},
	}
	f.add(cmd)
	return cmd
}
