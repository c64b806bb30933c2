package peerbench

import (
	"context"
	"encoding/base64"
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

// etcd speaks to etcd's JSON gateway, which passes each request on to its gRPC
// server. A batch is one transaction.
type etcd struct{}

func (etcd) schema() []request { return nil }

func (etcd) write(records []record) request {
	put := func(r record) string { return fmt.Sprintf(`{"key":%q,"value":%q}`, toBase64(r.key), toBase64(r.value)) }
	if len(records) == 1 {
		return request{path: "/v3/kv/put", body: []byte(put(records[0])), want: `"revision"`}
	}
	var operations []string
	for _, r := range records {
		operations = append(operations, `{"request_put":`+put(r)+`}`)
	}
	body := fmt.Appendf(nil, `{"success":[%s]}`, strings.Join(operations, ","))
	return request{path: "/v3/kv/txn", body: body, want: `"succeeded"`}
}

func (etcd) read(r record) request {
	return request{path: "/v3/kv/range", body: fmt.Appendf(nil, `{"key":%q}`, toBase64(r.key)), want: toBase64(r.value)}
}

func (etcd) status(ctx context.Context, node endpoint) (status, error) {
	var member struct {
		Header struct {
			ID string `json:"member_id"`
		}
		Leader string
	}
	if err := node.decode(ctx, request{path: "/v3/maintenance/status", body: []byte("{}")}, &member); err != nil {
		return status{}, err
	}
	const countAllKeys = `{"key":"AA==","range_end":"AA==","count_only":true,"serializable":true}`
	var keys struct {
		Count int `json:"count,string"`
	}
	err := node.decode(ctx, request{path: "/v3/kv/range", body: []byte(countAllKeys)}, &keys)
	return status{leader: member.Leader == member.Header.ID, records: keys.Count}, err
}

func toBase64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
