package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/internal/localcluster"
)

func rqliteArguments(n *localcluster.Node, all []*localcluster.Node) []string {
	var members []string
	for _, member := range all {
		members = append(members, member.ClusterAddr)
	}
	return []string{
		"-node-id=" + n.Name, "-http-addr=" + n.HTTPAddr, "-raft-addr=" + n.ClusterAddr,
		fmt.Sprint("-bootstrap-expect=", len(all)), "-join=" + strings.Join(members, ","), n.DataDir,
	}
}

// rqlite keeps the records in one table. A batch is one INSERT with several rows.
type rqlite struct{}

// statement is a request with one SQL statement. Keys and values are printable
// ASCII, which Go and JSON quote alike. rqlite reports a failure with status 200.
func statement(path, sql string, parameters ...string) request {
	body := fmt.Appendf(nil, "[[%q", sql)
	for _, parameter := range parameters {
		body = fmt.Appendf(body, ",%q", parameter)
	}
	return request{path: path, body: append(body, "]]"...), want: `"results"`, faults: []string{`"error"`}}
}

func (rqlite) schema() []request {
	return []request{statement("/db/execute", "CREATE TABLE records (name TEXT PRIMARY KEY, value TEXT)")}
}

func (rqlite) write(records []record) request {
	var parameters []string
	for _, r := range records {
		parameters = append(parameters, r.key, r.value)
	}
	sql := "INSERT OR REPLACE INTO records VALUES (?,?)" + strings.Repeat(",(?,?)", len(records)-1)
	return statement("/db/execute", sql, parameters...)
}

func (rqlite) read(r record) request {
	query := statement("/db/query?level=linearizable", "SELECT value FROM records WHERE name = ?", r.key)
	query.want = r.value
	return query
}

func (rqlite) status(ctx context.Context, node endpoint) (status, error) {
	var state struct {
		Store struct{ Raft struct{ State string } }
	}
	if err := node.decode(ctx, request{path: "/status"}, &state); err != nil {
		return status{}, err
	}
	var count struct{ Results [1]struct{ Values [1][1]int } }
	err := node.decode(ctx, statement("/db/query?level=none", "SELECT COUNT(*) FROM records"), &count)
	return status{leader: state.Store.Raft.State == "Leader", records: count.Results[0].Values[0][0]}, err
}
