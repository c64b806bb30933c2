package httpapi

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
)

// entryBody documents the body of an entry.
func entryBody(schema, example string) *bodyDoc {
	return &bodyDoc{description: "The entry.", media: []string{v1.MediaJSON}, schemas: []string{schema}, example: example}
}

// accept completes the route of a write of one entry that is not a claim. decode reads and
// normalises the entry.
func accept(limit int64, decode func(c *call, body []byte) (assertion.Entry, error), r route) route {
	return acceptBy(limit, func(c *call, body []byte) (*v1.AssertResponse, error) {
		entry, err := decode(c, body)
		if err != nil {
			return nil, err
		}
		return c.server.writer.Put(c.Request().Context(), c.writeRequest(), entry)
	}, r)
}

// acceptBy is accept for a route that stores its body by itself.
func acceptBy(limit int64, store func(c *call, body []byte) (*v1.AssertResponse, error), r route) route {
	r.method = http.MethodPost
	r.answers = []answerDoc{
		{http.StatusCreated, "The entry is new.", v1.MediaJSON, "AssertResponse"},
		{http.StatusOK, "The entry changes nothing: it is there already.", v1.MediaJSON, "AssertResponse"},
	}
	r.codes = slices.Concat(r.codes, bodyCodes(), writeCodes(),
		[]string{assertion.CodeMissingField, assertion.CodeNumberNotFinite, assertion.CodeTooManyCombiningMarks, v1.CodeErased})
	r.handler = storeBody(limit, store)
	return r
}

// storeBody makes the handler of a route that stores the one entry in its JSON body.
func storeBody(limit int64, store func(c *call, body []byte) (*v1.AssertResponse, error)) handler {
	return func(s *Server, c *call) error {
		if err := c.ready(); err != nil {
			return err
		}
		body, err := jsonBody(c, limit)
		if err != nil {
			return err
		}
		answer, err := store(c, body)
		c.showQuota()
		if answer != nil {
			setIndex(c, answer.Index)
		}
		if err != nil {
			return err
		}
		status := http.StatusOK
		switch answer.Status {
		case v1.StatusCreated:
			status = http.StatusCreated
		case v1.StatusQuarantined:
			status = http.StatusAccepted
		}
		return s.answer(c, status, v1.MediaJSON, answer)
	}
}

// ifUnchanged gives the route of a reviewer's write the parameter unchanged_since. effect says what that checks.
func ifUnchanged(effect string, r route) route {
	r.params = append(slices.Clip(r.params), paramDoc{in: inQuery, name: "unchanged_since", schema: `{"type":"integer","minimum":0}`,
		description: "The `index` of the read that this rests on. " + effect + " A repeat stores nothing, and succeeds."})
	r.codes = append(slices.Clip(r.codes), v1.CodeChangedSince)
	if !slices.Contains(r.codes, v1.CodeHistoryMismatch) {
		r.codes = append(r.codes, v1.CodeHistoryMismatch)
	}

	store := r.handler
	r.handler = func(s *Server, c *call) error {
		if c.query.Has("unchanged_since") {
			c.unchangedSince = new(uint64(c.query.number("unchanged_since", 0, 0, math.MaxInt)))
		}
		if c.query.err != nil {
			return c.query.err
		}
		return store(s, c)
	}
	return r
}

// writeRequest says who sends a write, once its body has been read.
func (c *call) writeRequest() ingest.Request {
	header := c.Request().Header
	stage := header.Get(v1.HeaderStage)
	return ingest.Request{Caller: c.server.caller(c), Key: c.key, Scope: c.scope, Account: c.account, Bytes: max(c.read, 0),
		Lenient: c.server.limits.Lenient(c.key),
		Nonce:   header.Get(v1.HeaderPoWNonce), Timestamp: header.Get(v1.HeaderPoWTimestamp), Vouch: header.Get(v1.HeaderVouch) == "true",
		Verbatim: header.Get(v1.HeaderVerbatim) == "true", Staged: stage != "", Import: cmp.Or(stage, header.Get(v1.HeaderImport)), TimeLimit: timeLimit{c},
		Cells: header.Get(v1.HeaderImport) != "", NoHints: header.Get(v1.HeaderPrefer) == v1.PreferMinimal, UnchangedSince: c.unchangedSince}
}

// timeLimit lets package ingest start the time of a call.
type timeLimit struct{ call *call }

func (t timeLimit) Start() context.Context { return t.call.waitContext() }

// bodyDecoder adapts a decoder that needs nothing of the request but its body.
func bodyDecoder[E assertion.Entry](decode func([]byte) (E, error)) func(*call, []byte) (assertion.Entry, error) {
	return func(_ *call, body []byte) (assertion.Entry, error) { return decode(body) }
}
