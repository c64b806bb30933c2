package api

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

func exportRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/export", access: auth.Admin, handler: (*Server).export, // of everything, at the cost of one read
		id: "export", tag: tagHistory, summary: "Everything signed, as a file that verifies offline",
		description: "Streams the claims with all signatures, and what else answers rest on, at one log index, as NDJSON: a header, records, a trailer with counts and hashes. An answer that ends without a trailer is not whole. Claims that the content defence hides are left out, but not hidden transitions of exported claims, which are in effect. docs/use/export.md has the format.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "subject", schema: nameSchema, example: "Semaglutide", description: "Only claims on this subject, or prefix with `*`, under any of its names, and what bears on them."},
			{in: inQuery, name: "predicate", schema: nameSchema, example: "nausea_rate", description: "Only claims on this predicate, under any of its names, and what bears on them."},
			{in: inQuery, name: "since", schema: `{"type":"integer","minimum":0}`, example: "0", description: "Only what was committed after this log index, such as that of an earlier export."},
		}, consistencyParams()),
		answers: []answerDoc{{http.StatusOK, "The lines of an export.", v1.MediaNDJSON, ""}},
		codes:   append(readCodes(), v1.CodeOverloaded),
	}
}

const (
	// exportSlots bounds the exports that run at once: each keeps a state of the
	// index alive until it ends.
	exportSlots = 2
	// exportPiece is how much is written at once.
	exportPiece = 64 << 10
)

// export is GET /v1/export: everything that is signed, and what else answers
// rest on, at one log index, in the form of package export. It ends without a
// trailer if it cannot end well.
func (s *Server) export(c *call) error {
	demand, request := c.query.consistency(), parseExport(&c.query)
	if c.query.err != nil {
		return c.query.err
	}
	if err := c.ready(); err != nil {
		return err
	}
	select {
	case s.exports <- struct{}{}:
	default:
		return &fault.Error{Code: v1.CodeOverloaded, Detail: fmt.Sprintf("%d exports are running on this node", exportSlots), Fix: "wait for one to end, or ask another node"}
	}
	defer func() { <-s.exports }()
	s.metrics.queries.WithLabelValues("export").Inc()
	demand.After, request.Version = request.Since, s.config.Version
	view, err := s.open(c.bounded(), demand)
	if err != nil {
		return err
	}
	defer view.Close()
	if err := s.beginRead(c, view.Applied().Index, demand.Level, nil); err != nil {
		return err
	}
	if !begin(c, v1.MediaNDJSON) {
		return nil
	}
	to := &exportStream{server: s, call: c}
	if _, err = query.Export(view, to, request); err == nil {
		err = to.push()
	}
	if err != nil {
		s.config.Logger.WarnContext(c.Request().Context(), "an export ended before its end", "error", err)
	}
	return nil
}

func parseExport(q *queryString) query.ExportRequest {
	req := query.ExportRequest{Filter: q.selection()}
	if q.Has("since") {
		var err error
		if req.Since, err = strconv.ParseUint(q.Get("since"), 10, 64); err != nil {
			q.refuse(fault.Invalid("since", "not a log index", "give the index of an earlier export"))
		}
	}
	return req
}

// exportStream is the answer that an export or a table is written to.
type exportStream struct {
	server *Server
	call   *call
	piece  bytes.Buffer
}

// Write implements io.Writer: it collects a piece and sends it.
func (x *exportStream) Write(b []byte) (int, error) {
	x.piece.Write(b)
	if x.piece.Len() < exportPiece {
		return len(b), nil
	}
	return len(b), x.push()
}

// push sends what is collected, as long as the client takes it, its key is good
// and the node is not stopping.
func (x *exportStream) push() error {
	if err := x.server.draining.Err(); err != nil {
		return fmt.Errorf("the node is stopping: %w", err)
	}
	if err := x.server.stillAllowed(x.call); err != nil {
		return err
	}
	return push(x.call, &x.piece)
}
