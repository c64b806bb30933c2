package mcp

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// errInput marks a failure of the input itself, after which no line can follow.
var errInput = errors.New("read the input")

// messageLines passes on the lines of an input that are messages, and answers the others with an
// error. The protocol library would end the session at the first of those.
type messageLines struct {
	io.Closer
	in      *bufio.Reader
	out     *output
	pending bytes.Buffer
}

func (l *messageLines) Read(p []byte) (int, error) {
	for l.pending.Len() == 0 {
		line, tooLong, err := l.next()
		if err != nil {
			return 0, err
		}
		switch {
		case tooLong:
			l.out.refuse(nil, jsonrpc.CodeInvalidRequest, fmt.Sprintf("the line has more than %d bytes; split the call", sdk.DefaultMaxLineLength))
		case len(line) == 0:
		case !json.Valid(line):
			l.out.refuse(nil, jsonrpc.CodeParseError, "the line is not JSON; send one JSON-RPC message on each line")
		case line[0] == '[' || l.isMessage(line): // the library takes a batch apart
			l.pending.Write(append(line, '\n'))
		}
	}
	return l.pending.Read(p)
}

// next returns a line without surrounding space. It skips the rest of one that is too long.
func (l *messageLines) next() (line []byte, tooLong bool, _ error) {
	for {
		part, err := l.in.ReadSlice('\n')
		tooLong = tooLong || len(line)+len(part) > sdk.DefaultMaxLineLength
		if !tooLong {
			line = append(line, part...)
		}
		switch ended := errors.Is(err, io.EOF); {
		case errors.Is(err, bufio.ErrBufferFull):
		case err == nil, ended && len(line) > 0:
			return bytes.TrimSpace(bytes.TrimPrefix(line, []byte("\ufeff"))), tooLong, nil
		case ended:
			return nil, false, io.EOF
		default:
			return nil, false, fmt.Errorf("%w: %w", errInput, err)
		}
	}
}

// isMessage refuses JSON that is no message, under its id if it has one, so that its sender does not wait.
func (l *messageLines) isMessage(line []byte) bool {
	_, err := jsonrpc.DecodeMessage(line)
	if err != nil {
		var sent struct{ ID any }
		_ = json.Unmarshal(line, &sent) // it may be no object
		id, _ := jsonrpc.MakeID(sent.ID)
		l.out.refuse(id.Raw(), jsonrpc.CodeInvalidRequest, "the line is no JSON-RPC message: "+err.Error())
	}
	return err == nil
}

// output keeps the lines of several writers apart.
type output struct {
	mu sync.Mutex
	to io.Writer
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.to.Write(p)
}

// Close leaves the writer to its owner.
func (*output) Close() error { return nil }

// refuse writes an error. The library cannot write one whose id is null, as JSON-RPC demands here.
func (o *output) refuse(id any, code int64, message string) {
	problem := jsonrpc.Error{Code: code, Message: shorten(message, maxErrorBytes)}
	// If the host has stopped reading, the next answer fails too and ends the session.
	_ = json.NewEncoder(o).Encode(map[string]any{"jsonrpc": "2.0", "id": id, "error": problem})
}
