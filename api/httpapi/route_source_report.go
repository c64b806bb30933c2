package httpapi

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
)

func sourceReportRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/source-report", access: auth.Read, scope: optionalPrefix, endpoint: "source_report", handler: (*Server).sourceReport,
		weight: unlimitedWeight, subjects: namesPrefix("subject"), citesAll: always,
		id: "sourceReport", tag: tagKnowledge, summary: "What each source covers and how it has done, the most reliable first",
		description: "Reads every question of one state, and answers in NDJSON: an empty SourceReportLine each second, and then one with the report or an error.",
		params: slices.Concat([]paramDoc{
			subjectPrefixParam(),
			{in: inQuery, name: "predicate", schema: nameSchema, description: "Only this predicate, under all of its names."},
			{in: inQuery, name: "source_hash", schema: hashSchema, description: "Only this source, compared with all others."},
			{in: inQuery, name: "source", schema: nameSchema, description: "The same by the source's text; instead of `source_hash`."},
			{in: inQuery, name: "limit", schema: fmt.Sprintf(`{"type":"integer","minimum":1,"maximum":%d}`, math.MaxInt32), example: "10",
				description: "The number of sources. Default: all."},
			{in: inQuery, name: "sort", schema: `{"type":"string","enum":["` + strings.Join(v1.SourceOrders(), `","`) + `"],"default":"-reliability"}`, example: "-reliability",
				description: "The figure to sort by, descending with a leading `-`. Coverage is the number of entities."},
			offsetCursorParam(), waitParam(),
		}, consistencyParams()),
		answers: []answerDoc{{http.StatusOK, "The lines of the report.", v1.MediaNDJSON, ""}},
		codes:   append(readCodes(), v1.CodeOverloaded, v1.CodeBadCursor),
	}
}

// sourceReport is GET /v1/source-report.
func (s *Server) sourceReport(c *call) error {
	var selected assertion.Filter
	c.query.narrow(&selected)
	if c.query.Has("predicate") && c.query.Get("predicate") == "" {
		c.query.refuse(fault.Invalid("predicate", "empty", "name one, or leave the parameter out"))
	}
	request := disputes.SourceReportRequest{Prefix: c.subjectPrefix(), Predicate: unicode15.NFC(c.query.Get("predicate")), Source: selected.Source,
		Sort: c.query.Get("sort"), Window: paging.Window{Offset: c.query.offset(), Limit: c.query.number("limit", 0, 1, math.MaxInt32)}, Wait: c.query.wait()}
	if c.query.Has("sort") && !slices.Contains(v1.SourceOrders(), request.Sort) {
		c.query.refuse(fault.Invalid("sort", "not an order of sources", "use one of "+strings.Join(v1.SourceOrders(), ", ")))
	}
	return s.serveLongRead(c, func(r query.Reader, level cluster.Level) error {
		if err := request.AwaitNeeds(r); err != nil {
			return err
		}
		if err := s.beginRead(c, r.Index(), level, nil); err != nil {
			return err
		}

		return s.sendLines(c, func(ctx context.Context, send func(any) error) error {
			report, err := s.tracker.SourceReport(ctx, r, request)
			if err != nil {
				return err
			}
			return send(v1.SourceReportLine{Report: report})
		})
	})
}
