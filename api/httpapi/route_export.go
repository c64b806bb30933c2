package httpapi

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query/exporter"
)

func exportRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/export", access: auth.Admin, handler: (*Server).export, // of everything, at the cost of one read
		weight: unlimitedWeight, subjects: namesSubject,
		id: "export", tag: tagHistory, summary: "Everything signed, as a file that verifies offline",
		description: "Streams the claims with all signatures, and what else answers rest on, at one log index, as NDJSON: a header, records, a trailer with counts and hashes. An answer that ends without a trailer is not whole. Claims that wait in quarantine are marked. An export by subject or predicate leaves them out, and counts them. If replaced claims have expired, the header " + v1.HeaderCompleteFrom + " has the position after which none is missing. docs/reference/export-format.md has the format.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "subject", schema: nameSchema, example: "Semaglutide", description: "Only claims on this subject, or prefix with `*`, under any of its names, and what bears on them."},
			{in: inQuery, name: "predicate", schema: nameSchema, example: "nausea_rate", description: "Only claims on this predicate, under any of its names, and what bears on them."},
			{in: inQuery, name: "since", schema: `{"type":"integer","minimum":0}`, example: "0", description: "Only what was committed after this log index, such as that of an earlier export. A question that was decided since comes with all its decisions. Erasures and removals since then are included."},
			{in: inQuery, name: "blocks", schema: `{"type":"boolean","default":false}`, description: "Has no effect. Clients of version 0.10 send it."},
			{in: inQuery, name: "states", schema: `{"type":"boolean","default":false}`, description: "Has no effect. Clients of version 0.10 send it."},
			{in: inQuery, name: "signed", schema: `{"type":"boolean","default":false}`, description: "Adds a line after the trailer, whose field `stemedb_signature` is the node's signature over all bytes before that line. Keep it in a separate file."},
		}, consistencyParams()),
		answers: []answerDoc{{http.StatusOK, "The lines of an export.", v1.MediaNDJSON, ""}},
		codes:   readCodes(),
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
	demand, request, signed := c.query.consistency(), parseExport(&c.query), c.query.flag("signed", false)
	demand.After, demand.Receipt, request.Version = request.Since, signed, s.config.Version
	count := func(v View) error {
		sayCompleteFrom(c, v)
		s.metrics.queries.WithLabelValues("export").Inc()
		return nil
	}
	act := assertion.AuditEvent{Action: "create"}
	// A filter may be a secret or a part of a name, which no erasure would find in the log.
	for _, filter := range []string{"subject", "predicate"} {
		if c.query.Has(filter) {
			act.Detail += ", filtered by " + filter
		}
	}
	return s.streamState(c, demand, act, count, func(v View, to io.Writer) error {
		sum := sha256.New()
		if _, err := exporter.Write(v, io.MultiWriter(to, sum), request); err != nil || !signed {
			return err
		}
		return proof.SignExport(to, v.ClusterID(), assertion.Hash(sum.Sum(nil)), s.sign)
	})
}

// streamState answers with lines of JSON from one view, however long that takes, and records
// that as an export. prepare may still refuse the request, but an error of write can only end the
// answer early.
func (s *Server) streamState(c *call, demand cluster.Consistency, act assertion.AuditEvent, prepare func(View) error, write func(View, io.Writer) error) error {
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
	view, err := s.open(c.waitContext(), demand)
	if err != nil {
		return err
	}
	defer view.Close()
	if err := c.AwaitTurn(c.waitContext()); err != nil {
		return err
	}
	if err := c.newShare().Begin(c.waitContext()); err != nil {
		return err
	}
	if err := prepare(view); err != nil {
		return err
	}
	if err := s.beginRead(c, view.Applied().Index, demand.Level, nil); err != nil {
		return err
	}
	act.Topic = assertion.ActExport
	act.Detail = fmt.Sprintf("at log index %d%s", view.Applied().Index, act.Detail)
	if demand.After > 0 {
		act.Detail += fmt.Sprintf(", since %d", demand.After)
	}
	s.recordAct(c, act)
	if !begin(c, v1.MediaNDJSON) {
		return nil
	}
	to := &exportStream{server: s, call: c}
	if err = write(view, to); err == nil {
		err = to.push()
	}
	if err != nil {
		s.config.Logger.WarnContext(c.Request().Context(), "an export ended before its end", "path", c.Path(), "error", err)
	}
	return nil
}

func parseExport(q *queryString) exporter.Request {
	q.flag("blocks", true) // only their values are checked
	q.flag("states", true)

	req := exporter.Request{Filter: q.selection()}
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

// smallResponse is how much a small read may collect before it counts as heavy.
const smallResponse = 1 << 20

// Write implements io.Writer: it collects a piece and sends it.
func (x *exportStream) Write(b []byte) (int, error) {
	x.piece.Write(b)
	if x.piece.Len() < exportPiece {
		return len(b), nil
	}

	if share := &x.call.share; share.Light() { // only a read with a slot may go on at the pace of its client
		if x.piece.Len() < smallResponse {
			return len(b), nil
		}
		if err := share.Admit(x.call.Request().Context()); err != nil {
			return len(b), err
		}
	}

	if err := x.push(); err != nil {
		return len(b), err
	}
	return len(b), x.call.share.Step(x.call.Request().Context())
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
