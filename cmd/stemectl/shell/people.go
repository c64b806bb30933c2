package shell

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"
)

// ForPeople reports whether a person reads the result: the standard output is a terminal, and neither --json nor
// --output asks for something else. What goes to a pipe or a file is read by programs, and keeps its format.
// A command that writes the file of --output itself still reports on the standard output.
func (a *App) ForPeople(cmd *cobra.Command) bool {
	return a.Output == "table" && a.format == "" && !Redirected(cmd)
}

// Brief reports whether a person reads the result, and has not asked for the details with --verbose.
func (a *App) Brief(cmd *cobra.Command) bool { return a.ForPeople(cmd) && !a.Verbose }

// Tell is Show for a result that a person gets as a summary. With --verbose, the details follow it.
// Programs get the details alone, or the answer as JSON.
func (a *App) Tell(cmd *cobra.Command, answer any, summary, details func(w io.Writer)) error {
	if !a.ForPeople(cmd) {
		return a.Show(cmd, answer, details)
	}
	screen := a.Screen(cmd)
	summary(screen)
	if a.Verbose {
		Row(screen)
		details(screen)
	}
	return screen.Flush()
}

// Say prints a sentence on a line of its own. Control characters in users' text are escaped.
func Say(w io.Writer, format string, args ...any) { Row(w, fmt.Sprintf(format, args...)) }
