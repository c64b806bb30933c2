package scalebench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	// patience bounds every wait for a node.
	patience = 2 * time.Hour
	// stopWithin bounds a node's orderly end.
	stopWithin = 2 * time.Minute
)

// node is a running node.
type node struct {
	*localcluster.Node
	cluster *localcluster.Cluster
	ports   *localcluster.Block
	db      *client.Client
	peak    uint64 // of resident memory in bytes, over all its processes, as of the last call of memory
}

// startNode starts a node with further settings on the data of that name, which may be new, and
// waits until it is ready.
func (b *benchmark) startNode(ctx context.Context, name string, settings map[string]string) (*node, error) {
	if err := os.MkdirAll(b.dir, 0o755); err != nil {
		return nil, err
	}
	blocks, err := localcluster.ReserveBlocks(1)
	if err != nil {
		return nil, err
	}
	n := &node{ports: blocks[0]}
	n.cluster, err = localcluster.New(localcluster.Options{
		Binary: b.server, Dir: b.dir, Ports: []int{n.ports.Port}, Settings: b.settings, Env: localcluster.CleanEnv(),
		Output: func(*localcluster.Node) io.WriteCloser { return localcluster.StandardError{} },
	})
	if err != nil {
		return nil, errors.Join(err, n.ports.Release())
	}
	n.Node = n.cluster.Nodes[0]
	n.Name, n.DataDir, n.Settings = name, filepath.Join(b.dir, name), settings
	n.Wrap = []string{"sh", "-c", `exec "$@" >>"$0" 2>&1`, n.logFile()}
	n.db, err = client.New([]string{n.URL})
	if err == nil {
		err = n.Start()
	}
	if err == nil {
		b.say("%s runs as process %d at %s", name, n.PID(), n.URL)
		err = n.waitReady(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, n.close())
	}
	return n, nil
}

func (n *node) logFile() string { return n.DataDir + ".log" }

func (n *node) waitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := n.cluster.WaitReady(ctx, n.Node); err != nil {
		return fmt.Errorf("%w; -keep keeps its log in %s", err, filepath.Base(n.logFile()))
	}
	return nil
}

// memory returns what is resident now, and brings the peak up to date. A node that has ended has nothing.
func (n *node) memory() harness.Resident {
	if !n.Running() {
		return harness.Resident{}
	}
	now, err := harness.ResidentOf(n.PID())
	if err != nil {
		return harness.Resident{}
	}
	n.peak = max(n.peak, now.Most)
	return now
}

// finishBackgroundWork waits until the node has nothing left to do.
func (n *node) finishBackgroundWork(ctx context.Context, idleFor time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return harness.AwaitBackgroundWork(ctx, idleFor, n.Node)
}

func (n *node) close() error {
	if n.db != nil {
		n.db.Close()
	}
	return errors.Join(n.Stop(stopWithin), n.cluster.Close(), n.ports.Release())
}
