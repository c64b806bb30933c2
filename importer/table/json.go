package table

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// maxUnwantedKeys bounds the columns of a file whose objects all have other keys.
const maxUnwantedKeys = 256

// holdsObject is the problem of a cell whose text is a JSON object.
const holdsObject = "it holds an object, not a single value: add .KEY to its name for one value, .* for all, or .*.$key for its keys"

var (
	objectOnOneLine = regexp.MustCompile(`(^|[\r\n])\{[^\r\n]*\}[ \t]*([\r\n]|$)`)
	// looseJSON matches Python's NaN and trailing commas, and strings so as to skip them.
	looseJSON = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\bNaN\b|,\s*\}`)
)

func (t *Table) openJSON(ctx context.Context, head string, wanted []string) error {
	array := strings.Contains(jsonStart.FindString(head), "[")
	t.perLine = !array && objectOnOneLine.MatchString(head)
	t.Format = JSON
	if t.perLine && strings.ContainsAny(strings.TrimSpace(head), "\r\n") {
		t.Format = NDJSON
	}
	return t.openRecords(ctx, t.text, wanted)
}

// HasRecords reports whether the rows are objects, whose keys may differ.
func (t *Table) HasRecords() bool { return t.Format == JSON || t.Format == NDJSON || t.Format == YAML }

// openRecords reads the whole text once, since any object may bring a new column.
func (t *Table) openRecords(ctx context.Context, text func(context.Context) io.Reader, wanted []string) error {
	wanted = slices.Compact(slices.Sorted(slices.Values(wanted)))
	records := func(ctx context.Context, visit func(line int, raw string) error) error {
		s := jsonSplitter{in: bufio.NewReaderSize(text(ctx), 64<<10), line: 1, perLine: t.perLine}
		if t.options.Rows == "" {
			return s.each(visit)
		}
		finder := newRowFinder(t.options.Rows, wanted)
		finder.visit = visit
		finder.missed = func(line int) { t.notes.add(line, "has no rows at "+Quote(t.options.Rows)) }
		err := finder.each(&s)
		if err == nil && finder.rows == 0 && !t.options.inFolder {
			return fmt.Errorf("--rows %s leads to no records: name a list or an object, as in data.items, or *.items within a list",
				Quote(t.options.Rows))
		}
		return err
	}
	index, sought := map[string]int{}, foldedSet(wanted)
	unwanted := 0
	var firstProblem error
	err := records(ctx, func(line int, raw string) error {
		members, err := parseObject(raw)
		if err != nil && firstProblem == nil {
			firstProblem = fmt.Errorf("line %d: %w", line, err)
		}
		for _, m := range withPaths(members, wanted) {
			if _, known := index[m.name]; known || len(index) == maxColumns {
				continue
			}
			if !sought[foldName(m.name)] {
				if unwanted == maxUnwantedKeys {
					t.unlistedKey = cmp.Or(t.unlistedKey, m.name)
					continue
				}
				unwanted++
			}
			index[m.name], t.Columns = len(index), append(t.Columns, m.name)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if len(index) == 0 {
		if firstProblem != nil {
			return firstProblem
		}
		t.describe("empty")
		for _, name := range wanted { // no object lacks them
			if _, err := t.Index(name); err != nil && !t.options.inFolder {
				t.Columns = append(t.Columns, name)
			}
		}
	}
	t.source = func(ctx context.Context, visit func(Row) error) error {
		return records(ctx, func(line int, raw string) error { return visit(jsonRow(line, raw, index, wanted)) })
	}
	return nil
}

func jsonRow(line int, raw string, index map[string]int, paths []string) Row {
	members, err := parseObject(raw)
	if err != nil {
		return Row{Line: line, Raw: raw, Problem: err.Error()}
	}
	row := Row{Line: line, Raw: raw, Cells: make([]Cell, len(index))}
	for _, m := range withPaths(members, paths) {
		if column, ok := index[m.name]; ok {
			cell := jsonCell(m.value)
			if earlier := row.Cells[column]; earlier.Kind != Absent && earlier != cell {
				cell.List, cell.Problem = false, "the object has this key twice, with different values"
			}
			row.Cells[column] = cell
		}
	}
	return row
}

type member struct {
	name  string
	value json.RawMessage
}

// parseObject returns the members in their order, including repeated ones.
func parseObject(raw string) ([]member, error) {
	if !strings.HasPrefix(raw, "{") {
		return nil, fmt.Errorf("not a JSON object: %s", Quote(raw))
	}
	members, err := parseMembers(raw)
	if err != nil {
		members, err = parseMembers(looseJSON.ReplaceAllStringFunc(raw, func(match string) string {
			switch match[0] {
			case 'N':
				return "null"
			case ',':
				return "}"
			}
			return match
		}))
	}
	if err != nil {
		return nil, fmt.Errorf("not a JSON object: %w", err)
	}
	return members, nil
}

func parseMembers(raw string) (members []member, err error) {
	decoder := json.NewDecoder(strings.NewReader(raw))
	if _, err := decoder.Token(); err != nil {
		return nil, err
	}
	// At the end of the text, More depends on the version of Go.
	for decoder.More() && strings.TrimSpace(raw[decoder.InputOffset():]) != "" {
		if len(members) == maxColumns {
			return nil, fmt.Errorf("more than %d keys", maxColumns)
		}
		start := decoder.InputOffset()
		key, err := decoder.Token()
		if err != nil {
			return nil, err
		}
		var m member
		m.name, _ = key.(string)
		if written := raw[start:decoder.InputOffset()]; !utf8.ValidString(written) {
			m.name = strings.Trim(written, "\", \t\r\n") // keeps the bytes that indicate another encoding
		}
		if err := decoder.Decode(&m.value); err != nil {
			return nil, err
		}
		members = append(members, m)
	}
	if _, err := decoder.Token(); err != nil {
		return nil, fmt.Errorf("it is not closed: %w", err)
	}
	if int(decoder.InputOffset()) < len(raw) {
		return nil, errors.New("something follows it")
	}
	return members, nil
}

func jsonCell(value json.RawMessage) Cell {
	switch text := string(value); text[0] {
	case '"':
		cell := Cell{Text: text[1 : len(text)-1], Kind: StringCell}
		if !strings.Contains(text, `\`) || !utf8.ValidString(text) {
			return cell
		}
		// encoding/json turns half a surrogate pair into U+FFFD without an error.
		written := strings.Count(text, "\ufffd") + strings.Count(strings.ToLower(text), `\ufffd`)
		if json.Unmarshal(value, &cell.Text) != nil || strings.Count(cell.Text, "\ufffd") > written {
			cell.Problem = `the string has a \u escape that is only half a character`
		}
		return cell
	case '[':
		return listCell(text)
	case '{':
		return Cell{Text: text, Kind: StringCell, Problem: holdsObject}
	case 't', 'f':
		return Cell{Text: text, Kind: BooleanCell}
	case 'n':
		return Cell{Kind: Untyped}
	default:
		return Cell{Text: text, Kind: NumberCell}
	}
}

// jsonSplitter finds where records begin and end without parsing them, so that a
// malformed one does not take the rest of the file with it.
type jsonSplitter struct {
	in       *bufio.Reader
	perLine  bool
	inArray  bool
	line     int
	previous byte
	record   []byte
}

func (s *jsonSplitter) readByte() (byte, error) {
	c, err := s.in.ReadByte()
	if c == '\r' || c == '\n' && s.previous != '\r' {
		s.line++
	}
	s.previous = c
	return c, err
}

func (s *jsonSplitter) each(visit func(line int, raw string) error) error {
	for {
		switch c, err := s.readByte(); {
		case errors.Is(err, io.EOF) && s.inArray:
			return fmt.Errorf("line %d: the JSON array is not closed: the file is incomplete", s.line)
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case strings.IndexByte(" \t\r\n,"+byteOrderMark, c) >= 0:
		case c == '[' && !s.inArray && !s.perLine, c == ']' && s.inArray:
			s.inArray = !s.inArray
		default:
			line := s.line
			if err := s.readRecord(c); err != nil {
				return err
			}
			raw := strings.TrimRight(string(s.record), " \t\r\n,")
			if strings.HasPrefix(raw, "//") || decoration.MatchString(raw) {
				continue
			}
			if err := visit(line, raw); err != nil {
				return err
			}
		}
	}
}

// readRecord reads the record that begins with c: up to the matching bracket, or
// else to the end of the line or of the array's element.
func (s *jsonSplitter) readRecord(c byte) (err error) {
	bracketed, start := !s.perLine && (c == '{' || c == '['), s.line
	element := s.inArray && c != '/'
	var nesting jsonNesting
	for s.record = s.record[:0]; err == nil; c, err = s.readByte() {
		if !bracketed && (c == '\n' || c == '\r') {
			return nil
		}
		if element && nesting == (jsonNesting{}) && (c == ',' || c == ']') {
			return s.in.UnreadByte()
		}
		s.record = append(s.record, c)
		if len(s.record) > MaxRowBytes {
			return rowTooLong(start)
		}
		nesting.step(c)
		if bracketed && nesting.depth == 0 {
			return nil
		}
	}
	switch {
	case !errors.Is(err, io.EOF):
		return err
	case bracketed:
		return fmt.Errorf("line %d: the JSON value that begins here is not closed", start)
	}
	return nil
}

type jsonNesting struct {
	depth             int
	inString, escaped bool
}

func (n *jsonNesting) step(c byte) {
	switch {
	case n.escaped:
		n.escaped = false
	case n.inString:
		n.escaped, n.inString = c == '\\', c != '"' && c != '\n'
	case c == '"':
		n.inString = true
	case c == '{' || c == '[':
		n.depth++
	case c == '}' || c == ']':
		n.depth--
	}
}
