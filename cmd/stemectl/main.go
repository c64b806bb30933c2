// Command stemectl is the command line client and administration tool of
// StemeDB.
//
// Each command is in the file that is named like it, with its flags and help:
// `stemectl skeptic` in skeptic.go, all of `stemectl backup` in backup.go,
// `stemectl log-level` in log_level.go. rootCommand lists them. What several
// share is in these files:
//
//   - flags.go and claim_flags.go: groups of flags, such as those that select
//     claims.
//   - arguments.go: reading hashes, times and files that the command line names.
//   - ask.go: asking the cluster, or each node, and showing the answer.
//   - print.go and progress.go: tables, JSON, and the progress of long commands.
//   - exit.go: exit codes.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := rootCommand().ExecuteContext(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "stemectl:", err)
		os.Exit(exitCode(err))
	}
}
