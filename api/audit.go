package api

import (
	"cmp"
	"encoding/json"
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
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/query"
)

func auditQueriesRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/audit/queries", access: auth.Audit, handler: (*Server).auditQueries,
		id: "auditQueries", tag: tagHistory, summary: "Who asked this node what",
		description: "Reads that came with an API key or named an agent in X-Agent-Id, newest first. A watch is recorded when it begins. A record with `gap` stands for a time from which reads may be missing. Each node keeps a limited number of its own records.",
		params:      slices.Concat([]paramDoc{{in: inQuery, name: "agent_id", schema: hashSchema, description: "Reads of this agent."}}, listParams(), []paramDoc{cursorParam()}),
		answers:     []answerDoc{{http.StatusOK, "The reads.", v1.MediaJSON, "AuditResponse"}},
		codes:       []string{v1.CodeInvalidParameter, v1.CodeBadCursor, v1.CodeNotFound},
	}
}

func (s *Server) auditQueries(c *call) error {
	if s.audit.Load() == nil {
		return s.auditOff()
	}
	q := &c.query
	limit, agent, before := q.limit(), "", uint64(0)
	if id := q.agent(""); id != nil {
		agent = id.String()
	}
	if q.Has("cursor") {
		var err error
		if before, err = strconv.ParseUint(q.Get("cursor"), 10, 64); err != nil || before == 0 {
			q.refuse(cluster.ErrBadCursor)
		}
	}
	if q.err != nil {
		return q.err
	}
	out, err := s.auditPage(agent, before, limit)
	if err != nil {
		return err
	}
	return s.ok(c, out)
}

// auditStep is how many records are read from the audit at a time, since each may be large.
const auditStep = 32

// auditPage reads a page of the records that are older than one, of all if before is 0.
func (s *Server) auditPage(agent string, before uint64, limit int) (*v1.AuditResponse, error) {
	out := &v1.AuditResponse{Queries: []v1.AuditRecord{}, Dropped: s.audit.Load().Dropped()}
	for budget := paging.NewBudget(limit); ; {
		entries, err := s.audit.Load().Page(agent, before, auditStep)
		if err != nil || len(entries) == 0 {
			return out, err
		}
		for _, e := range entries {
			if budget.Full() {
				out.NextCursor = strconv.FormatUint(before, 10)
				return out, nil
			}
			record, err := s.auditRecord(e)
			if err != nil {
				return nil, err
			}
			out.Queries, before = append(out.Queries, record), e.ID
			budget.Add(len(e.Data))
		}
	}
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
	record, err := s.auditRecord(entry)
	if err != nil {
		return err
	}
	return s.ok(c, record)
}

func (s *Server) auditOff() error {
	return &fault.Error{Code: v1.CodeNotFound, Detail: "this node keeps no audit of queries", Fix: "switch it on with STEMEDB_AUDIT_ENABLED=true"}
}

// auditRecord reads a stored record.
func (s *Server) auditRecord(e auditlog.Entry) (v1.AuditRecord, error) {
	var record v1.AuditRecord
	if err := json.Unmarshal(e.Data, &record); err != nil {
		return record, fmt.Errorf("audit record %d: %w", e.ID, err)
	}
	record.Node = cmp.Or(record.Node, s.node()) // a gap has none
	record.ID = record.Node + "-" + strconv.FormatUint(e.ID, 10)
	return record, nil
}

// KeepAudit begins to record the reads that name an agent in X-Agent-Id, or come
// with an API key. The caller closes the log after the server has ended.
func (s *Server) KeepAudit(l *auditlog.Log) { s.audit.Store(l) }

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
		Index: index, Consistency: level.String(), Claims: append([]assertion.Hash{}, claims...), RequestID: c.id,
	}
	who := ""
	if c.agent != nil {
		record.AgentID, who = *c.agent, c.agent.String()
	}
	if c.key != nil {
		record.KeyID = c.key.ID
	}
	data, err := json.Marshal(record)
	if err != nil {
		return fmt.Errorf("encode an audit record: %w", err)
	}
	id, kept := s.audit.Load().Record(who, data) // one that is dropped is counted
	if s.config.AuditLines == nil {
		return nil
	}
	if kept {
		record.ID = record.Node + "-" + strconv.FormatUint(id, 10)
	}
	if data, err = json.Marshal(record); err != nil {
		return fmt.Errorf("encode an audit record: %w", err)
	}
	s.config.AuditLines.Record(data)
	return nil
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
