// Command stemectl is the command line client and administration tool of
// StemeDB.
//
// Each command is in the file that is named like it, with its flags and help:
// `stemectl skeptic` in skeptic.go, all of `stemectl backup` in backup.go,
// `stemectl log-level` in log_level.go. root.go puts them into groups, and
// internal/cli checks their arguments. Shared code is in these files:
//
//   - flags.go and claim_flags.go: groups of flags, such as those that select
//     claims.
//   - arguments.go, short_hashes.go and past_times.go: reading the hashes, times and files
//     that the command line names.
//   - request.go: sending a request to the cluster, or to each node, and showing the response.
//   - print.go, print_answers.go and progress.go: tables, JSON, and the progress of long commands.
//   - exit.go: exit codes.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/stemedb/stemedb/internal/cli"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := cli.Execute(ctx, rootCommand())
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "stemectl:", withAdvice(err))
		os.Exit(exitCode(err))
	}
}
