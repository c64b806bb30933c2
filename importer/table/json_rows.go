package table

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// rowFinder streams the records that Options.Rows leads to. It writes what they need of their
// surroundings into them, so that each can stand alone, as it must in a file of rejects.
type rowFinder struct {
	steps []string // the last is *
	// outer are the paths that leave the record, by the level that they read: 0 is the
	// document, and each * leads one deeper.
	outer [][]outerPath
	visit func(line int, raw string) error
	// missed hears of the innermost records on the way that have no rows.
	missed       func(line int)
	rows, misses int
}

type outerPath struct {
	name  string
	steps []string // without $parent
}

func newRowFinder(rows string, wanted []string) *rowFinder {
	f := &rowFinder{steps: splitPath(rows)}
	if f.steps[len(f.steps)-1] != everyStep {
		f.steps = append(f.steps, everyStep)
	}
	depth := 0
	for _, step := range f.steps {
		if step == everyStep {
			depth++
		}
	}
	f.outer = make([][]outerPath, depth+1)
	for _, name := range slices.Compact(slices.Sorted(slices.Values(append([]string{keyStep}, wanted...)))) {
		steps, level := splitPath(name), depth
		for len(steps) > 1 && steps[0] == parentStep {
			steps, level = steps[1:], level-1
		}
		if level == 0 && steps[0] == keyStep { // a document has none
			continue
		}
		if level >= 0 && (level < depth || name == keyStep || steps[0] == valueStep) {
			f.outer[level] = append(f.outer[level], outerPath{name, steps})
		}
	}
	return f
}

// each reads all documents of the input.
func (f *rowFinder) each(s *jsonSplitter) error {
	for {
		c, err := s.nextToken()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = f.enter(s, c, 0, "", f.steps, nil)
		}
		if errors.Is(err, io.EOF) {
			return fmt.Errorf("line %d: the JSON is not closed: the file is incomplete", s.line)
		}
		if err != nil {
			return err
		}
	}
}

// enter reads a record of some level, which begins with c. It holds the record in memory only if it
// is a row, or if rows need one of its values.
func (f *rowFinder) enter(s *jsonSplitter, c byte, level int, key string, steps []string, inherited []member) (err error) {
	line, raw, paths := s.line, "", f.outer[level]
	readsValues := slices.ContainsFunc(paths, func(p outerPath) bool { return p.steps[0] != keyStep })
	if readsValues || len(steps) == 0 {
		if raw, err = s.readValue(c, true); err != nil {
			return err
		}
	}
	inherited = slices.Clip(inherited)
	for _, p := range paths {
		switch p.steps[0] {
		case keyStep:
			inherited = append(inherited, member{p.name, json.RawMessage(key)})
		case valueStep:
			inherited = append(inherited, asMembers(p.name, p.steps, parsedObjects{}.follow(json.RawMessage(raw), p.steps[1:]))...)
		default:
			inherited = append(inherited, asMembers(p.name, p.steps, parsedObjects{}.follow(json.RawMessage(raw), p.steps))...)
		}
	}
	if len(steps) == 0 {
		f.rows++
		if readsValues && c != '{' {
			raw = "{}"
		}
		return f.visit(line, withMembers(raw, inherited))
	}
	if raw != "" {
		s = &jsonSplitter{in: bufio.NewReader(strings.NewReader(raw[1:])), line: line}
	}
	before := f.rows + f.misses
	err = f.descend(s, c, level, steps, inherited)
	if f.rows+f.misses == before {
		f.misses++
		f.missed(line)
	}
	return err
}

// descend reads the value that begins with c, and takes the first of the steps into it.
func (f *rowFinder) descend(s *jsonSplitter, c byte, level int, steps []string, inherited []member) error {
	end, container := map[byte]byte{'{': '}', '[': ']'}[c]
	if !container {
		_, err := s.readValue(c, false)
		return err
	}
	for position := 0; ; position++ {
		c, err := s.nextToken()
		if err != nil || c == end {
			return err
		}
		name := strconv.Itoa(position)
		key := name
		if end == '}' {
			if key, c, err = s.readKey(c); err != nil {
				return err
			}
			name = jsonCell(json.RawMessage(key)).Text
		}
		switch steps[0] {
		case everyStep:
			err = f.enter(s, c, level+1, key, steps[1:], inherited)
		case name:
			err = f.descend(s, c, level, steps[1:], inherited)
		default:
			_, err = s.readValue(c, false)
		}
		if err != nil {
			return err
		}
	}
}

// nextToken returns the first byte of the next key, value or closing bracket.
func (s *jsonSplitter) nextToken() (byte, error) {
	for {
		if c, err := s.readByte(); err != nil || strings.IndexByte(" \t\r\n,"+byteOrderMark, c) < 0 {
			return c, err
		}
	}
}

// readKey returns the key that begins with c, in its quotes, and the first byte of its value.
func (s *jsonSplitter) readKey(c byte) (key string, next byte, err error) {
	if key, err = s.readValue(c, true); err == nil {
		next, err = s.nextToken()
	}
	if err != nil {
		return "", 0, err
	}
	if c != '"' || next != ':' || !json.Valid([]byte(key)) {
		return "", 0, fmt.Errorf("line %d: the JSON is damaged at %s: a key in double quotes and a colon belong here", s.line, Quote(key))
	}
	next, err = s.nextToken()
	return key, next, err
}

// readValue reads the value that begins with c. Unless it is to be kept, it may have any length.
func (s *jsonSplitter) readValue(c byte, keep bool) (_ string, err error) {
	start, bare := s.line, strings.IndexByte(`{["`, c) < 0
	if strings.IndexByte("}]:", c) >= 0 {
		return "", fmt.Errorf("line %d: the JSON is damaged at %q: a value belongs here", start, c)
	}
	var nesting jsonNesting
	for s.record = s.record[:0]; err == nil; c, err = s.readByte() {
		if keep {
			s.record = append(s.record, c)
			if len(s.record) > MaxRowBytes {
				return "", rowTooLong(start)
			}
		}
		if bare {
			if ahead, _ := s.in.Peek(1); len(ahead) == 0 || strings.IndexByte(" \t\r\n,]}", ahead[0]) >= 0 {
				break
			}
		} else {
			nesting.step(c)
			if nesting == (jsonNesting{}) {
				break
			}
		}
	}
	return string(s.record), err
}
