package write

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
)

const unchangedFlag = "unchanged-since"

// addUnchangedSince adds the flag with which a review rests on what its author has read. change says what stops it.
func addUnchangedSince(cmd *cobra.Command, change string) {
	cmd.Flags().Uint64(unchangedFlag, 0, "refuse if "+change+" since this log index, which a read with --json gives as index")
}

// ifUnchanged adds the condition of that flag to a context, if it was given.
func ifUnchanged(ctx context.Context, cmd *cobra.Command) context.Context {
	if !cmd.Flags().Changed(unchangedFlag) {
		return ctx
	}

	index, _ := cmd.Flags().GetUint64(unchangedFlag) // it was parsed as such
	return client.UnchangedSince(ctx, index)
}
