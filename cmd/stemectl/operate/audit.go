package operate

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation"
)

func AuditCommand(a *shell.App) *cobra.Command {
	var f shell.ReadFlags
	var q client.ActsQuery
	cmd := &cobra.Command{
		Use: "audit", Short: "Show the audit log: who did what to the cluster, and who read what", SuggestFor: []string{"acts"},
		Long: `List the administrative changes and sign-ins in the audit log, newest first. This command needs the
role auditor or admin.

The kinds are ` + kindsOfActs() + `.

--kind read lists the reads of all nodes instead, and says from when each node's log is complete.
With --subject, it includes the reads that may cover that subject, such as tables. It fails
after printing if a node could not be searched.

Events that cannot be replicated yet wait on the node that recorded them, and only that node lists
them. Without a leader, add --consistency local.`,
		Example: "  stemectl cluster audit\n  stemectl cluster audit --kind api_key --since 2026-01-01\n  stemectl cluster audit --by alice --subject 'sales/*'\n  stemectl cluster audit --kind read --subject Everest",
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			q.Consistency = f.Consistency()
			if q.Since, q.Until, err = shell.Period(q.Since, q.Until); err != nil {
				return err
			}
			if q.Kind == presentation.ReadKind {
				return listReads(a, cmd, q)
			}

			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ActsResponse, error) {
				pages := shell.PagesOf(func(p *v1.ActsResponse) (*[]v1.Act, *string) { return &p.Acts, &p.NextCursor })
				return pages.Read(ctx, a.WantsAll(cmd), client.Query{Cursor: q.Cursor, Limit: q.Limit}, func(ctx context.Context, page client.Query) (*v1.ActsResponse, error) {
					q.Cursor = page.Cursor
					q.Limit = page.Limit
					return c.Acts(ctx, q)
				})
			}, func(w io.Writer, got *v1.ActsResponse) {
				if len(got.Acts)+len(got.Waiting) == 0 && a.ForPeople(cmd) {
					shell.Say(w, "No audit events were found.")
				} else {
					actTable(w, got)
				}
				if a.ForPeople(cmd) && q.Kind == "" && q.By+q.Subject != "" {
					shell.Say(w, "To list the reads, add --kind read.")
				}
			})
		},
	}
	f.Add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&q.By, "by", "", "only events of the API key, person or node with this id or name")
	flags.StringVar(&q.Kind, "kind", "", "only events of this kind, such as api_key, member or read")
	flags.StringVar(&q.Subject, "subject", "", "only events on this subject, predicate, API key, hash or node; a trailing * makes it a prefix")
	flags.StringVar(&q.Since, "since", "", "only events from this time on: "+shell.TimeForms)
	flags.StringVar(&q.Until, "until", "", "only events up to this time, in the same forms; a year, month or date is included")
	flags.IntVar(&q.Limit, "limit", 0, "maximum number of entries (1 to 1000)")
	shell.AddCursor(cmd, &q.Cursor)
	return cmd
}

// kindsOfActs lists the kinds in lines that fit a terminal.
func kindsOfActs() string {
	var lines []string
	for kinds := range slices.Chunk(assertion.ActTopics(), 7) {
		lines = append(lines, strings.Join(kinds, ", "))
	}
	return strings.Join(lines, ",\n")
}

func actTable(w io.Writer, got *v1.ActsResponse) {
	if len(got.Acts)+len(got.Waiting) == 0 {
		shell.Row(w, "no acts found")
		return
	}
	shell.Row(w, "WHEN", "WHO", "KIND", "ACTION", "ON", "DETAIL")
	for i := range got.Waiting {
		actRow(w, &got.Waiting[i], "waits on this node for the log")
	}
	for i := range got.Acts {
		note := ""
		if by := got.Acts[i].RestoredBy; by != "" {
			note = "restored by " + by
		}
		actRow(w, &got.Acts[i].AuditEvent, note)
	}
	shell.More(w, got.NextCursor)
}

func actRow(w io.Writer, act *assertion.AuditEvent, note string) {
	who := act.By.ID
	switch act.By.Type {
	case assertion.ActorAPIKey:
		who = "key " + who
	case assertion.ActorNode:
		who = "node " + who
	}
	if act.By.Name != "" {
		who += " (" + shell.Shorten(act.By.Name, shell.CellWidth) + ")"
	}
	target := act.Target
	if hash, err := assertion.ParseHash(target); err == nil {
		target = hash.Short()
	}
	shell.Row(w, shell.Moment(act.At), who, act.Topic, act.Action, joinGiven(" ", target, joinGiven(" = ", act.Subject, act.Canonical), act.Predicate),
		cmp.Or(joinGiven("; ", act.Detail, note), "-"))
}

// joinGiven joins the texts that are not empty.
func joinGiven(separator string, texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), separator)
}
