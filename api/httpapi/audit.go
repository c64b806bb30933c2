package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

func auditQueriesRoute() route {
	const text = `{"type":"string"}`
	return route{
		method: http.MethodGet, path: "/v1/audit/queries", access: auth.Audit, handler: (*Server).auditQueries,
		id: "auditQueries", tag: tagHistory, summary: "Who read what",
		description: "Reads that came with an API key or named an agent in X-Agent-Id, newest first. A watch is recorded when it begins. A record with `gap` stands for a time from which reads may be missing. " +
			"Each node keeps a limited number of its own records, and `nodes` says from when they are complete. With a filter, a page may be short or empty although more follows.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "subject", schema: text, description: "Only reads of this subject under any of its names, or of those with this prefix if it ends in `*`. Reads that may have included it have `may_cover`."},
			{in: inQuery, name: "by", schema: text, description: "Only reads of the API key with this id or name, or of the person with this id."},
			{in: inQuery, name: "agent_id", schema: hashSchema, description: "Reads of this agent."},
			{in: inQuery, name: "since", schema: text, description: "Only reads from this time on: Unix seconds after `@`, RFC 3339, or a date, a month or a year in UTC."},
			{in: inQuery, name: "until", schema: text, description: "Only reads up to this time. " + endForms},
			{in: inQuery, name: "all_nodes", schema: `{"type":"boolean"}`, description: "Searches the logs of all members, and not only that of this node. That is the default with `subject` or `by`."},
		}, listParams(), []paramDoc{cursorParam()}),
		answers: []answerDoc{{http.StatusOK, "The reads.", v1.MediaJSON, "AuditResponse"}},
		codes:   []string{v1.CodeInvalidParameter, v1.CodeBadCursor, v1.CodeNotFound},
	}
}

func parseAuditSearch(q *queryString) auditlog.Search {
	search := auditlog.Search{Limit: q.limit()}
	search.Since, search.Until = q.auditPeriod()
	if id := q.agent(""); id != nil {
		search.Agent = id.String()
	}

	if q.Has("cursor") {
		before, err := strconv.ParseUint(q.Get("cursor"), 10, 64)
		if err != nil || before == 0 {
			q.refuse(cluster.ErrBadCursor)
		}
		search.Before = before
	}
	return search
}

func (s *Server) auditQueries(c *call) (err error) {
	q, log := &c.query, s.audit.Load()
	search, by, subject := parseAuditSearch(q), q.typedName("by"), q.typedName("subject")
	allNodes := q.flag("all_nodes", by != "" || subject != "")
	if log == nil && !allNodes {
		return s.auditOff()
	}
	if q.err != nil {
		return q.err
	}

	search.Filter, err = s.readFilter(c, by, subject)
	if err != nil {
		return err
	}

	pages := make([]auditlog.Found, 1)
	if allNodes {
		pages, err = s.searchAllNodes(c, search)
	} else {
		pages[0], err = log.Search(c.Request().Context(), s.node(), search, s.reachOf)
	}
	if err != nil {
		return err
	}

	reads, next := auditlog.Merge(pages, search.Limit)
	if err := nameReaders(c, reads); err != nil {
		return err
	}

	out := v1.AuditResponse{Queries: reads}
	for _, page := range pages {
		out.Nodes = append(out.Nodes, page.Node)
	}
	if next != 0 {
		out.NextCursor = strconv.FormatUint(next, 10)
	}
	if log != nil {
		out.Dropped = log.Dropped()
	}
	return s.ok(c, out)
}

func auditQueryRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/audit/query/:id", access: auth.Audit, handler: (*Server).auditQuery,
		id: "auditQuery", tag: tagHistory, summary: "One audited read",
		params:  []paramDoc{{in: inPath, name: "id", schema: nameSchema, required: true, example: "n1-1735689600000000", description: "Its id."}},
		answers: []answerDoc{{http.StatusOK, "The read.", v1.MediaJSON, "AuditRecord"}},
		codes:   []string{v1.CodeInvalidParameter, v1.CodeNotFound},
	}
}

