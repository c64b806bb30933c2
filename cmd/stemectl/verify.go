package main

import (
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/export"
)

func verifyCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "verify FILE", Short: "Check the hashes and signatures of an export offline",
		Long: `Check a file written by "stemectl export" without contacting a node. FILE may be - for standard
input.

The command checks the hash and signatures of every claim, vote, epoch, supersession and
endorsement, as well as the order, number and overall hash of the lines. If it fails, it reports the
line of the first error and the number of errors.`,
		Example: "  stemectl verify all.ndjson",
		RunE: func(cmd *cobra.Command, args []string) error {
			in, err := openInput(cmd, args[0])
			if err != nil {
				return err
			}
			defer in.Close()
			counted := progressOf(cmd.ErrOrStderr(), "records")
			report, err := export.Read(in, export.Options{Each: func(_ []export.Record, through int) error {
				counted.show(through - 1)
				return cmd.Context().Err()
			}})
			counted.finish()
			if err == nil {
				err = report.Err()
			}
			if err != nil {
				return err
			}
			return a.showReport(cmd, cmd.OutOrStdout(), report)
		},
	}
}
