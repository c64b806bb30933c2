package peerbench

import (
	"context"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/internal/process/localcluster"
)

func rqliteArguments(n *localcluster.Node, all []*localcluster.Node, _ localcluster.Certificate) []string {
	args := []string{"-node-id=" + n.Name, "-http-addr=" + n.HTTPAddr, "-raft-addr=" + n.ClusterAddr}
	if len(all) == 1 {
		return append(args, n.DataDir)
	}
	var members []string
	for _, member := range all {
		members = append(members, member.ClusterAddr)
	}
	return append(args, fmt.Sprint("-bootstrap-expect=", len(all)), "-join="+strings.Join(members, ","), n.DataDir)
}

// rqlite keeps the claims in one table, with the indexes that StemeDB has. A batch is one INSERT
// with several rows.
type rqlite struct{}

// statement is a request with one SQL statement, whose parameters are a list in JSON without its
// brackets. rqlite reports a failure with status 200.
func statement(path, sql string, parameters ...string) request {
	body := fmt.Appendf(nil, "[[%q", sql)
	for _, list := range parameters {
		body = append(append(body, ','), list...)
	}
	return request{path: path, body: append(body, "]]"...), want: `"results"`, faults: []string{`"error"`}}
}

// blob is a parameter that rqlite stores as bytes. The table is STRICT, so it would refuse text.
func blob(bytes []byte) string { return `"x'` + hex.EncodeToString(bytes) + `'"` }

func (rqlite) schema() (requests []request) {
	for _, sql := range []string{
		`CREATE TABLE claims (hash BLOB NOT NULL UNIQUE, subject TEXT, predicate TEXT, value TEXT, confidence REAL, ` +
			`class TEXT, source BLOB, agent BLOB, signature BLOB, made_at INTEGER) STRICT`,
		"CREATE INDEX by_question ON claims (subject, predicate)",
		"CREATE INDEX by_predicate ON claims (predicate)",
		"CREATE INDEX by_source ON claims (source)",
		"CREATE INDEX by_agent ON claims (agent)",
		"CREATE INDEX by_made_at ON claims (made_at)",
	} {
		requests = append(requests, statement("/db/execute", sql))
	}
	return requests
}

// row relies on names and values being printable ASCII, which Go and JSON quote alike.
func row(r record) string {
	c, signed := r.claim, r.claim.Signatures[0]
	return fmt.Sprintf("%s,%q,%q,%q,%g,%q,%s,%s,%s,%d", blob(r.hash[:]), c.Subject, c.Predicate, r.value, c.Confidence,
		c.SourceClass, blob(c.SourceHash[:]), blob(signed.AgentID[:]), blob(signed.Signature[:]), c.Timestamp)
}

func (rqlite) write(records []record) request {
	const places = "(?,?,?,?,?,?,?,?,?,?)"
	var rows []string
	for _, r := range records {
		rows = append(rows, row(r))
	}
	return statement("/db/execute", "INSERT OR IGNORE INTO claims VALUES "+places+strings.Repeat(","+places, len(records)-1), rows...)
}

// read fetches the whole claim by its hash, as from StemeDB.
func (rqlite) read(r record) request {
	query := statement("/db/query?level=linearizable", "SELECT * FROM claims WHERE hash = ?", blob(r.hash[:]))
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
	err := node.decode(ctx, statement("/db/query?level=none", "SELECT COUNT(*) FROM claims"), &count)
	return status{leader: state.Store.Raft.State == "Leader", records: count.Results[0].Values[0][0]}, err
}
