package archive

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func listBlocks(a *shell.App, cmd *cobra.Command) error {
	return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.BlocksResponse, error) {
		return c.Blocks(ctx)
	}, func(w io.Writer, got *v1.BlocksResponse) {
		if len(got.Blocks) == 0 && a.ForPeople(cmd) {
			shell.Say(w, "No erasure or rejection keeps anything out of editions.")
			return
		}
		shell.Row(w, "FROM", "ID", "COMMITTED", "BY", "SUBJECTS", "PREFIXES", "VALUES", "REASON")
		for _, b := range got.Blocks {
			from, id := "erasure", b.Erasure
			if b.Rejected != nil {
				from, id = "rejection", b.Rejected.Short()
			}
			shell.Row(w, from, id, shell.Day(b.CommittedAt), b.By, b.Subjects, b.Prefixes, b.Values, b.Reason)
		}
	})
}

func liftBlocks(a *shell.App, cmd *cobra.Command, request v1.LiftRequest) error {
	const missing = "--lift needs the id of an erasure or --subject, and a --reason"
	if err := shell.Required(len(request.Erasures)+len(request.Subjects) > 0, missing); err != nil {
		return err
	}
	if err := shell.NeedReason(cmd, &request.Reason, missing); err != nil {
		return err
	}
	return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*v1.LiftResponse, error) {
		return c.LiftBlocks(ctx, request)
	}, func(w io.Writer, got *v1.LiftResponse) { sayLifted(w, got, a.Where()) }, func(w io.Writer, got *v1.LiftResponse) {
		if got.Subjects+got.Prefixes+got.Values == 0 {
			shell.Row(w, "No block matches. stemectl claim erase --blocks lists them, and stemectl claim quarantine approve lifts that of a rejection.")
			return
		}
		shell.Row(w, "lifted subjects", got.Subjects)
		shell.Row(w, "lifted prefixes", got.Prefixes)
		shell.Row(w, "lifted values", got.Values)
	})
}
