package peerbench

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/internal/process/localcluster"
)

func etcdArguments(n *localcluster.Node, all []*localcluster.Node, tls localcluster.Certificate) []string {
	args, scheme := []string{"--name=" + n.Name, "--data-dir=" + n.DataDir}, "http://"
	if tls.Roots != nil {
		scheme = "https://"
		args = append(args, "--cert-file="+tls.CertFile, "--key-file="+tls.KeyFile,
			"--peer-cert-file="+tls.CertFile, "--peer-key-file="+tls.KeyFile, "--peer-trusted-ca-file="+tls.CAFile, "--peer-client-cert-auth")
	}

	var members []string
	for _, member := range all {
		members = append(members, member.Name+"="+scheme+member.ClusterAddr)
	}
	return append(args,
		"--listen-client-urls="+n.URL, "--advertise-client-urls="+n.URL,
		"--listen-peer-urls="+scheme+n.ClusterAddr, "--initial-advertise-peer-urls="+scheme+n.ClusterAddr,
		"--initial-cluster="+strings.Join(members, ","))
}

// The users of etcd in production. They have the same password.
const (
	etcdOperator    = "root"
	etcdApplication = "application"
)

// admitToEtcd switches authentication on, and connects the operator again as a user.
func (c *cluster) admitToEtcd(ctx context.Context) (password string, watch Watch, err error) {
	password = rand.Text()
	if err := c.operators[c.leader].etcd.EnableAuth(ctx, etcdApplication, password); err != nil {
		return "", nil, fmt.Errorf("switch on etcd's authentication: %w", err)
	}

	c.operators, err = c.connect(etcdOperator, password)
	if err != nil {
		return "", nil, err
	}

	watch = func(ctx context.Context, i int) (func() error, error) {
		return c.nodes[c.leader].etcd.Watch(ctx, fmt.Sprintf("tenant-%d/", i), i%2 == 1)
	}
	return password, watch, nil
}

// EtcdClient is etcd's gRPC client, connected to one member. The module in tests/bench/peers implements it.
type EtcdClient interface {
	// Put stores one pair, or several in one transaction.
	Put(ctx context.Context, pairs []KeyValue) error
	// Get reads a value, linearizably.
	Get(ctx context.Context, key string) ([]byte, error)
	// Status says whether the member is the leader, and how many keys it has applied.
	Status(ctx context.Context) (leader bool, keys int, err error)
	// EnableAuth adds the user root and one who may read and write all keys, both with the password, and then requires a user.
	EnableAuth(ctx context.Context, user, password string) error
	// Watch follows a key, or all keys with that prefix, until ctx ends. wait discards the events, and returns why they have ended.
	Watch(ctx context.Context, key string, prefix bool) (wait func() error, err error)
	Close() error
}

// KeyValue is what etcd stores of a record.
type KeyValue struct{ Key, Value string }

// DialEtcd connects to the member that serves clients at a URL. roots are nil without TLS, and the password is
// empty without authentication.
type DialEtcd func(url string, roots *x509.CertPool, user, password string) (EtcdClient, error)

// etcd makes requests for an EtcdClient.
type etcd struct{}

func (etcd) schema() []request { return nil }

func (etcd) write(records []record) request {
	pairs := make([]KeyValue, len(records))
	for i, r := range records {
		pairs[i] = KeyValue{r.key, r.value}
	}
	return request{grpc: func(ctx context.Context, member EtcdClient) error { return member.Put(ctx, pairs) }}
}

func (etcd) read(r record) request {
	return request{grpc: func(ctx context.Context, member EtcdClient) error {
		value, err := member.Get(ctx, r.key)
		if err != nil {
			return err
		}
		if string(value) != r.value {
			return fmt.Errorf("the key %s has the value %.100q, want %.100q", r.key, value, r.value)
		}
		return nil
	}}
}

func (etcd) status(ctx context.Context, node endpoint) (status, error) {
	leader, keys, err := node.etcd.Status(ctx)
	return status{leader: leader, records: keys}, err
}
