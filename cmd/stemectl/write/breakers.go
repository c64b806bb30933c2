package write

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
)

func BreakersCommand(a *shell.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "breakers", Short: "List and reset the circuit breakers that block failing callers",
		Example: "  stemectl keys breakers list",
	}
	cmd.AddCommand(
		&cobra.Command{
			Use: "list", Short: "List the circuit breakers that a node knows",
			Example: "  stemectl keys breakers list",
			RunE: func(cmd *cobra.Command, _ []string) error {
				return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.CircuitBreakersResponse, error) {
					return c.CircuitBreakers(ctx)
				},
					func(w io.Writer, got *v1.CircuitBreakersResponse) {
						if len(got.Breakers) == 0 && a.ForPeople(cmd) {
							shell.Say(w, "No caller is blocked or has failed recently.")
							return
						}
						shell.Row(w, "WHO", "STATE", "UNTIL", "FAILURES")
						for _, b := range got.Breakers {
							until := "–"
							if b.Until != 0 {
								until = shell.Moment(b.Until)
							}
							shell.Row(w, b.Principal, b.State, until, failureList(b.Failures))
						}
					})
			},
		},
		&cobra.Command{
			Use: "reset WHO", Short: "Unblock a caller on every node",
			Long: `Unblock a caller by closing its circuit breaker on every node. WHO is an agent id, or a name as
"stemectl keys breakers list" shows it: agent:HEX, key:KEY (an API key's id or name) or address:IP.`,
			Example: "  stemectl keys breakers reset address:192.0.2.7",
			RunE: func(cmd *cobra.Command, args []string) error {
				return shell.CallAndTell(a, cmd, resetBreaker, args[0], sayBreakerReset, func(w io.Writer, got *v1.CircuitBreakerReset) {
					state := "was closed"
					if got.Reset {
						state = "closed"
					}
					shell.Row(w, got.Principal, state)
				})
			},
		},
	)
	return cmd
}

func resetBreaker(c *client.Client, ctx context.Context, who string) (*v1.CircuitBreakerReset, error) { //nolint:revive // CallAndTell takes a method of Client
	key, isKey := strings.CutPrefix(who, "key:")
	if !isKey {
		return c.ResetCircuitBreaker(ctx, who)
	}

	id, err := apiKeyID(ctx, c, key)
	if err != nil {
		return nil, err
	}
	return c.ResetCircuitBreaker(ctx, "key:"+id)
}

func failureList(by map[string]int) string {
	var out []string
	for _, reason := range slices.Sorted(maps.Keys(by)) {
		out = append(out, fmt.Sprintf("%d %s", by[reason], reason))
	}
	return strings.Join(out, ", ")
}
