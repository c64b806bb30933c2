package shell

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
)

// Confirm asks a question before something that cannot be undone, and reports whether the answer is yes.
func Confirm(cmd *cobra.Command, question string) (bool, error) {
	fmt.Fprint(cmd.ErrOrStderr(), question+" Type yes: ")
	answer, err := bufio.NewReader(Stdin(cmd)).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return false, err
	}

	if err != nil || !OnTerminal(cmd) { // no echo has ended the line
		fmt.Fprintln(cmd.ErrOrStderr())
	}
	return strings.TrimSpace(answer) == "yes", nil
}