func (s *Server) auditQuery(c *call) error {
	if s.audit.Load() == nil {
		return s.auditOff()
	}
	at := strings.LastIndexByte(c.Param("id"), '-')
	number, err := strconv.ParseUint(c.Param("id")[at+1:], 10, 64)
	if at < 0 || err != nil {
		return fault.Invalid("id", "not the id of an audit record", "give an id of /v1/audit/queries")
	}
	if node := c.Param("id")[:at]; node != s.node() {
		return &fault.Error{Code: v1.CodeNotFound, Field: "id", Detail: fmt.Sprintf("the query was answered by the node %.63q, which keeps the record", node), Fix: "ask that node; /v1/cluster has its address"}
	}
	entry, err := s.audit.Load().Get(number)
	if errors.Is(err, auditlog.ErrNotFound) {
		return &fault.Error{Code: v1.CodeNotFound, Field: "id", Detail: "there is no such record; it may have been removed to make room", Fix: "list what there is with /v1/audit/queries"}
	}
	if err != nil {
		return err
	}
	record, err := entry.Decode(s.node())
	if err != nil {
		return err
	}

	reads := []v1.AuditRecord{record}
	if err := nameReaders(c, reads); err != nil {
		return err
	}
	return s.ok(c, reads[0])
}

func (s *Server) auditOff() error {
	return &fault.Error{Code: v1.CodeNotFound, Detail: "this node keeps no audit of queries", Fix: "switch it on with STEMEDB_AUDIT_ENABLED=true"}
}

// KeepAudit begins to record the reads that name an agent in X-Agent-Id, or come
// with an API key. The caller closes the log after the server has ended.
func (s *Server) KeepAudit(l *auditlog.Log) { s.audit.Store(l) }

type consoleScanKey struct{}

// MarkScan returns a context whose in-process reads are recorded as scans of the console, whose claims nobody sees.
// The mark is no header or parameter, so that no reader can pass a read off as a scan.
func (s *Server) MarkScan(ctx context.Context) context.Context {
	return context.WithValue(ctx, consoleScanKey{}, true)
}

// audited reports whether a read is to be recorded: it names an agent or comes
// with an API key, and the node keeps an audit.
func (s *Server) audited(c *call) bool {
	return (c.agent != nil || c.key != nil) && s.audit.Load() != nil
}

// auditRead queues an audit record for the read, if it is audited. The record is written in the background, so the
// response does not wait for it.
func (s *Server) auditRead(c *call, index uint64, level cluster.Level, claims []assertion.Hash) error {
	if !s.audited(c) {
		return nil
	}
	record := v1.AuditRecord{
		Node: s.node(), AskedAt: s.now(), Path: c.Request().URL.Path, Query: auditlog.KeptQuery(c.Request().URL.Path, c.Request().URL.RawQuery),
		Index: index, Consistency: level.String(), Claims: slices.Clone(claims), RequestID: c.id,
		CitesAll: c.citesAll, ConsoleScan: c.Request().Context().Value(consoleScanKey{}) != nil, FollowedReferences: c.followedReferences,
	}
	who := ""
	if c.agent != nil {
		record.AgentID, who = *c.agent, c.agent.String()
	}
	if c.key != nil {
		record.KeyID = c.key.ID
	}
	return whenReleased(c.Request().Context(), func() error {
		s.keepRead(who, record)
		return nil
	})
}

// keepRead queues the record of a read. who is the agent that it names, if any.
func (s *Server) keepRead(who string, record v1.AuditRecord) {
	id, kept := s.audit.Load().Record(who, auditlog.EncodeRead(&record)) // one that is dropped is counted
	if s.config.AuditLines == nil {
		return
	}

	if kept {
		record.ID = record.Node + "-" + strconv.FormatUint(id, 10)
	}
	s.config.AuditLines.Record(auditlog.EncodeRead(&record))
}

// tableAudit records the read of a table once it has sent as many claims as a record holds, or has ended.
type tableAudit struct {
	record   func([]assertion.Hash) error
	claims   []assertion.Hash
	recorded bool
}

// add takes the next row, which may be nil.
func (a *tableAudit) add(row *v1.TableRow) error {
	if a.recorded || row == nil {
		return nil
	}

	a.claims = query.AppendCited(a.claims, row)
	if len(a.claims) < query.MaxAuditedClaims {
		return nil
	}
	return a.finish()
}

func (a *tableAudit) finish() error {
	if a.recorded {
		return nil
	}
	a.recorded = true
	return a.record(a.claims)
}
