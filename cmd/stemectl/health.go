package main

import (
	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func healthCommand(a *app) *cobra.Command {
	return perNode(a, "health", "Show the status and role of each node given by --url",
		[]any{"NODE", "STATUS", "ROLE", "LEADER", "ASSERTIONS", "INDEX"},
		(*client.Client).Health,
		func(h *v1.Health) []any {
			return []any{h.Node, h.Status, orNone(h.Role), orNone(h.Leader), h.AssertionsCount, h.Index}
		})
}
