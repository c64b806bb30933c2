package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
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

func dial(url string, roots *x509.CertPool, user, password string) (peerbench.EtcdClient, error) {
	config := clientv3.Config{Endpoints: []string{url}, Logger: zap.NewNop()}
	if roots != nil {
		config.TLS = &tls.Config{RootCAs: roots}
	}
	if password != "" {
		config.Username, config.Password = user, password
	}

	client, err := clientv3.New(config)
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

func (m member) EnableAuth(ctx context.Context, user, password string) error {
	for _, name := range []string{"root", user} { // each has a role of the same name
		if _, err := m.client.RoleAdd(ctx, name); err != nil {
			return err
		}
		if _, err := m.client.UserAdd(ctx, name, password); err != nil {
			return err
		}
		if _, err := m.client.UserGrantRole(ctx, name, name); err != nil {
			return err
		}
	}

	const allKeys = "\x00" // as both ends of a range
	if _, err := m.client.RoleGrantPermission(ctx, user, allKeys, allKeys, clientv3.PermissionType(clientv3.PermReadWrite)); err != nil {
		return err
	}

	_, err := m.client.AuthEnable(ctx)
	return err
}

func (m member) Watch(ctx context.Context, key string, prefix bool) (wait func() error, err error) {
	options := []clientv3.OpOption{clientv3.WithCreatedNotify()}
	if prefix {
		options = append(options, clientv3.WithPrefix())
	}

	responses := m.client.Watch(ctx, key, options...)
	first := <-responses
	if !first.Created || first.Canceled {
		return nil, errors.Join(fmt.Errorf("%s has not created the watch of %s", m.url, key), first.Err())
	}

	return func() (last error) {
		for response := range responses {
			last = response.Err()
		}
		return last
	}, nil
}

func (m member) Close() error { return m.client.Close() }
