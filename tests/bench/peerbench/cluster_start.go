package peerbench

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"io"
	"net/http"
	"syscall"

	"github.com/stemedb/stemedb/internal/process/localcluster"
)

// start runs the nodes with their data and logs in dir. Call close even if it fails.
func (c *cluster) start(ctx context.Context, dir string) (err error) {
	if err := c.prepare(dir); err != nil {
		return err
	}

	syscall.Sync() // what the trial before has left for the disk
	starting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := errors.Join(c.processes.Start(), c.processes.WaitReady(starting)); err != nil {
		return err
	}

	c.operators, err = c.connect(etcdOperator, c.rootSecret)
	if err != nil {
		return err
	}
	for _, r := range c.schema() {
		if err := c.operators[0].send(starting, r); err != nil {
			return err
		}
	}
	if err := c.waitFor(starting, 0); err != nil {
		return err
	}

	if c.deployment != production {
		c.nodes = c.operators
		return nil
	}
	return c.enterProduction(ctx)
}

// prepare makes the nodes and their files, without starting them.
func (c *cluster) prepare(dir string) (err error) {
	if c.deployment != bare {
		c.tls, err = localcluster.NewCertificate(dir)
		if err != nil {
			return err
		}
	}
	c.client = &http.Client{Transport: &http.Transport{
		MaxIdleConnsPerHost: 256, DisableCompression: true, TLSClientConfig: &tls.Config{RootCAs: c.tls.Roots},
	}}

	oursInProduction := c.ours() && c.deployment == production
	if oursInProduction {
		c.rootSecret = rand.Text() + rand.Text()
	}

	options := localcluster.Options{
		Binary: c.binary, Dir: dir, RootCAs: c.tls.Roots, Env: localcluster.CleanEnv(),
		Output: func(*localcluster.Node) io.WriteCloser { return localcluster.StandardError{} },
	}
	if c.ours() {
		options.Settings = c.stemedbSettings()
	} else {
		options.Arguments = func(n *localcluster.Node, all []*localcluster.Node) []string { return c.arguments(n, all, c.tls) }
	}

	c.ports, err = localcluster.ReserveBlocks(c.size)
	if err != nil {
		return err
	}
	for _, block := range c.ports {
		options.Ports = append(options.Ports, block.Port)
	}

	c.processes, err = localcluster.New(options)
	if err != nil {
		return err
	}
	for _, n := range c.processes.Nodes {
		// The log goes straight to a file: through a pipe, each line would wake the client.
		n.Wrap = []string{"sh", "-c", `exec "$@" >"$0" 2>&1`, n.DataDir + ".log"}

		if oursInProduction {
			if err := fillAuditLog(n); err != nil {
				return err
			}
		}
	}
	return nil
}

// enterProduction gives the application credentials of its own, and opens the watches, which last as long as ctx.
func (c *cluster) enterProduction(ctx context.Context) error {
	admit := c.admitToEtcd
	if c.ours() {
		admit = c.admitToStemeDB
	}

	admitting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	secret, watch, err := admit(admitting)
	if err != nil {
		return err
	}

	c.nodes, err = c.connect(etcdApplication, secret)
	if err != nil {
		return err
	}
	return c.watches.open(ctx, watch)
}

// connect returns an endpoint for each node. The secret is an API key or the password of a user of etcd, and may be empty.
func (c *cluster) connect(etcdUser, secret string) (nodes []endpoint, err error) {
	for _, n := range c.processes.Nodes {
		node := endpoint{client: c.client, url: n.URL, apiKey: secret}
		if c.dial != nil {
			node.etcd, err = c.dial(n.URL, c.tls.Roots, etcdUser, secret)
			if err != nil {
				return nil, err
			}
			c.etcdClients = append(c.etcdClients, node.etcd)
		}
		nodes = append(nodes, node)
	}
	return nodes, nil
}

func (c *cluster) close() error {
	c.watches.close()
	if c.client != nil {
		c.client.CloseIdleConnections()
	}

	var errs []error
	for _, client := range c.etcdClients {
		errs = append(errs, client.Close())
	}
	if c.processes != nil {
		errs = append(errs, c.processes.Close())
	}
	for _, block := range c.ports {
		errs = append(errs, block.Release())
	}
	return errors.Join(errs...)
}
