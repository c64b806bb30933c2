// Command stemectl is the command line client and administration tool of
// StemeDB.
//
// This package only lists the commands, in root.go, the other words for them, in guesses.go, and the right
// lines for guesses that fail, in corrections.go. They are declared in the packages read, write, imports, archive, agents and operate, and what they share is in
// shell. Each command is in the file that is named like it, with its flags and help: `stemectl answer skeptic` in
// read/skeptic.go, and `stemectl cluster log-level` in operate/log_level.go. internal/process/cli checks their arguments.
//
// The tests of this package run whole command lines. Those of single functions are beside them.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

// echoOfSignal is how long a signal counts as the same one. Wrappers such as timeout send it twice.
const echoOfSignal = time.Second

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, func() { time.AfterFunc(echoOfSignal, stop) }) // a further signal then ends the program at once
	root, a := newRoot()
	err := grammar.Run(ctx, root, os.Args[1:])
	stop()
	if stopping := a.Close(); stopping != nil { // which does not undo what the command has done
		fmt.Fprintln(os.Stderr, "stemectl:", stopping)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "stemectl:", shell.WithAdvice(err))
		os.Exit(shell.ExitCode(err))
	}
}
