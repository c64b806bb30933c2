package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/process/exitcode"
)

// The exit codes, documented in docs/reference/settings.md. Those after which a restart is of
// no use are none that Go's runtime ends a process with, as 2 after a panic: 78 is
// EX_CONFIG of sysexits.h.
const (
	exitError  = 1  // start or stop failed
	exitUsage  = 78 // the command line or the settings are wrong
	exitFailed = 79 // the node failed while it ran; its data needs attention
)

// exitCode is what the process ends with after err. What carries no code of
// its own comes from parsing the command line or the settings.
func exitCode(err error) int {
	if err == nil {
		return 0
	}
	return exitcode.Of(err, exitUsage)
}

func main() {
	err := cli.Execute(context.Background(), rootCommand())
	if err != nil && !errors.As(err, new(loggedError)) {
		printError(os.Stderr, err)
	}
	os.Exit(exitCode(err))
}

func printError(w io.Writer, err error) { fmt.Fprintln(w, "stemedb:", err) }

func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:     "stemedb",
		Short:   "Run a node of StemeDB, a replicated database of signed claims that may contradict each other",
		Example: "  stemedb dev\n  stemedb serve --data-dir data",
		Version: cli.Version("stemedb", fmt.Sprintf("command format %d", fsm.FormatVersion)),
	}
	cli.AddGroup(root, "Run nodes", serveCommand(), devCommand(), localCommand())
	cli.AddGroup(root, "Set up a node", prepareCommand(), setupCommand(), configCommand(), certsCommand())
	cli.AddGroup(root, "Work on the data of a stopped node",
		backupCommand(), restoreCommand(), setAsideCommand(), exportCommand(), recoverCommand(), compactCommand(), convertLogCommand(), purgeCommand())
	cli.AddGroup(root, "Other commands", cli.VersionCommand("stemedb"))
	return root
}
