package storm

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// answerTime bounds one request about the cluster.
const answerTime = 5 * time.Second

// seen is the cluster as one of the nodes that are well sees it, but for one, and
// that node. Those that take part come and go, so ask again where it fails.
func (s *storm) seen(ctx context.Context, but *node) (*v1.Cluster, *node, error) {
	var errs []error
	for _, n := range s.nodes {
		if n == but || s.now.of[n.number] != well {
			continue
		}
		ask, cancel := context.WithTimeout(ctx, answerTime)
		c, err := n.db.Cluster(ask, 0)
		cancel()
		if err == nil && c.Leader != "" {
			return c, n, nil
		}
		errs = append(errs, err)
	}
	return nil, nil, fmt.Errorf("no node that is well knows a leader: %w", errors.Join(errs...))
}

// suffrage is what a node is to the cluster: voter, nonvoter, or empty for none.
func suffrage(c *v1.Cluster, n *node) string {
	for _, m := range c.Members {
		if m.Node == n.Name && m.Suffrage != "none" {
			return m.Suffrage
		}
	}
	return ""
}

// change does an action on the membership through a node.
func change(ctx context.Context, through *node, action string, about string) error {
	ask, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	_, err := through.db.ChangeCluster(ask, action, v1.ClusterChange{Node: about})
	return err
}

// lead makes a node the leader.
func (s *storm) lead(ctx context.Context, n *node) error {
	return s.until(ctx, "make "+n.Name+" the leader", func(ctx context.Context) error {
		c, through, err := s.seen(ctx, nil)
		if err != nil || c.Leader == n.Name {
			return err
		}
		if err := change(ctx, through, "transfer", n.Name); err != nil {
			return err
		}
		return fmt.Errorf("%s leads", c.Leader)
	})
}

func transfer(ctx context.Context, s *storm, n *node, _ Event) error { return s.lead(ctx, n) }

// snapshot has a node take one.
func snapshot(ctx context.Context, s *storm, n *node, _ Event) error {
	return s.until(ctx, "have "+n.Name+" take a snapshot", func(ctx context.Context) error {
		return change(ctx, n, "snapshot", n.Name)
	})
}

// dismiss takes a node out of the cluster.
func (s *storm) dismiss(ctx context.Context, n *node) error {
	return s.confirmed(ctx, "remove "+n.Name, func(ctx context.Context) error {
		c, through, err := s.seen(ctx, n)
		if err != nil || suffrage(c, n) == "" {
			return err
		}
		if c.Leader == n.Name { // it may not remove itself
			return errors.Join(fmt.Errorf("%s leads", n.Name), change(ctx, through, "transfer", through.Name))
		}
		if err := change(ctx, through, "remove", n.Name); err != nil && !errors.Is(err, client.Code(v1.CodeMemberNotFound)) {
			return err
		}
		return fmt.Errorf("%s is still a member", n.Name)
	})
}

// remove takes a node out for good, and its machine away.
func remove(ctx context.Context, s *storm, n *node, e Event) error {
	if err := s.dismiss(ctx, n); err != nil {
		return err
	}
	n.member.Store(false)
	return errors.Join(stop(ctx, s, n, e), os.RemoveAll(n.DataDir))
}

// replace takes a node out, and puts a new machine with its name and addresses in
// its place.
func replace(ctx context.Context, s *storm, n *node, e Event) error {
	return errors.Join(remove(ctx, s, n, e), start(ctx, s, n, e))
}

// joined waits until a node that is new, or has lost what it had, is a voter that
// has caught up.
func joined(ctx context.Context, s *storm, n *node, _ Event) error {
	return s.confirmed(ctx, n.Name+" joins", func(ctx context.Context) error {
		c, _, err := s.seen(ctx, n)
		if err != nil {
			return err
		}
		if is := suffrage(c, n); is != "voter" {
			return fmt.Errorf("it is no voter (%q)", is)
		}
		_, err = n.db.Ready(ctx, 0)
		return err
	})
}
