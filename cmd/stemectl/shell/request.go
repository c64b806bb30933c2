package shell

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// Fetch asks the cluster and shows the answer.
func Fetch[T any](a *App, cmd *cobra.Command, ask func(context.Context, *client.Client) (*T, error), table func(io.Writer, *T)) error {
	return FetchAndTell(a, cmd, ask, nil, table)
}

// Call is Fetch for a method of the client that takes one argument.
func Call[Q, T any](a *App, cmd *cobra.Command, method func(*client.Client, context.Context, Q) (*T, error), q Q, table func(io.Writer, *T)) error {
	return Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*T, error) { return method(c, ctx, q) }, table)
}

// PrintRecord shows the status, the hash and the log index of a write.
func PrintRecord(w io.Writer, answer *v1.AssertResponse) {
	Row(w, "status", answer.Status)
	Row(w, "hash", answer.Hash)
	Row(w, "index", answer.Index)
}

// PrintStored shows a program what became of a write.
func PrintStored(w io.Writer, answer *v1.AssertResponse) {
	PrintRecord(w, answer)
	if answer.Hint != "" {
		Row(w, "hint", answer.Hint)
	}
	PrintWhyNot(w, Unexplained(answer))
	for _, old := range answer.Replaced {
		Row(w, "replaces", fmt.Sprintf("%s (%s), which you gave for the same source", ValueFor(w, &old.Object), Day(old.Timestamp)))
	}
	for _, own := range answer.OwnClaims {
		Row(w, "you also say", fmt.Sprintf("%s (%s); to replace it, add --corrects %s", ValueFor(w, &own.Object), Day(own.Timestamp), own.Hash.Short()))
	}
	if max(len(answer.Replaced), len(answer.OwnClaims)) == v1.MaxOwnClaims {
		Row(w, "", "there may be more such claims; stemectl claim list lists them all")
	}
	for _, warning := range answer.Warnings {
		Row(w, "warning", warning.Message)
	}
	if len(answer.Findings) > 0 {
		Row(w, "findings", FindingList(answer.Findings))
	}
}

// Cluster is the cluster as the first node that answers sees it. A note names the nodes before that one.
func (a *App) Cluster(cmd *cobra.Command) (answer *v1.Cluster, err error) {
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	var failures []error
	for i := range c.Endpoints() {
		if answer, err = c.Cluster(cmd.Context(), i); err != nil {
			failures = append(failures, err)
			continue
		}
		for _, failure := range failures {
			cmd.PrintErrf("note: %v; %s has answered instead, and may take some seconds to notice that a node is gone\n", failure, answer.Node)
		}
		return answer, nil
	}
	return nil, err
}

// PerNode makes a command below cluster that asks every endpoint by itself and prints a row for each, or for a person
// a sentence. It reports every node that did not answer well, and fails with the last one's error.
func PerNode[T any](a *App, use, short string, header []any, ask func(*client.Client, context.Context, int) (*T, error), cells func(*T) []any, sentence func(url string, answer *T) string) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Example: "  stemectl cluster " + use,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.Client()
			if err != nil {
				return err
			}
			answers := map[string]*T{}
			var failed error
			for i, url := range c.Endpoints() {
				answer, err := ask(c, cmd.Context(), i)
				if err != nil {
					if failed != nil {
						fmt.Fprintln(cmd.ErrOrStderr(), "stemectl:", failed)
					}
					failed = withChecks(err)
					continue
				}
				answers[url] = answer
			}
			err = a.Tell(cmd, answers, func(w io.Writer) {
				for _, url := range c.Endpoints() {
					if answer := answers[url]; answer != nil {
						Row(w, sentence(url, answer))
					}
				}
			}, func(w io.Writer) {
				Row(w, append([]any{"URL"}, header...)...)
				for _, url := range c.Endpoints() {
					if answer := answers[url]; answer != nil {
						Row(w, append([]any{url}, cells(answer)...)...)
					}
				}
			})
			if failed != nil {
				return failed
			}
			return err
		},
	}
}

// withChecks adds a line to a refusal for each condition of readiness that the node does not meet.
func withChecks(err error) error {
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		for _, check := range refusal.Checks {
			if !check.OK {
				err = fmt.Errorf("%w\n  %s: %s", err, check.Name, check.Detail)
			}
		}
	}
	return err
}

// Document makes a command below cluster that prints a document of the first node that
// answers.
func Document(a *App, use, short string, path string) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Example: "  stemectl cluster " + use,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.Client()
			if err != nil {
				return err
			}
			var body []byte
			for i := range c.Endpoints() {
				if body, err = c.Document(cmd.Context(), i, path); err == nil {
					break
				}
			}
			if err != nil {
				return err
			}
			_, err = cmd.OutOrStdout().Write(body)
			return err
		},
	}
}
