package localcluster

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"io"
	"maps"
	"os"
	"time"
)

// TemporaryCluster is a cluster of the checkout's own server, on ports and in a
// folder that are given back when it is closed.
type TemporaryCluster struct {
	*Cluster
	// RootCAs and RootKey are what a client needs. They are set only if the cluster is secure.
	RootCAs *x509.CertPool
	RootKey string

	dir    string
	blocks []*Block
}

// Temporary builds the server, starts nodes with the given settings besides the
// defaults, and waits until they are ready. Their errors go to standard error.
func Temporary(ctx context.Context, nodes int, settings map[string]string) (*TemporaryCluster, error) {
	binary, err := Build(ctx, "cmd/stemedb")
	if err != nil {
		return nil, err
	}
	return TemporaryOf(ctx, binary, "", nodes, settings)
}

// TemporaryOf is Temporary with a server that is built already, and the folder
// that the nodes' data goes into a new folder of; empty means that for temporary
// files.
func TemporaryOf(ctx context.Context, binary, dir string, nodes int, settings map[string]string) (*TemporaryCluster, error) {
	return temporary(ctx, binary, dir, nodes, settings, false)
}

// SecureTemporaryOf is TemporaryOf with authentication, and with TLS for clients and between the nodes.
func SecureTemporaryOf(ctx context.Context, binary, dir string, nodes int, settings map[string]string) (*TemporaryCluster, error) {
	return temporary(ctx, binary, dir, nodes, settings, true)
}

func temporary(ctx context.Context, binary, dir string, nodes int, settings map[string]string, secure bool) (*TemporaryCluster, error) {
	t := &TemporaryCluster{}
	var err error
	if t.dir, err = os.MkdirTemp(dir, "stemedb-cluster-"); err != nil {
		return nil, err
	}
	if t.blocks, err = ReserveBlocks(nodes); err != nil {
		return nil, errors.Join(err, t.Close())
	}
	options := Options{
		Binary: binary, Dir: t.dir, Env: CleanEnv(), Settings: map[string]string{"log-level": "error"},
		Output: func(*Node) io.WriteCloser { return StandardError{} },
	}
	for name, value := range settings {
		options.Settings[name] = value
	}
	if secure {
		if err := t.secure(&options); err != nil {
			return nil, errors.Join(err, t.Close())
		}
	}
	for _, b := range t.blocks {
		options.Ports = append(options.Ports, b.Port)
	}
	if t.Cluster, err = New(options); err != nil {
		return nil, errors.Join(err, t.Close())
	}
	ready, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := errors.Join(t.Start(), t.WaitReady(ready)); err != nil {
		return nil, errors.Join(err, t.Close())
	}
	return t, nil
}

// secure makes a certificate and a root key. They go into the environment, so that neither the list of
// processes nor Settings shows the secret.
func (t *TemporaryCluster) secure(o *Options) error {
	c, err := NewCertificate(t.dir)
	if err != nil {
		return err
	}

	t.RootCAs, t.RootKey = c.Roots, rand.Text()+rand.Text()
	o.RootCAs = c.Roots
	o.Settings["auth-enabled"] = "true"
	o.Env = append(o.Env, "STEMEDB_ROOT_API_KEY="+t.RootKey,
		"STEMEDB_TLS_CERT="+c.CertFile, "STEMEDB_TLS_KEY="+c.KeyFile, "STEMEDB_TLS_CA="+c.CAFile,
		"STEMEDB_HTTP_TLS_CERT="+c.CertFile, "STEMEDB_HTTP_TLS_KEY="+c.KeyFile)
	return nil
}

// Dir is the folder of the nodes' data.
func (t *TemporaryCluster) Dir() string { return t.dir }

// Settings are those of the nodes that were asked for, besides addresses and the
// like.
func (t *TemporaryCluster) Settings() map[string]string { return maps.Clone(t.options.Settings) }

// Close ends the nodes at once and removes what they left.
func (t *TemporaryCluster) Close() error {
	var errs []error
	if t.Cluster != nil {
		errs = append(errs, t.Kill(), t.Cluster.Close())
	}
	for _, b := range t.blocks {
		errs = append(errs, b.Release())
	}
	return errors.Join(append(errs, os.RemoveAll(t.dir))...)
}

// StandardError is an Output that a node cannot close when it ends.
type StandardError struct{}

func (StandardError) Write(p []byte) (int, error) { return os.Stderr.Write(p) }
func (StandardError) Close() error                { return nil }
