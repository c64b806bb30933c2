package loadtest

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

const (
	// leanPatience is how long a lean connection waits for an answer before the SDK takes over.
	leanPatience = 10 * time.Second
	// leanRest is for how long the SDK then gets all requests, since it avoids a node that hangs.
	leanRest = time.Minute
	// longestLeanAnswer bounds the body of an answer.
	longestLeanAnswer = 64 << 20
)

var (
	// errAskTheSDK says that a request is to be repeated through the SDK. That waits, proves work or turns to
	// another node as an application would, or else says what is wrong.
	errAskTheSDK = errors.New("the lean request failed")
	// These answers are final, because a second attempt could hide them.
	errNotFound    = errors.New(v1.CodeAssertionNotFound)
	errServerFault = errors.New("status 500")
)

// leanConn is one worker's connection to one node. It writes requests and reads answers with little more
// than the system calls, because the SDK and net/http take half as much processor time for a small request
// as the node does, and both may share a machine.
type leanConn struct {
	ctx     context.Context // its end breaks off any request
	to      *url.URL
	options *Options

	conn    net.Conn // nil until the first request, and after a failure
	answers *bufio.Reader
	buffer  []byte // holds the request, and then the body of its answer
	unwatch func() bool

	patience   time.Duration
	restsUntil time.Time
}

func newLeanConn(ctx context.Context, node string, o *Options) (*leanConn, error) {
	to, err := url.Parse(strings.TrimRight(node, "/"))
	if err != nil {
		return nil, err
	}
	return &leanConn{ctx: ctx, to: to, options: o, patience: leanPatience}, nil
}

// send posts a JSON body to a path, or gets the path if body is nil. It returns the body of a successful
// answer, which is valid until the next call. A nil leanConn leaves every request to the SDK.
func (c *leanConn) send(path string, body []byte) ([]byte, error) {
	if c == nil || time.Now().Before(c.restsUntil) {
		return nil, errAskTheSDK
	}
	status, err := c.exchange(path, body)
	switch {
	case err != nil:
		c.close()
		if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, context.DeadlineExceeded) {
			c.restsUntil = time.Now().Add(leanRest)
		}
		return nil, fmt.Errorf("%w: %w", errAskTheSDK, err)
	case status/100 == 2:
		return c.buffer, nil
	case status == http.StatusNotFound && bytes.Contains(c.buffer, []byte(`"`+v1.CodeAssertionNotFound+`"`)):
		return nil, fmt.Errorf("%s answered with %w: %.300s", c.to, errNotFound, c.buffer)
	case status == http.StatusInternalServerError:
		return nil, fmt.Errorf("%s answered with %w: %.300s", c.to, errServerFault, c.buffer)
	}
	return nil, fmt.Errorf("%w: status %d", errAskTheSDK, status)
}

func (c *leanConn) exchange(path string, body []byte) (status int, err error) {
	if c.conn == nil {
		if err := c.connect(); err != nil {
			return 0, err
		}
	}
	if err := c.conn.SetDeadline(time.Now().Add(c.patience)); err != nil {
		return 0, err
	}
	c.buffer = c.appendRequest(c.buffer[:0], path, body)
	if _, err := c.conn.Write(c.buffer); err != nil {
		return 0, err
	}
	head, err := readHead(c.answers)
	if err != nil {
		return 0, err
	}
	if c.buffer, err = head.readBody(c.answers, c.buffer[:0]); err != nil {
		return 0, err
	}
	if head.last {
		c.close()
	}
	return head.status, nil
}

// open connects ahead of the first request, which reports the cause if that has failed.
func (c *leanConn) open() {
	if c != nil && c.conn == nil {
		_ = c.connect()
	}
}

func (c *leanConn) connect() error {
	dialer := &net.Dialer{Timeout: c.patience}
	dial := dialer.DialContext
	if c.to.Scheme == "https" {
		dial = (&tls.Dialer{NetDialer: dialer, Config: &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: c.options.RootCAs}}).DialContext
	}
	conn, err := dial(c.ctx, "tcp", net.JoinHostPort(c.to.Hostname(), cmp.Or(c.to.Port(), c.to.Scheme)))
	if err != nil {
		return err
	}
	c.conn, c.answers = conn, bufio.NewReaderSize(conn, 16<<10)
	c.unwatch = context.AfterFunc(c.ctx, func() { conn.Close() })
	return nil
}

func (c *leanConn) close() {
	if c != nil && c.conn != nil {
		c.unwatch()
		c.conn.Close()
		c.conn = nil
	}
}

func (c *leanConn) appendRequest(b []byte, path string, body []byte) []byte {
	add := func(parts ...string) {
		for _, part := range parts {
			b = append(b, part...)
		}
	}
	method := http.MethodGet
	if body != nil {
		method = http.MethodPost
	}
	add(method, " ", c.to.EscapedPath(), path, " HTTP/1.1\r\nHost: ", c.to.Host, "\r\nUser-Agent: load-test\r\n")
	if c.options.APIKey != "" {
		add("X-API-Key: ", c.options.APIKey, "\r\n")
	}
	if body != nil {
		add("Content-Type: application/json\r\nContent-Length: ", strconv.Itoa(len(body)), "\r\n")
	}
	add("\r\n")
	return append(b, body...)
}

// answerHead is what matters of the status line and the headers of an answer.
type answerHead struct {
	status  int
	length  int // -1 if it is not given
	chunked bool
	last    bool // the server closes the connection after it
}

func readHead(from *bufio.Reader) (head answerHead, err error) {
	line, err := from.ReadSlice('\n')
	if err != nil {
		return head, err
	}
	rest, isHTTP := bytes.CutPrefix(line, []byte("HTTP/1.1 "))
	head.status, err = strconv.Atoi(string(rest[:min(3, len(rest))]))
	if err != nil || !isHTTP {
		return head, fmt.Errorf("%.80q is no status line of HTTP/1.1", line)
	}
	head.length = -1
	for err == nil {
		line, err = from.ReadSlice('\n')
		if len(line) <= len("\r\n") {
			break
		}
		name, value, _ := bytes.Cut(line, []byte(":"))
		value = bytes.TrimSpace(value)
		switch {
		case bytes.EqualFold(name, []byte("Content-Length")):
			head.length, err = strconv.Atoi(string(value))
		case bytes.EqualFold(name, []byte("Transfer-Encoding")):
			head.chunked = true
		case bytes.EqualFold(name, []byte("Connection")):
			head.last = bytes.EqualFold(value, []byte("close"))
		}
	}
	return head, err
}

// readBody reads the body that follows the head to its last byte, into an empty buffer.
func (h answerHead) readBody(from *bufio.Reader, buffer []byte) ([]byte, error) {
	if h.chunked { // as a proxy may send it
		body, err := io.ReadAll(io.LimitReader(httputil.NewChunkedReader(from), longestLeanAnswer))
		if err != nil {
			return nil, err
		}
		if end, err := from.ReadSlice('\n'); err != nil || string(end) != "\r\n" {
			return nil, errors.New("a chunked answer does not end after its last chunk")
		}
		return body, nil
	}
	if h.length < 0 || h.length > longestLeanAnswer {
		return nil, fmt.Errorf("an answer has no length, or one above %d bytes", longestLeanAnswer)
	}
	buffer = slices.Grow(buffer, h.length)[:h.length]
	_, err := io.ReadFull(from, buffer)
	return buffer, err
}
