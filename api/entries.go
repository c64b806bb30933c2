package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// entryBody documents the body of an entry.
func entryBody(schema, example string) *bodyDoc {
	return &bodyDoc{description: "The entry.", media: []string{v1.MediaJSON}, schemas: []string{schema}, example: example}
}

// accept completes the route of a write of one entry that is no claim: decode
// reads and normalises it; it is then held to its rules and, where it has them,
// to the clock and its signature.
func accept(limit int64, decode func(c *call, body []byte) (assertion.Entry, error), r route) route {
	r.method = http.MethodPost
	r.answers = []answerDoc{
		{http.StatusCreated, "The entry is new.", v1.MediaJSON, "AssertResponse"},
		{http.StatusOK, "The entry changes nothing: it is there already.", v1.MediaJSON, "AssertResponse"},
	}
	r.codes = slices.Concat(r.codes, bodyCodes(), writeCodes(),
		[]string{assertion.CodeMissingField, assertion.CodeNumberNotFinite, assertion.CodeTooManyCombiningMarks, v1.CodeErased})
	r.handler = func(s *Server, c *call) error {
		if err := c.ready(); err != nil {
			return err
		}
		body, err := jsonBody(c, limit)
		if err != nil {
			return err
		}
		entry, err := decode(c, body)
		if err != nil {
			return err
		}
		if err := mayStore(c, entry); err != nil {
			return err
		}
		if err := s.traced(c, "verify", func() error { return s.hold(entry) }); err != nil {
			return err
		}
		if decision, ok := entry.(*assertion.Settlement); ok {
			return s.decide(c, decision)
		}
		return s.put(c, entry)
	}
	return r
}

// hold checks what an entry can be checked for without the state.
func (s *Server) hold(entry assertion.Entry) error {
	if e, ok := entry.(interface{ Validate() error }); ok {
		if err := e.Validate(); err != nil {
			return err
		}
	}
	if e, ok := entry.(interface{ CheckTimestamp(uint64) error }); ok {
		if err := e.CheckTimestamp(s.now()); err != nil {
			return err
		}
	}
	if e, ok := entry.(interface{ Verify() error }); ok {
		return e.Verify()
	}
	return nil
}

// decoded adapts a decoder that needs nothing of the request but its body.
func decoded[E assertion.Entry](decode func([]byte) (E, error)) func(*call, []byte) (assertion.Entry, error) {
	return func(_ *call, body []byte) (assertion.Entry, error) { return decode(body) }
}
