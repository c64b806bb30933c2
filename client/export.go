package client

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/text/incomplete"
)

// ExportQuery selects what an export holds; the zero value is everything.
type ExportQuery struct {
	// Subject is exact, or a prefix if it ends in *.
	Subject, Predicate string
	// Since leaves out what was committed up to and with this log index.
	Since uint64
	// Signed asks for the node's signature, as a further line that proof.SplitExport takes off.
	Signed      bool
	Consistency Consistency
}

// Export opens an export, the lines that docs/reference/export-format.md describes; the caller
// reads it to its end and closes it. Whether it is whole shows its last line. The client logs a warning if it
// lacks claims that have expired.
func (c *Client) Export(ctx context.Context, q ExportQuery) (io.ReadCloser, error) {
	v := c.values(Query{Subject: q.Subject, Predicate: q.Predicate, Consistency: q.Consistency})
	if q.Since > 0 {
		v.Set("since", strconv.FormatUint(q.Since, 10))
	}
	if q.Signed {
		v.Set("signed", "true")
	}

	body, err := c.openExport(ctx, v)
	if err != nil {
		return nil, err
	}

	if lacksExpired(q.Since, body.CompleteFrom) {
		c.warnings.ofIncomplete(ctx).Warn(incomplete.Thinned)
	}
	return body, nil
}

// lacksExpired reports whether an export of what follows a log index begins before the position from which it is complete.
func lacksExpired(since uint64, completeFrom string) bool {
	position, err := v1.ParsePosition(completeFrom)
	return err == nil && since < position.Index
}

func (c *Client) openExport(ctx context.Context, query url.Values) (*ExportBody, error) {
	var answer opened
	if err := c.do(ctx, call{method: http.MethodGet, path: "/v1/export", query: query, slow: true}, &answer); err != nil {
		return nil, err
	}
	return &ExportBody{ReadCloser: answer.Body, CompleteFrom: answer.Header.Get(v1.HeaderCompleteFrom)}, nil
}

// ExportBody is the reader that [Client.Export] returns.
type ExportBody struct {
	io.ReadCloser
	// CompleteFrom is the position in the log after which no claim is missing. Up to there, the export lacks the
	// replaced claims that have expired. It is empty if none has.
	CompleteFrom string
}
