package main

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// fetch asks the cluster and shows the answer.
func fetch[T any](a *app, cmd *cobra.Command, ask func(context.Context, *client.Client) (*T, error), table func(io.Writer, *T)) error {
	c, err := a.client()
	if err != nil {
		return err
	}
	answer, err := ask(cmd.Context(), c)
	if err != nil {
		return err
	}
	return a.show(cmd, answer, func(w io.Writer) { table(w, answer) })
}

// store runs a write and shows what became of it.
func (a *app) store(cmd *cobra.Command, write func(context.Context, *client.Client) (*v1.AssertResponse, error)) error {
	return fetch(a, cmd, write, func(w io.Writer, answer *v1.AssertResponse) {
		row(w, "status", answer.Status)
		row(w, "hash", answer.Hash)
		row(w, "index", answer.Index)
		if answer.Hint != "" {
			row(w, "hint", answer.Hint)
		}
		for _, old := range answer.Replaced {
			row(w, "replaces", fmt.Sprintf("%s (%s), which you gave for the same source", value(&old.Object), day(old.Timestamp)))
		}
		for _, own := range answer.OwnClaims {
			row(w, "you also say", fmt.Sprintf("%s (%s); to replace it, add --corrects %s", value(&own.Object), day(own.Timestamp), own.Hash.Short()))
		}
		if max(len(answer.Replaced), len(answer.OwnClaims)) == v1.MaxOwnClaims {
			row(w, "", "there may be more such claims; stemectl query lists them all")
		}
		for _, warning := range answer.Warnings {
			row(w, "warning", warning.Message)
		}
		if len(answer.Findings) > 0 {
			row(w, "findings", findingList(answer.Findings))
		}
	})
}

// cluster is the cluster as the first node that answers sees it.
func (a *app) cluster(cmd *cobra.Command) (answer *v1.Cluster, err error) {
	c, err := a.client()
	if err != nil {
		return nil, err
	}
	for i := range c.Endpoints() {
		if answer, err = c.Cluster(cmd.Context(), i); err == nil {
			return answer, nil
		}
	}
	return nil, err
}

// perNode makes a command that asks every endpoint by itself and prints a row
// for each. It reports every node that did not answer well, and fails with the last one's error.
func perNode[T any](a *app, use, short string, header []any, ask func(*client.Client, context.Context, int) (*T, error), cells func(*T) []any) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Example: "  stemectl " + use,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.client()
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
			err = a.show(cmd, answers, func(w io.Writer) {
				row(w, append([]any{"URL"}, header...)...)
				for _, url := range c.Endpoints() {
					if answer := answers[url]; answer != nil {
						row(w, append([]any{url}, cells(answer)...)...)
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

// document makes a command that prints a document of the first node that
// answers.
func document(a *app, use, short string, path string) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Example: "  stemectl " + use,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.client()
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
