package balancerbench

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemedb/bundle"
	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const nodeCount = 3

// cluster is three nodes with TLS, each in a cgroup of its own.
type cluster struct {
	dir     string
	blocks  []*localcluster.Block // those of the nodes, and then HAProxy's
	groups  []cgroup
	nodes   *localcluster.Cluster
	roots   *x509.CertPool
	key     string
	written atomic.Int64
}

func (c *cluster) path(name string) string { return filepath.Join(c.dir, "cluster", name) }

// start waits until the nodes are ready. The caller closes the cluster even if it fails.
func (c *cluster) start(ctx context.Context, setup harness.Setup) error {
	server, err := setup.Program(ctx, "stemedb")
	if err != nil {
		return err
	}
	if c.dir, err = os.MkdirTemp(setup.Dir, "stemedb-cluster-"); err != nil {
		return err
	}
	if c.blocks, err = localcluster.ReserveBlocks(nodeCount + 1); err != nil {
		return err
	}
	var ports []int
	for _, block := range c.blocks[:nodeCount] {
		ports = append(ports, block.Port)
	}
	if err := c.prepare(ctx, server, ports); err != nil {
		return err
	}
	c.key = rand.Text() + rand.Text()
	c.nodes, err = localcluster.New(localcluster.Options{
		Binary: server, Dir: c.dir, Ports: ports, RootCAs: c.roots, Env: localcluster.CleanEnv(),
		Output: func(*localcluster.Node) io.WriteCloser { return localcluster.StandardError{} },
		// Quotas and the content defence would refuse requests for other reasons than overload.
		Settings: map[string]string{
			"log-level": "error", "auth-enabled": "true", "root-api-key": c.key, "meter-enabled": "false", "defense": "off",
			"http-tls-cert": c.path("pair.pem"), "http-tls-key": c.path("pair.pem"),
		},
	})
	if err != nil {
		return err
	}
	for _, n := range c.nodes.Nodes {
		group, err := newCgroup()
		if err != nil {
			return err
		}
		c.groups = append(c.groups, group)
		n.Wrap = group.wrapper()
	}
	if err := c.nodes.Start(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return c.nodes.WaitReady(ctx)
}

// prepare has `stemedb prepare` write HAProxy's file. The first node's certificate serves all on loopback.
func (c *cluster) prepare(ctx context.Context, server string, ports []int) error {
	args := []string{"prepare", c.path("")}
	for i, port := range ports {
		args = append(args, fmt.Sprintf("db%d=127.0.0.1:%d", i+1, port))
	}
	if output, err := exec.CommandContext(ctx, server, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("stemedb prepare: %w: %s", err, output)
	}
	text, err := os.ReadFile(c.path("db1.bundle"))
	if err != nil {
		return err
	}
	first, err := bundle.Read(bytes.NewReader(text))
	if err != nil {
		return err
	}
	if c.roots, err = client.ReadRootCAs(c.path("ca.pem")); err != nil {
		return err
	}
	return os.WriteFile(c.path("pair.pem"), []byte(first.Certificate), 0o600)
}

func (c *cluster) limit(processors float64) error {
	var errs []error
	for _, group := range c.groups {
		errs = append(errs, group.limit(processors))
	}
	return errors.Join(errs...)
}

// term asks the nodes directly for their highest Raft term.
func (c *cluster) term(ctx context.Context) (int, error) {
	db, err := client.New(c.nodes.URLs(), client.WithAPIKey(c.key), client.WithRootCAs(c.roots))
	if err != nil {
		return 0, err
	}
	defer db.Close()
	return harness.HighestTerm(ctx, db, 0, 1, 2)
}

func (c *cluster) close() error {
	var errs []error
	if c.nodes != nil {
		errs = append(errs, c.nodes.Close())
	}
	for _, group := range c.groups {
		errs = append(errs, os.Remove(group.dir))
	}
	for _, block := range c.blocks {
		errs = append(errs, block.Release())
	}
	return errors.Join(append(errs, os.RemoveAll(c.dir))...)
}
