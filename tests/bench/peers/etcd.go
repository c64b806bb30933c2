package main

import (
	"context"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/stemedb/stemedb/tests/bench/peerbench"
)

// member implements peerbench.EtcdClient. All workers share its connection, as they would in an application.
type member struct {
	client *clientv3.Client
	url    string
}

func dial(url string) (peerbench.EtcdClient, error) {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{url}, Logger: zap.NewNop()})
	if err != nil {
		return nil, fmt.Errorf("connect to etcd at %s: %w", url, err)
	}
	return member{client, url}, nil
}

func (m member) Put(ctx context.Context, pairs []peerbench.KeyValue) error {
	if len(pairs) == 1 {
		_, err := m.client.Put(ctx, pairs[0].Key, pairs[0].Value)
		return err
	}

	puts := make([]clientv3.Op, len(pairs))
	for i, pair := range pairs {
		puts[i] = clientv3.OpPut(pair.Key, pair.Value)
	}
	_, err := m.client.Txn(ctx).Then(puts...).Commit()
	return err
}

func (m member) Get(ctx context.Context, key string) ([]byte, error) {
	found, err := m.client.Get(ctx, key)
	if err != nil {
		return nil, err
	}
	if len(found.Kvs) == 0 {
		return nil, fmt.Errorf("%s does not have the key %s", m.url, key)
	}
	return found.Kvs[0].Value, nil
}

func (m member) Status(ctx context.Context) (leader bool, keys int, err error) {
	status, err := m.client.Status(ctx, m.url)
	if err != nil {
		return false, 0, err
	}

	all, err := m.client.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithCountOnly(), clientv3.WithSerializable())
	if err != nil {
		return false, 0, err
	}
	return status.Leader == status.Header.MemberId, int(all.Count), nil
}

func (m member) Close() error { return m.client.Close() }
