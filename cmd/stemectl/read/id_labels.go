package read

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
)

// labelIDs fills in the labels of rows that have ids of their own, if a person reads the result. Responses
// have only those of matched rows. As in findLabel, a failure is only reported.
func labelIDs[T any](a *shell.App, cmd *cobra.Command, c *client.Client, items []T, fields func(*T) (subject string, label *string)) {
	if !a.ForPeople(cmd) {
		return
	}
	var ids []string
	for i := range items {
		if subject, label := fields(&items[i]); *label == "" && !assertion.IsRowKey(subject) {
			ids = append(ids, subject)
		}
	}
	var labels map[string]string
	readForPeople(cmd, func(ctx context.Context) (err error) {
		labels, err = rowlabel.ForPeople(ctx, c, ids)
		return err
	})
	for i := range items {
		subject, label := fields(&items[i])
		*label = cmp.Or(*label, labels[subject])
	}
}

// readForPeople runs a read that only improves the names in a result, so a failure is a warning.
func readForPeople(cmd *cobra.Command, read func(context.Context) error) {
	ctx, cancel := labelContext(cmd)
	defer cancel()
	if err := read(ctx); err != nil {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", err)
	}
}

// labelID is labelIDs for a single subject.
func labelID(a *shell.App, cmd *cobra.Command, c *client.Client, subject string, label *string) {
	labelIDs(a, cmd, c, []string{subject}, func(*string) (string, *string) { return subject, label })
}

// labelContext bounds the wait for a leader, if the read itself may have needed none.
func labelContext(cmd *cobra.Command) (context.Context, context.CancelFunc) {
	if cmd.Flags().Changed("consistency") {
		return context.WithTimeout(cmd.Context(), labelPatience)
	}
	return context.WithCancel(cmd.Context())
}

func disputeLabel(q *v1.ContestedQuestion) (string, *string) { return q.Subject, &q.Label }
