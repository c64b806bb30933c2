package operate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/timing"
)

const (
	healthTimeout  = 10 * time.Minute // unless --timeout is given
	healthInterval = 500 * time.Millisecond
)

func clusterWaitCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "wait", Short: "Wait until the cluster is healthy, as during a rolling restart",
		Long: `Wait until every node given by --url is ready and sees all members alive, the leader finds all
members healthy, and new members have become voters. Name the node that you have just started in
--url, not a load balancer.

Standard error says what the command is waiting for. It fails after --timeout, which is ten minutes
by default. This command needs an admin API key.`,
		Example: "  stemectl cluster wait --timeout 2m",
		RunE: func(cmd *cobra.Command, _ []string) error {
			await := func(ctx context.Context, c *client.Client) (*v1.Autopilot, error) { return awaitHealth(ctx, a, c) }
			return shell.Fetch(a, cmd, await, func(w io.Writer, p *v1.Autopilot) {
				shell.Row(w, fmt.Sprintf("healthy; members: %d, voters that may be lost: %d", len(p.Servers), p.FailureTolerance))
			})
		},
	}
}

// awaitHealth retries even if the API key is unknown: a new cluster of an earlier
// version creates its root key only after it has become ready.
func awaitHealth(ctx context.Context, a *shell.App, c *client.Client) (*v1.Autopilot, error) {
	if _, limited := ctx.Deadline(); !limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, healthTimeout)
		defer cancel()
	}
	var reason error
	for {
		health, err := checkHealth(ctx, c)
		if err == nil {
			return health, nil
		}
		if refusal, ok := errors.AsType[*client.Error](err); ok && (refusal.Code == v1.CodeForbidden || refusal.Code == v1.CodeAPIKeyMissing) {
			return nil, err
		}
		if reason == nil || ctx.Err() == nil {
			reason = err
		}
		if timing.Sleep(ctx, healthInterval) != nil {
			return nil, fmt.Errorf("gave up waiting for a healthy cluster: %w", reason)
		}
		a.OnWait(reason)
	}
}

// checkHealth returns the leader's view of a healthy cluster, or the first thing that is wrong.
func checkHealth(ctx context.Context, c *client.Client) (*v1.Autopilot, error) {
	for i, url := range c.Endpoints() {
		if _, err := c.Ready(ctx, i); err != nil {
			return nil, whyNotReady(url, err)
		}
	}
	health, err := c.Autopilot(ctx)
	if err != nil {
		return nil, err
	}
	for i, url := range c.Endpoints() {
		view, err := c.Cluster(ctx, i)
		if err == nil {
			err = checkMembers(view, health)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", url, err)
		}
	}
	return health, nil
}

// whyNotReady puts the first failed check of a node in the place of its general refusal.
func whyNotReady(url string, err error) error {
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		for _, check := range refusal.Checks {
			if !check.OK {
				return fmt.Errorf("%s is not ready: %s", url, check.Detail)
			}
		}
	}
	return err
}

// checkMembers compares one node's view with the leader's, since either may be out of date.
func checkMembers(view *v1.Cluster, health *v1.Autopilot) error {
	if view.Leader != health.Leader {
		return fmt.Errorf("%s does not follow the leader %s", view.Node, health.Leader)
	}
	for _, m := range view.Members {
		at := slices.IndexFunc(health.Servers, func(s v1.AutopilotServer) bool { return s.Node == m.Node })
		switch {
		case m.Suffrage == "none" && at < 0: // removed, but gossip remembers it
		case m.State != "alive":
			return fmt.Errorf("the state of %s is %q: start it, or remove it from the cluster", m.Node, m.State)
		case m.Recovering || at < 0 || !health.Servers[at].Healthy:
			return fmt.Errorf("%s has not caught up with the leader", m.Node)
		case !health.Servers[at].ReadReplica && (m.Suffrage != "voter" || health.Servers[at].Suffrage != "voter"):
			return fmt.Errorf("%s is not a voter yet", m.Node)
		}
	}
	return nil
}
