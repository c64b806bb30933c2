package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func goldCommand(a *app) *cobra.Command {
	var subject, predicate, object string
	var remove bool
	cmd := &cobra.Command{
		Use: "gold", Short: "List or set gold labels: known answers that calibrate trust",
		Example: `  stemectl gold
  stemectl gold --subject Semaglutide --predicate nausea_rate --object '{"Number":44.2}'`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if subject == "" && predicate == "" && object == "" {
				return a.gold(cmd)
			}
			if err := required(subject != "" && predicate != "" && object != "", "a gold label needs --subject, --predicate and --object"); err != nil {
				return err
			}
			l := &assertion.Label{Subject: subject, Predicate: predicate, Removed: remove}
			if err := l.Object.UnmarshalJSON([]byte(object)); err != nil {
				return &usageError{fmt.Errorf("--object: %w", err)}
			}
			return a.store(cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) { return c.SetGold(ctx, l) })
		},
	}
	cmd.Flags().StringVar(&subject, "subject", "", "subject")
	cmd.Flags().StringVar(&predicate, "predicate", "", "predicate")
	cmd.Flags().StringVar(&object, "object", "", `the right value, as in '{"Number":44.2}'`)
	cmd.Flags().BoolVar(&remove, "remove", false, "remove the label")
	return cmd
}

func (a *app) gold(cmd *cobra.Command) error {
	return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.GoldResponse, error) {
		return c.Gold(ctx, client.Query{})
	}, func(w io.Writer, answer *v1.GoldResponse) {
		row(w, "SUBJECT", "PREDICATE", "RIGHT", "INDEX")
		for _, l := range answer.Labels {
			row(w, l.Subject, l.Predicate, l.Object, l.LogIndex)
		}
		row(w, fmt.Sprintf("trust computed from log index %d", answer.ComputedIndex))
	})
}
