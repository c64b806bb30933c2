package storm

import (
	"context"
	"errors"
	"os/exec"
	"syscall"
)

// start starts the process of a node.
func start(_ context.Context, _ *storm, n *node, _ Event) error {
	n.member.Store(true)
	n.up = true
	return n.launch()
}

// launch starts the process, and notes its id for the relay.
func (n *node) launch() error {
	n.starting.Lock()
	defer n.starting.Unlock()
	if err := n.Start(); err != nil {
		return err
	}
	n.pid = n.PID()
	return nil
}

// process returns the id of the node's newest process. Any goroutine may call it.
func (n *node) process() int {
	n.starting.Lock()
	defer n.starting.Unlock()
	return n.pid
}

func kill(_ context.Context, _ *storm, n *node, _ Event) error {
	n.up = false
	return n.Kill()
}

func stop(_ context.Context, _ *storm, n *node, _ Event) error {
	n.up = false
	err := n.Stop(stopTime)
	// The event before may have started the process so recently that it handles no signal yet.
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Sys().(syscall.WaitStatus).Signal() == syscall.SIGTERM {
		return nil
	}
	return err
}

func pause(_ context.Context, _ *storm, n *node, _ Event) error { return n.Signal(syscall.SIGSTOP) }

func resume(_ context.Context, _ *storm, n *node, _ Event) error { return n.Signal(syscall.SIGCONT) }
