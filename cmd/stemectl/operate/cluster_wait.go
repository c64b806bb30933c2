package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/doctor"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/floor"
)

const (
	healthTimeout  = 10 * time.Minute // unless --timeout is given
	healthInterval = 500 * time.Millisecond
)

func clusterWaitCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "wait", Short: "Wait until the cluster is healthy, as during a rolling restart",
		Long: `Wait until every node given by --url is ready and sees all members alive, the leader finds all
members healthy, and new members have become voters. A member is healthy if it answers the leader,
has caught up and has room on its disk. Name the node that you have just started in --url, not a
load balancer.

Standard error says what the command is waiting for, and which peers a node cannot reach. It fails
after --timeout, which is ten minutes by default. This command needs an admin API key.`,
		Example: "  stemectl cluster wait --timeout 2m",
		RunE: func(cmd *cobra.Command, _ []string) error {
			await := func(ctx context.Context, c *client.Client) (*v1.Autopilot, error) {
				health, err := awaitHealth(ctx, a, c)
				if err != nil {
					return nil, err
				}
				warnOfMissingReports(ctx, cmd.ErrOrStderr(), c)
				return health, nil
			}
			return shell.FetchAndTell(a, cmd, await, sayHealth, func(w io.Writer, p *v1.Autopilot) {
				shell.Row(w, fmt.Sprintf("healthy; members: %d, voters that may be lost: %d", len(p.Servers), p.FailureTolerance))
			})
		},
	}
}

// warnOfMissingReports names members whose state is not being compared. That must not hold up an upgrade, which
// is the remedy where nodes of an earlier version cannot use UDP.
func warnOfMissingReports(ctx context.Context, w io.Writer, c *client.Client) {
	warned := map[string]bool{}
	for i := range c.Endpoints() {
		view, err := c.Cluster(ctx, i)
		if err != nil {
			continue // the wait has succeeded all the same
		}
		for _, m := range view.Members {
			if m.ReportsMissing && !warned[m.Node] {
				warned[m.Node] = true
				shell.Row(w, "warning: "+m.Node+" "+doctor.ReportsMissing)
			}
		}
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

// checkHealth returns the leader's view of a healthy cluster, or the first thing that is wrong,
// together with what keeps any of the nodes from its peers.
func checkHealth(ctx context.Context, c *client.Client) (health *v1.Autopilot, err error) {
	var obstacles []string
	var answering []int
	for i, url := range c.Endpoints() {
		ready, failed := c.Ready(ctx, i)
		if refusal, ok := errors.AsType[*client.Error](failed); ok {
			ready = &v1.Readiness{Checks: refusal.Checks}
			if at := slices.IndexFunc(refusal.Checks, func(check v1.Check) bool { return !check.OK }); at >= 0 {
				failed = fmt.Errorf("%s is not ready: %s", url, refusal.Checks[at].Detail)
			}
		}
		err = cmp.Or(err, failed)
		if ready != nil {
			answering = append(answering, i)
		}
		if obstacle := doctor.Obstacles(ready); obstacle != "" && (err == nil || !strings.Contains(err.Error(), obstacle)) {
			obstacles = append(obstacles, url+" says: "+obstacle)
		}
	}
	if err == nil {
		health, err = checkViews(ctx, c)
	} else if len(answering) > 0 && len(answering) < len(c.Endpoints()) {
		err = withMissingMembers(ctx, c, answering, err)
	}
	if err != nil && len(obstacles) > 0 {
		err = fmt.Errorf("%w; %s", err, strings.Join(obstacles, "; "))
	}
	return health, err
}

// withMissingMembers adds to an error which members the nodes that do answer have lost.
func withMissingMembers(ctx context.Context, c *client.Client, answering []int, err error) error {
	if errors.Is(err, client.ErrUnreachable) { // its cause would bring the advice to start a first node
		if rest, ok := strings.CutPrefix(err.Error(), client.ErrUnreachable.Error()); ok {
			err = fmt.Errorf("%w%s", client.ErrUnreachable, rest)
		}
	}
	for _, i := range answering {
		view, failed := c.Cluster(ctx, i)
		if failed != nil {
			continue
		}
		for _, m := range slices.Backward(view.Members) {
			if m.Suffrage != "none" && m.State != "alive" && !doctor.Answers(m) {
				err = fmt.Errorf("%w; %w", notAlive(m), err)
			}
		}
		break
	}
	return err
}

func notAlive(m v1.Member) error {
	return fmt.Errorf("the state of %s is %q: start it, or remove it from the cluster", m.Node, m.State)
}

// belowFloor says what to do about a member that serves no data while the cluster version is below the floor.
func belowFloor(m v1.Member, format *v1.CommandFormat) error {
	remedy := "stop all nodes, upgrade them and start them again"
	if floor.Serves(uint16(format.Possible)) {
		remedy = "run `stemectl cluster raise-format`"
	}

	return fmt.Errorf("%s serves no data, and the cluster still writes command format %d: an upgraded node needs format %d, so %s",
		m.Node, format.Current, floor.Format, remedy)
}

// checkViews asks the leader only if every node knows one, because that request would wait for it.
func checkViews(ctx context.Context, c *client.Client) (*v1.Autopilot, error) {
	var views []*v1.Cluster
	for i, url := range c.Endpoints() {
		view, err := c.Cluster(ctx, i)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", url, err)
		}
		if view.Leader == "" {
			return nil, fmt.Errorf("%s: %w", url, &client.Error{Problem: v1.Problem{Status: http.StatusServiceUnavailable, Code: v1.CodeNoLeader, Detail: "the node knows no leader"}})
		}
		views = append(views, view)
	}
	health, err := c.Autopilot(ctx)
	if err != nil {
		return nil, err
	}
	for i, url := range c.Endpoints() {
		if err := checkMembers(views[i], health); err != nil {
			return nil, fmt.Errorf("%s: %w", url, err)
		}
	}
	return health, nil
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
		case m.State != "alive" && doctor.Answers(m):
			return fmt.Errorf("%s takes part in the cluster, but gossip does not reach it: if that lasts, open its gossip port for TCP and UDP", m.Node)
		case m.State != "alive":
			return notAlive(m)
		case m.Recovering && view.CommandFormat != nil && !floor.Serves(uint16(view.CommandFormat.Current)):
			return belowFloor(m, view.CommandFormat)
		case doctor.Problem(m) != "":
			return fmt.Errorf("%s %s", m.Node, doctor.Problem(m))
		case m.Recovering || at < 0 || !health.Servers[at].Healthy:
			return fmt.Errorf("%s has not caught up with the leader", m.Node)
		case !health.Servers[at].ReadReplica && (m.Suffrage != "voter" || health.Servers[at].Suffrage != "voter"):
			return fmt.Errorf("%s is not a voter yet", m.Node)
		}
	}
	return nil
}
