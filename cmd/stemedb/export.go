package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api"
	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/exitcode"
	"github.com/stemedb/stemedb/node/recovery"
)

func exportCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "export FILE",
		Short: "Export the claims of a stopped node, or of data that was set aside; of a running one, stemectl does",
		Long: `Write what a data directory that no server uses holds to a new file, which 'stemectl import' takes into any cluster. Takes the flags of
'stemedb serve', of which it needs data-dir: that of a stopped node, or a folder aside-* in it, with data that the node has set aside. The
file is as 'stemectl export' writes it. All entries in the node's log are in it, also those whose outcome no client has ever learnt.
What the disk has damaged is left out, and named.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			_, s, err := readSettings(cmd)
			if err != nil {
				return err
			}
			trailer, err := exportStopped(offline(cmd, s), args[0], func(left *export.Unsound) {
				_, _ = fmt.Fprintf(cmd.ErrOrStderr(), "left out, since it is damaged: %v\n", left)
			})
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "file            %s\nassertions      %d\ncontent digest  %s\n\ntake it into a cluster with `stemectl import %s`: what is there already stays as it is\n",
				args[0], trailer.Records["assertion"], trailer.Digest, args[0])
			return err
		},
	}
	settings.AddFlags(cmd.Flags())
	return cmd
}

// exportStopped writes the export to a new file, which is there only if it is whole.
func exportStopped(config recovery.Config, path string, unsound func(*export.Unsound)) (trailer *export.Trailer, err error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	err = recovery.Read(config, func(v *index.View) error {
		trailer, err = api.Export(v, file, config.Version, unsound)
		return err
	})
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return nil, errors.Join(err, os.Remove(path))
	}
	return trailer, nil
}
