package table

import (
	"bufio"
	"context"
	"errors"
	"io"
	"slices"
	"strconv"
)

// These bound what Envelope keeps.
const (
	maxEnvelopeDepth  = 4
	maxEnvelopeValues = 1000
	maxEnvelopeBytes  = 16 << 10 // of one value
)

// EnvelopeValue is a string, number, boolean or null that stands beside the rows of a JSON document, or the length of a list.
type EnvelopeValue struct {
	// Path has the keys that lead to it, and the positions within lists.
	Path []string
	Cell
	// IsList says that the value is a list with Length entries. Its Cell is then empty.
	IsList bool
	Length int
}

// Envelope returns the values with which a server wraps its rows, such as a count or the address of the next
// page. It skips each value, list and object whose path is not wanted, without keeping it in memory.
// The document is an object, or a list of such an object and the list of rows.
// It also estimates the number of rows, as the most items in a list or the most objects in an object.
//
// There is no envelope if the file is no sound JSON, has several documents, or has no list or object for the rows.
func (f *File) Envelope(ctx context.Context, wanted func(path []string) bool) (values []EnvelopeValue, rows int, _ error) {
	text := contextReader{ctx, charset{}.decode(f)}
	e := &envelopeReader{jsonSplitter: jsonSplitter{in: bufio.NewReaderSize(text, 64<<10)}, wanted: wanted}
	if !e.readDocument() || !e.hasRows {
		return nil, 0, ctx.Err() // Open reports any damage, with its line
	}
	return e.values, e.rows, nil
}

type envelopeReader struct {
	jsonSplitter
	wanted  func(path []string) bool
	values  []EnvelopeValue
	hasRows bool
	rows    int
}

// readDocument reports whether the text has one of the two shapes.
func (e *envelopeReader) readDocument() bool {
	c, err := e.nextToken()
	inList, path := c == '[', []string(nil)
	if err == nil && inList {
		path = []string{"0"}
		c, err = e.nextToken()
	}
	if err != nil || c != '{' || e.readContainer(c, path, true) != nil {
		return false
	}
	c, err = e.nextToken()
	if inList {
		e.hasRows = true
		return err == nil && c == '[' && e.readContainer(c, nil, false) == nil
	}
	return errors.Is(err, io.EOF)
}

// readContainer reads the rest of the object or list that begins with open. Unless that is wanted, it only counts rows.
func (e *envelopeReader) readContainer(open byte, path []string, wanted bool) error {
	rows := 0
	for position := 0; ; position++ {
		c, err := e.nextToken()
		if open == '[' && c == ']' && wanted && len(e.values) < maxEnvelopeValues {
			e.values = append(e.values, EnvelopeValue{Path: path, IsList: true, Length: position})
		}
		if err != nil || c == '}' || c == ']' {
			return err
		}
		name := strconv.Itoa(position)
		if open == '{' {
			var key string
			if key, c, err = e.readKey(c); err != nil {
				return err
			}
			name = jsonCell([]byte(key)).Text
		}
		if open == '[' || c == '{' {
			rows++
			e.rows = max(e.rows, rows)
		}
		member := append(slices.Clip(path), name)
		if err := e.readMember(c, member, wanted && e.wanted(member), open == '['); err != nil {
			return err
		}
	}
}

// readMember reads the value that begins with c. An item of a list may be a row, and is only entered if it is wanted.
func (e *envelopeReader) readMember(c byte, path []string, wanted, isItem bool) error {
	container := c == '{' || c == '['
	e.hasRows = e.hasRows || container
	if container && (wanted || !isItem) && len(path) < maxEnvelopeDepth {
		return e.readContainer(c, path, wanted)
	}
	keep := wanted && !container && len(e.values) < maxEnvelopeValues
	raw, err := e.readValue(c, keep)
	if err == nil && keep && len(raw) <= maxEnvelopeBytes {
		e.values = append(e.values, EnvelopeValue{Path: path, Cell: jsonCell([]byte(raw))})
	}
	return err
}
