package localcluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
)

// Supervisor runs a cluster, and starts every node again that ends. All its exported fields must be set.
type Supervisor struct {
	Cluster *Cluster
	// Pause is how long a node stays down. It doubles up to MaxPause while the node fails at its start.
	Pause, MaxPause time.Duration
	// Ready is called once, when all nodes have become ready.
	Ready func()
	// Say receives a sentence about each start and end of a node.
	Say func(string)

	nodes  []*supervised
	formed bool // whether Ready was called
}

// supervised is what a Supervisor knows of a node.
type supervised struct {
	*Node
	ready   bool          // whether it has been ready since its last start
	pause   time.Duration // the length of its last pause
	startAt time.Time     // zero while it runs
}

// Run starts the nodes and keeps them running until ctx ends. It fails only if a node fails before
// the cluster was ever ready, because the settings or the data are wrong then. Call Stop afterwards.
func (s *Supervisor) Run(ctx context.Context) error {
	for _, node := range s.Cluster.Nodes {
		n := &supervised{Node: node}
		s.nodes = append(s.nodes, n)
		if err := s.start(n); err != nil {
			return err
		}
	}
	for timing.Sleep(ctx, readyPause) == nil {
		for _, n := range s.nodes {
			if err := s.look(ctx, n); err != nil {
				return err
			}
		}
		if !s.formed && !slices.ContainsFunc(s.nodes, func(n *supervised) bool { return !n.ready }) {
			s.formed = true
			s.Ready()
		}
	}
	return nil
}

// look takes the step that is due for a node, if there is one.
func (s *Supervisor) look(ctx context.Context, n *supervised) error {
	switch {
	case !n.startAt.IsZero():
		if time.Now().Before(n.startAt) {
			return nil
		}
		if err := s.start(n); err != nil {
			s.startLater(n, err.Error(), true)
		}
	case !n.Running():
		failed := n.ExitCode() > 0
		if failed && !s.formed {
			return fmt.Errorf("%s ended by itself with exit code %d: its last lines say why", n.Name, n.ExitCode())
		}
		s.startLater(n, fmt.Sprintf("%s has ended (%v)", n.Name, n.process.cmd.ProcessState), failed && !n.ready)
	case !n.ready:
		n.ready = n.Ready(ctx)
		if n.ready && s.formed {
			s.Say(n.Name + " is ready again.")
		}
	}
	return nil
}

func (s *Supervisor) start(n *supervised) error {
	if err := n.Start(); err != nil {
		return err
	}
	n.startAt = time.Time{}
	s.Say(fmt.Sprintf("%s runs as process %d.", n.Name, n.PID()))
	return nil
}

// startLater plans the next start of a node that is down, and says what that means for the cluster.
func (s *Supervisor) startLater(n *supervised, what string, failedAtStart bool) {
	if failedAtStart {
		n.pause = min(max(2*n.pause, s.Pause), s.MaxPause)
	} else {
		n.pause = s.Pause
	}
	n.ready = false
	n.startAt = time.Now().Add(n.pause)
	running, all := len(s.Cluster.Running()), len(s.nodes)
	effect := "the cluster carries on"
	if 2*running <= all {
		effect = "the cluster takes no writes until a majority is back"
	}
	s.Say(fmt.Sprintf("%s. With %d of %d nodes running, %s. %s starts again in %v.", what, running, all, effect, n.Name, n.pause))
}

// Stop stops the nodes that run, one after the other, and gives each the same time. A node that is
// still starting may not handle the signal yet, so it is no error if that one ends abruptly.
func (s *Supervisor) Stop(within time.Duration) error {
	var errs []error
	for _, n := range s.nodes {
		err := n.Stop(within)
		if n.ready {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}
