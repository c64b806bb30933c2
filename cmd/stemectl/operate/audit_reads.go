package operate

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation"
)

// listReads prints the audited reads of all nodes. It fails afterwards if those of a node are missing.
func listReads(a *shell.App, cmd *cobra.Command, q client.ActsQuery) error {
	problems := map[string]string{}
	read := func(ctx context.Context, c *client.Client) (*v1.AuditResponse, error) {
		pages := shell.PagesOf(func(p *v1.AuditResponse) (*[]v1.AuditRecord, *string) { return &p.Queries, &p.NextCursor })
		return pages.Read(ctx, a.WantsAll(cmd), client.Query{Cursor: q.Cursor, Limit: q.Limit}, func(ctx context.Context, page client.Query) (*v1.AuditResponse, error) {
			q.Cursor = page.Cursor
			q.Limit = page.Limit
			got, err := c.Reads(ctx, q)
			if err != nil {
				return nil, err
			}

			for _, node := range got.Nodes {
				if node.Problem != "" {
					problems[node.Node] = node.Node + " (" + node.Problem + ")"
				}
			}
			return got, nil
		})
	}

	err := shell.Fetch(a, cmd, read, readTable)
	if err != nil || len(problems) == 0 {
		return err
	}
	return fmt.Errorf("the list lacks the reads of %s", strings.Join(slices.Sorted(maps.Values(problems)), ", "))
}

func readTable(w io.Writer, got *v1.AuditResponse) {
	if len(got.Queries) > 0 {
		shell.Row(w, "WHEN", "NODE", "WHO", "MATCH", "REQUEST")
	} else if got.NextCursor == "" {
		shell.Say(w, "No reads were found.")
	}

	for _, read := range got.Queries {
		who, match, request := "agent "+read.AgentID.Short(), "read", presentation.Request(read)
		switch {
		case read.Gap != nil:
			who, match, request = "-", "gap", presentation.AuditGap(read.Gap, shell.Moment)
		case read.KeyName != "":
			who = "key " + read.KeyID + " (" + shell.Shorten(read.KeyName, shell.CellWidth) + ")"
		case read.KeyID != "":
			who = read.KeyID
		}
		if read.MayCover {
			match = "may cover"
		}
		shell.Row(w, shell.Moment(read.AskedAt), read.Node, who, match, request)
	}
	shell.More(w, got.NextCursor)

	for _, node := range got.Nodes {
		if node.Problem == "" {
			shell.Say(w, "The log of %s is complete from %s.", node.Node, shell.Moment(node.CompleteFrom))
		}
	}
}
