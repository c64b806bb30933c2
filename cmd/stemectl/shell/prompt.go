package shell

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// OnTerminal reports whether a person can be asked.
func OnTerminal(cmd *cobra.Command) bool {
	in, ok := cmd.InOrStdin().(*os.File)
	return ok && term.IsTerminal(int(in.Fd()))
}

// Redirected reports whether the standard output goes to a file or a program.
func Redirected(cmd *cobra.Command) bool { return !IsTerminal(cmd.OutOrStdout()) }

// IsTerminal reports whether output goes to a terminal.
func IsTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// NeedReason asks for a missing reason on a terminal. If there still is none, it fails with a text that
// must name the flag.
func NeedReason(cmd *cobra.Command, reason *string, missing string) (err error) {
	if *reason == "" && OnTerminal(cmd) {
		if *reason, err = Prompt(cmd, "Give a reason, which is recorded with the change:"); err != nil {
			return err
		}
	}
	return Required(*reason != "", missing)
}

// Prompt asks on the terminal, which hands over one line at a time. The answer is empty if the input ends.
func Prompt(cmd *cobra.Command, question string) (string, error) {
	fmt.Fprint(cmd.ErrOrStderr(), question+" ")
	line, err := bufio.NewReader(Stdin(cmd)).ReadString('\n')
	if err != nil { // so no echo has ended the line
		fmt.Fprintln(cmd.ErrOrStderr())
	}
	return strings.TrimSpace(line), cmd.Context().Err()
}
