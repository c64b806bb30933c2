package peerbench

import (
	"context"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/internal/localcluster"
)

func etcdArguments(n *localcluster.Node, all []*localcluster.Node) []string {
	var members []string
	for _, member := range all {
		members = append(members, member.Name+"=http://"+member.ClusterAddr)
	}
	return []string{
		"--name=" + n.Name, "--data-dir=" + n.DataDir,
		"--listen-client-urls=" + n.URL, "--advertise-client-urls=" + n.URL,
		"--listen-peer-urls=http://" + n.ClusterAddr, "--initial-advertise-peer-urls=http://" + n.ClusterAddr,
		"--initial-cluster=" + strings.Join(members, ","),
	}
}

// EtcdClient is etcd's gRPC client, connected to one member. The module in tests/bench/peers implements it.
type EtcdClient interface {
	// Put stores one pair, or several in one transaction.
	Put(ctx context.Context, pairs []KeyValue) error
	// Get reads a value, linearizably.
	Get(ctx context.Context, key string) ([]byte, error)
	// Status says whether the member is the leader, and how many keys it has applied.
	Status(ctx context.Context) (leader bool, keys int, err error)
	Close() error
}

// KeyValue is what etcd stores of a record.
type KeyValue struct{ Key, Value string }

// DialEtcd connects to the member that serves clients at a URL.
type DialEtcd func(url string) (EtcdClient, error)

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
