package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"unicode/utf8"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// batchForm chooses how batches are sent: as JSON until a node offers to take canonical bytes, and as
// JSON for good once those have been turned away.
type batchForm struct{ offered, refused atomic.Bool }

func (f *batchForm) canonical() bool { return f.offered.Load() && !f.refused.Load() }

func (f *batchForm) note(answer http.Header) {
	if strings.Contains(answer.Get(v1.HeaderAcceptPost), v1.MediaClaims) {
		f.offered.Store(true)
	}
}

// turnsAway reports whether a request was refused for its media type, as by a proxy that filters them.
func turnsAway(err error) bool {
	refusal, ok := errors.AsType[*Error](err)
	return ok && (refusal.Status == http.StatusUnsupportedMediaType ||
		refusal.Code == CodeUnexpectedAnswer && refusal.Status/100 == 4 && refusal.Status != http.StatusTooManyRequests)
}

// encodeBatch makes a line of each claim, with its end. With canonical, they are of v1.MediaClaims if all
// claims fit that.
func encodeBatch(claims []*assertion.Assertion, sources map[assertion.Hash]string, canonical bool) (media string, lines [][]byte, _ error) {
	lines = make([][]byte, len(claims))
	if canonical && !slices.ContainsFunc(claims, func(a *assertion.Assertion) bool { return a == nil || !a.FitsLine() }) {
		for i, a := range claims {
			name := sourceName(a, sources)
			lines[i] = a.AppendLine(make([]byte, 0, a.Size()+len(name)+lineHeads), name)
		}
		return v1.MediaClaims, lines, nil
	}
	for i, a := range claims {
		var named any = a
		if name := sourceName(a, sources); name != "" {
			named = struct {
				*assertion.Assertion
				Source string `json:"source"`
			}{a, name}
		}
		line, err := json.Marshal(named)
		if err != nil {
			return "", nil, fmt.Errorf("encode claim %d: %w", i+1, err)
		}
		lines[i] = append(line, '\n')
	}
	return v1.MediaNDJSON, lines, nil
}

// lineHeads is room for what a canonical line has beyond the estimated size of its record and its source.
const lineHeads = 16

// sourceName is the name of a claim's source, or "" if a node cannot take it.
func sourceName(a *assertion.Assertion, sources map[assertion.Hash]string) string {
	if a == nil {
		return ""
	}
	if name := sources[a.SourceHash]; len(name) <= assertion.MaxURIBytes && utf8.ValidString(name) {
		return name
	}
	return ""
}

// postLines sends one request, and returns a result for each of its lines.
func (c *Client) postLines(ctx context.Context, media string, lines [][]byte) (*v1.BatchResponse, error) {
	answer, err := exchange[v1.BatchResponse](ctx, c, call{method: http.MethodPost, path: batchPath, query: batchQuery(ctx), contentType: media, body: bytes.Join(lines, nil)}, nil)
	if err != nil {
		return nil, err
	}
	if err := answer.Expand(); err != nil {
		return nil, fmt.Errorf("the answer cannot be read: %w", err)
	}
	if len(answer.Results) != len(lines) {
		return nil, fmt.Errorf("%d results for %d claims", len(answer.Results), len(lines))
	}
	return answer, nil
}
