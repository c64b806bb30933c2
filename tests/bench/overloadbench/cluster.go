package overloadbench

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemedb/bundle"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	probePause = 500 * time.Millisecond
	// probeTimeout is also what a probe counts as that fails.
	probeTimeout = 10 * time.Second
)

// cluster is some nodes with API keys.
type cluster struct {
	size      int
	tls       bool
	inCgroups bool
	// settings are added to those that the benchmark needs.
	settings map[string]string

	dir    string
	blocks []*localcluster.Block // those of the nodes, and then HAProxy's
	groups []cgroup
	nodes  *localcluster.Cluster
	roots  *x509.CertPool
	key    string
	admin  *client.Client // which asks the nodes directly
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
	if c.blocks, err = localcluster.ReserveBlocks(c.size + 1); err != nil {
		return err
	}

	c.key = rand.Text() + rand.Text()
	options := localcluster.Options{
		Binary: server, Dir: c.dir, Env: localcluster.CleanEnv(),
		Output: func(*localcluster.Node) io.WriteCloser { return discard{} },
		// Quotas would refuse requests for another reason than overload.
		Settings: map[string]string{"auth-enabled": "true", "root-api-key": c.key, "meter-enabled": "false"},
	}
	maps.Copy(options.Settings, c.settings)
	for _, block := range c.blocks[:c.size] {
		options.Ports = append(options.Ports, block.Port)
	}
	if c.tls {
		if err := c.prepare(ctx, server, options.Ports); err != nil {
			return err
		}
		options.RootCAs = c.roots
		options.Settings["http-tls-cert"], options.Settings["http-tls-key"] = c.path("pair.pem"), c.path("pair.pem")
	}

	if c.nodes, err = localcluster.New(options); err != nil {
		return err
	}
	if err := c.confineNodes(); err != nil {
		return err
	}
	if err := c.nodes.Start(); err != nil {
		return err
	}
	if c.admin, err = c.client(c.nodes.URLs()); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return c.nodes.WaitReady(ctx)
}

// discard takes the log of a node, which has the default level, since logging is a part of the cost of a request.
type discard struct{}

func (discard) Write(p []byte) (int, error) { return len(p), nil }
func (discard) Close() error                { return nil }

func (c *cluster) confineNodes() error {
	for _, n := range c.nodes.Nodes {
		if !c.inCgroups {
			n.Env = []string{"GOMAXPROCS=1"}
			continue
		}

		group, err := newCgroup()
		if err != nil {
			return err
		}
		c.groups = append(c.groups, group)
		n.Wrap = group.wrapper()
	}
	return c.limit(float64(runtime.NumCPU()))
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

func (c *cluster) client(urls []string, options ...client.Option) (*client.Client, error) {
	return client.New(urls, append(options, client.WithAPIKey(c.key), client.WithRootCAs(c.roots))...)
}

func (c *cluster) limit(processors float64) error {
	var errs []error
	for _, group := range c.groups {
		errs = append(errs, group.limit(processors))
	}
	return errors.Join(errs...)
}

func (c *cluster) signal(signal os.Signal) error {
	var errs []error
	for _, n := range c.nodes.Nodes {
		errs = append(errs, n.Signal(signal))
	}
	return errors.Join(errs...)
}

// limitWhenIdle lets the nodes finish their background work without a limit, and then sets one.
func (c *cluster) limitWhenIdle(ctx context.Context, processors float64) error {
	if err := c.limit(float64(runtime.NumCPU())); err != nil {
		return err
	}
	if err := c.awaitBackgroundWork(ctx); err != nil {
		return err
	}
	if err := harness.AwaitIdle(ctx, time.Second, c.nodes.Nodes...); err != nil {
		return err
	}
	return c.limit(processors)
}

// awaitBackgroundWork waits until every node can search all claims, and has listed their disputes.
func (c *cluster) awaitBackgroundWork(ctx context.Context) error {
	for _, url := range c.nodes.URLs() {
		db, err := c.client([]string{url})
		if err != nil {
			return err
		}

		_, searched := db.Search(ctx, client.Search{Text: "0x0"}) // which matches nothing
		_, listed := db.Conflicts(ctx, client.Query{})
		db.Close()
		if err := errors.Join(searched, listed); err != nil {
			return fmt.Errorf("wait for the background work of %s: %w", url, err)
		}
	}
	return nil
}

// term asks the nodes directly for their highest Raft term.
func (c *cluster) term(ctx context.Context) (int, error) {
	endpoints := make([]int, c.size)
	for i := range endpoints {
		endpoints[i] = i
	}
	return harness.HighestTerm(ctx, c.admin, endpoints...)
}

// probe asks every node whether it is alive and ready, over a new connection each time as Kubernetes does. stop
// returns the longest time that a probe took.
func (c *cluster) probe(ctx context.Context) (stop func() time.Duration) {
	web := &http.Client{Timeout: probeTimeout, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: c.roots}}}
	probing, cancel := context.WithCancel(ctx)

	var mu sync.Mutex
	var slowest time.Duration
	var probers sync.WaitGroup
	for _, url := range c.nodes.URLs() {
		probers.Go(func() {
			paths := []string{"/livez", "/readyz"}
			for i := 0; timing.Sleep(probing, probePause) == nil; i++ {
				took := timeProbe(ctx, web, url+paths[i%len(paths)])

				mu.Lock()
				slowest = max(slowest, took)
				mu.Unlock()
			}
		})
	}

	return func() time.Duration {
		cancel()
		probers.Wait()
		return slowest
	}
}

func timeProbe(ctx context.Context, web *http.Client, url string) time.Duration {
	began := time.Now()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return probeTimeout
	}
	response, err := web.Do(request)
	if err != nil {
		return probeTimeout
	}
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		return probeTimeout
	}
	return time.Since(began)
}

func (c *cluster) close() error {
	if c.admin != nil {
		c.admin.Close()
	}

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
