package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// maxAnswerBytes bounds an answer, and an event of a watch. A node sends nothing longer.
const maxAnswerBytes = 256 << 20

// call is one request to whichever node answers.
type call struct {
	method, path, contentType string
	query                     url.Values
	body                      []byte
	// cluster, unless it is empty, is the only cluster that may answer.
	cluster string
	// anyNode says that the client chooses the node, and so has to stay with its database. A caller
	// that asks one particular node gets its answer, whichever database it belongs to.
	anyNode bool
	// onlyReads marks a read whose method is not GET.
	onlyReads bool
	// work is the proof of work that the node has asked for.
	work *assertion.Work
	// once says that doing it twice is not the same as doing it once: it is tried
	// again only if it was certainly not done.
	once bool
	// slow says that the node may go through the whole database without sending a byte. The client
	// waits for as long as the node answers probes.
	slow bool
	// forVersion marks the request with which explainRefusal asks for a node's version.
	forVersion bool
}

// opened is an answer that is read as it comes; its body is the caller's to close.
type opened struct {
	endpoint string
	*http.Response
}

// answerReader reads a streamed answer to its end, as a part of the try. If it returns errBrokeOff, the request is
// repeated like any other that got no answer. So it must start afresh each time, and hand nothing on before the end.
type answerReader func(opened) error

// errBrokeOff means that a streamed answer has stopped before its last line.
var errBrokeOff = errors.New("broke off")

// unreadable describes the failure to decode a line of a streamed answer. Only one that is cut off is errBrokeOff,
// since a malformed one, such as a proxy's page, would be the same again.
func unreadable(err error) error {
	_, isMalformed := errors.AsType[*json.SyntaxError](err)
	_, hasWrongType := errors.AsType[*json.UnmarshalTypeError](err)
	if isMalformed || hasWrongType {
		return fmt.Errorf("is not StemeDB's JSON (%w); check the URL and any proxy", err)
	}
	return fmt.Errorf("%w (%w); ask again", errBrokeOff, err)
}

// try sends a request to one node, once, and gives up when no byte of it or of its
// answer has moved for as long as patience says.
func (c *Client) try(ctx context.Context, endpoint string, patience time.Duration, k call, out any) error {
	target := endpoint + k.path
	if query := k.query.Encode(); query != "" {
		target += "?" + query
	}
	caller := ctx
	ctx, pulse := listen(ctx, patience, c.probe(endpoint, k))
	defer pulse.end()
	req, err := http.NewRequestWithContext(ctx, k.method, target, bytes.NewReader(k.body))
	if err != nil {
		return err
	}
	pulse.ofRequest(req)
	if k.body != nil {
		req.Header.Set("Content-Type", k.contentType)
	}
	if c.apiKey != "" {
		req.Header.Set("X-API-Key", c.apiKey)
	}
	if k.cluster != "" {
		req.Header.Set(v1.HeaderCluster, k.cluster)
	}
	if k.anyNode {
		c.database.addTo(req)
	}
	if k.work != nil {
		req.Header.Set(v1.HeaderPoWNonce, strconv.FormatUint(k.work.Nonce, 10))
		req.Header.Set(v1.HeaderPoWTimestamp, strconv.FormatUint(k.work.Timestamp, 10))
	}
	if ctx.Value(verbatimKey{}) != nil {
		req.Header.Set(v1.HeaderVerbatim, "true")
	}
	if vouches(ctx) {
		req.Header.Set(v1.HeaderVouch, "true")
	}
	if wantsNoHints(ctx) {
		req.Header.Set(v1.HeaderPrefer, v1.PreferMinimal)
	}
	passMember(req)
	passTrace(req)
	passScope(req)
	current := c.seen.in("").cluster
	resp, err := c.http.Do(req)
	if err != nil {
		return c.noAnswer(endpoint, pulse.why(err))
	}
	if k.anyNode {
		c.database.note(k.path, resp)
	}
	c.seen.note(current, k.method, resp.Header)
	c.form.note(resp.Header)
	if stream, ok := out.(*opened); ok && resp.StatusCode/100 == 2 {
		resp.Body = pulse.leave(resp.Body, longestSilence)
		*stream = opened{endpoint, resp}
		return nil
	}
	if read, ok := out.(answerReader); ok && resp.StatusCode/100 == 2 {
		resp.Body = pulse.leave(resp.Body, longestSilence)
		return read.whole(opened{endpoint, resp})
	}
	defer resp.Body.Close()
	resp.Body = pulse.of(resp.Body)
	body, err := readAnswer(resp)
	if errors.Is(err, errAnswerTooLarge) {
		return fmt.Errorf("%w: %s: ask for less, with limit or filters", err, endpoint)
	}
	if err != nil {
		return c.noAnswer(endpoint, fmt.Errorf("it broke off: %w", pulse.why(err)))
	}
	if resp.StatusCode/100 != 2 {
		refusal := problemOf(endpoint, resp, body)
		if k.forVersion {
			return refusal
		}
		return c.explainRefusal(caller, refusal, resp.Header)
	}
	if raw, ok := out.(*[]byte); ok {
		*raw = body
		return nil
	}
	if err := json.Unmarshal(body, out); err != nil {
		return fmt.Errorf("the answer of %s cannot be read: %w", endpoint, err)
	}
	return nil
}

