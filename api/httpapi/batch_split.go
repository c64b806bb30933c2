package httpapi

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/fault"
)

// errTooManyLines means that a batch holds more claims than allowed.
var errTooManyLines = errors.New("too many claims in the batch")

// splitLines takes NDJSON apart. Lines of white space count as lines but hold
// no claim.
func splitLines(body []byte, most int) ([]ingest.Line, error) {
	var lines []ingest.Line
	for number := 1; len(body) > 0; number++ {
		line, rest, _ := bytes.Cut(body, []byte{'\n'})
		body = rest
		line = bytes.TrimSpace(line)
		if len(line) == 0 {
			continue
		}
		if len(lines) == most {
			return nil, errTooManyLines
		}
		lines = append(lines, ingest.Line{Number: number, Text: line})
	}
	return lines, nil
}

// splitCanonical takes a sequence of canonical lines apart. One whose end cannot be found spoils all.
func splitCanonical(body []byte, most int) (lines []ingest.Line, err error) {
	for len(body) > 0 {
		if len(lines) == most {
			return nil, errTooManyLines
		}
		line := ingest.Line{Number: len(lines) + 1, Canonical: true}
		if line.Text, body, err = assertion.CutLine(body); err != nil {
			f := *fault.Of(err)
			f.Detail = fmt.Sprintf("line %d: %s", line.Number, f.Detail)
			return nil, &f
		}
		lines = append(lines, line)
	}
	return lines, nil
}

// splitArray takes a JSON array apart without reading its elements: it follows
// strings and brackets only, so that an element that is no valid claim, or no
// valid JSON, is that element's fault alone. What is not an array at all is
// refused as a whole.
func splitArray(body []byte, most int) ([]ingest.Line, error) {
	body = bytes.TrimSpace(body)
	if len(body) < 2 || body[0] != '[' || body[len(body)-1] != ']' {
		return nil, notAnArray("the body does not begin with [ and end with ]")
	}
	inside := body[1 : len(body)-1]
	if len(bytes.TrimSpace(inside)) == 0 {
		return nil, nil
	}
	var lines []ingest.Line
	for number := 1; ; number++ {
		end, err := elementEnd(inside)
		if err != nil {
			return nil, notAnArray(fmt.Sprintf("element %d: %v", number, err))
		}
		if len(lines) == most {
			return nil, errTooManyLines
		}
		lines = append(lines, ingest.Line{Number: number, Text: bytes.TrimSpace(inside[:end])})
		if end == len(inside) {
			return lines, nil
		}
		inside = inside[end+1:]
	}
}

// elementEnd returns where the first element of b ends: at a comma outside of
// strings and brackets, or at the end of b.
func elementEnd(b []byte) (int, error) {
	depth, quoted := 0, false
	for i := 0; i < len(b); i++ {
		switch c := b[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{', c == '[':
			depth++
		case c == '}', c == ']':
			depth--
			if depth < 0 {
				return 0, errors.New("a bracket closes that was never opened")
			}
		case c == ',' && depth == 0:
			return i, nil
		}
	}
	if quoted || depth > 0 {
		return 0, errors.New("a string or a bracket does not close")
	}
	return len(b), nil
}

func notAnArray(detail string) error {
	return &fault.Error{Code: assertion.CodeInvalidJSON, Detail: detail, Fix: "send a JSON array of the entries, or NDJSON as application/x-ndjson"}
}
