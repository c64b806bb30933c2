package shell

import (
	"context"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
)

// FetchAndTell asks the cluster, and gives a person the summary of the answer. If that is nil, everybody gets the details.
func FetchAndTell[T any](a *App, cmd *cobra.Command, ask func(context.Context, *client.Client) (*T, error), summary, details func(io.Writer, *T)) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	answer, err := ask(cmd.Context(), c)
	if err != nil {
		return err
	}
	printDetails := func(w io.Writer) { details(w, answer) }
	if summary == nil {
		return a.Show(cmd, answer, printDetails)
	}
	return a.Tell(cmd, answer, func(w io.Writer) { summary(w, answer) }, printDetails)
}

// CallAndTell is FetchAndTell for a method of the client that takes one argument.
func CallAndTell[Q, T any](a *App, cmd *cobra.Command, method func(*client.Client, context.Context, Q) (*T, error), q Q, summary, details func(io.Writer, *T)) error {
	return FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*T, error) { return method(c, ctx, q) }, summary, details)
}

// AsSentence gives a message a capital letter and a full stop. The message must not begin with a name.
func AsSentence(message string) string {
	first, size := utf8.DecodeRuneInString(message)
	if size == 0 {
		return ""
	}
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(message[size:], ".") + "."
}