// whole reads an answer and closes it. One that breaks off counts as no answer.
func (read answerReader) whole(answer opened) error {
	defer answer.Body.Close()

	err := read(answer)
	if errors.Is(err, errBrokeOff) {
		return fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	return err
}

func (c *Client) noAnswer(endpoint string, err error) error {
	var outer *url.Error // says the URL again
	if errors.As(err, &outer) {
		err = outer.Err
	}
	if remedy := c.tlsRemedy(err); remedy != "" {
		return &tlsError{endpoint: endpoint, remedy: remedy, cause: err}
	}
	return fmt.Errorf("%w from %s: %w", ErrUnreachable, endpoint, err)
}

// readAnswer reads a body into memory that is allocated once where its length
// is known.
func readAnswer(resp *http.Response) ([]byte, error) {
	if resp.ContentLength > maxAnswerBytes {
		return nil, errAnswerTooLarge
	}
	if resp.ContentLength >= 0 {
		body := make([]byte, resp.ContentLength)
		_, err := io.ReadFull(resp.Body, body)
		return body, err
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswerBytes+1))
	if len(body) > maxAnswerBytes {
		return nil, errAnswerTooLarge
	}
	return body, err
}

// problemOf reads the problem in an answer, or makes one where something other
// than StemeDB has answered.
func problemOf(endpoint string, resp *http.Response, body []byte) *Error {
	e := &Error{Endpoint: endpoint, RetryAfter: retryAfter(resp.Header.Get("Retry-After"))}
	if json.Unmarshal(body, &e.Problem) != nil || e.Code == "" {
		const most = 200
		e.Problem = v1.Problem{Status: resp.StatusCode, Code: CodeUnexpectedAnswer,
			Detail: fmt.Sprintf("HTTP status %d without a problem document: %.*q", resp.StatusCode, most, body),
			Fix:    "check that the URL is that of a StemeDB node"}
		if bytes.HasPrefix(body, []byte("Client sent an HTTP request to an HTTPS server")) { // as net/http answers
			e.Fix = "this server uses TLS, so begin its URL with https://"
		}
		if resp.StatusCode == http.StatusRequestURITooLong || resp.StatusCode == http.StatusRequestHeaderFieldsTooLarge {
			e.Fix = "the request is too long; split a long list over several requests"
		}
	}
	e.Status = resp.StatusCode
	return e
}

// retryAfter reads the seconds of a Retry-After; nodes send no dates.
func retryAfter(header string) time.Duration {
	seconds, err := strconv.ParseUint(header, 10, 31)
	if err != nil {
		return 0
	}
	return time.Duration(seconds) * time.Second
}

// sendJSON sends a body as JSON, none if it is nil, and reads the answer.
func sendJSON[T any](ctx context.Context, c *Client, method, path string, body any) (*T, error) {
	return exchange[T](ctx, c, call{method: method, path: path}, body)
}

// exchange makes a call and decodes its answer. A body that is not nil is sent as JSON.
func exchange[T any](ctx context.Context, c *Client, k call, body any) (*T, error) {
	if body != nil {
		raw, err := json.Marshal(body)
		if err != nil {
			return nil, fmt.Errorf("encode the request: %w", err)
		}
		k.contentType, k.body = v1.MediaJSON, raw
	}
	out := new(T)
	if err := c.do(ctx, k, out); err != nil {
		return nil, err
	}
	return out, nil
}

// passTrace sends the trace on that the request's context holds, as W3C
// traceparent and tracestate.
func passTrace(req *http.Request) {
	if ctx := req.Context(); trace.SpanContextFromContext(ctx).IsValid() {
		propagation.TraceContext{}.Inject(ctx, propagation.HeaderCarrier(req.Header))
	}
}
