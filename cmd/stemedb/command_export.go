package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/exporter"
)

func exportCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "export FILE", Short: "Export the claims to a file that any cluster can import",
		Long: `Export the contents of a data directory that no server is using to a new file, which "stemectl
import" loads into any cluster. To export from a running cluster, use "stemectl backup export",
which writes the same format.

It takes the flags of "stemedb serve" and needs --data-dir: the directory of a stopped node, or a
folder aside-* in it with data that the node has set aside.

The export includes every entry in the node's log, even those whose outcome no client has learnt.
Damaged records are left out and reported.`,
		Example: "  stemedb export all.ndjson --data-dir /var/lib/stemedb",
		RunE: withSettings(func(cmd *cobra.Command, args []string, s *settings.Server) error {
			trailer, completeFrom, err := exportStopped(cmd.Context(), offline(cmd, s), args[0], func(left *export.Unsound) {
				_, _ = fmt.Fprintf(cmd.ErrOrStderr(), "left out, since it is damaged: %v\n", left)
			})
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}

			if completeFrom != "" {
				cmd.PrintErrln(exporter.ExpiredNote(completeFrom))
			}

			out := cmd.OutOrStdout()
			if atomicfile.IsStream(args[0]) { // which may be the standard output
				out = cmd.ErrOrStderr()
			}
			_, err = fmt.Fprintf(out, "file            %s\nassertions      %d\ncontent digest  %s\n\nload it into a cluster with `stemectl import %s`, which changes nothing that the cluster already has\n",
				args[0], trailer.Records["assertion"], trailer.Digest, args[0])
			return err
		}),
	}
	settings.AddFlags(cmd.Flags())
	return cmd
}

// exportStopped writes the export to a new file, which is kept only if it is complete, or into a pipe or device.
func exportStopped(ctx context.Context, config recovery.Config, path string, unsound func(*export.Unsound)) (trailer *export.Trailer, completeFrom string, err error) {
	err = atomicfile.WriteOutput(ctx, path, atomicfile.WriteNew, func(w io.Writer) error {
		return recovery.Export(config, func(v *index.View) (err error) {
			completeFrom = query.CompleteFrom(v)
			trailer, err = exporter.Write(v, w, exporter.Request{Version: config.Version, Unsound: unsound})
			return err
		})
	})
	return trailer, completeFrom, err
}
