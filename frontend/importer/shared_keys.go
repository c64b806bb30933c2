package importer

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/spill"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// The report names this many sets of rows, and this many lines of each.
const (
	reportedClashes = 20
	reportedLines   = 6
)

// sharedKeys finds the rows that give different values for one subject, predicate, source and time.
// The last of them replaces the others, unless they are read as a list or hold at different times.
type sharedKeys struct {
	asList bool
	// questions counts the keys with different values, and first has those that begin earliest.
	questions int
	first     []clash
	cut       bool // there are more than those
	// marks has the mark of each claim's list at the claim's number, and zeros for other claims.
	marks *os.File
}

// clash is some rows of one subject, with the predicates on which they differ.
type clash struct {
	subject    string
	lines      []place
	rows       int
	predicates []string
}

// place is where a row is. Several rows of JSON can share a line, and several files a line number.
type place struct {
	row, line int
	file      string // within a folder
}

func (p place) String() string {
	if p.file == "" {
		return fmt.Sprintf("line %d", p.line)
	}
	return fmt.Sprintf("%s: line %d", table.Name(p.file), p.line)
}

type digest [8]byte

func digestOf(data []byte) digest {
	sum := blake3.Sum256(data)
	return digest(sum[:])
}

// keyedClaim is what is kept of a claim until the whole file has been read.
type keyedClaim struct {
	number int
	at     place
	// value stands for the claim's own value, and cell for all values in its cell.
	value, cell digest
	span        span
}

// addKey records the claim with a given number in the file.
func addKey(log *spill.Log, number int, at place, u Unsigned) error {
	a := u.Claim
	origin := digestOf(binary.AppendUvarint(a.SourceHash[:], a.Timestamp))
	value := digestOf(a.Object.Canonical())
	cell := value
	if list := a.List(); list != "" {
		cell = digestOf([]byte(list))
	}
	record := slices.Concat(value[:], cell[:])
	for _, n := range []int{number, at.row, at.line} {
		record = binary.AppendUvarint(record, uint64(n))
	}
	s := spanOf(a) // an open end takes one byte
	record = binary.AppendUvarint(binary.AppendUvarint(record, uint64(s.from^math.MinInt64)), uint64(s.until^math.MaxInt64))
	record = append(record, at.file...)
	return log.Add(slices.Concat(origin[:], []byte(a.Subject+"\x00"+a.Predicate)), record)
}

func decodeKeyed(text string) keyedClaim {
	record := []byte(text)
	c, rest := keyedClaim{value: digest(record), cell: digest(record[8:])}, record[16:]
	for _, field := range []*int{&c.number, &c.at.row, &c.at.line} {
		n, length := binary.Uvarint(rest)
		*field, rest = int(n), rest[length:]
	}
	c.span = span{math.MinInt64, math.MaxInt64, c.cell}
	for _, end := range []*int64{&c.span.from, &c.span.until} {
		n, length := binary.Uvarint(rest)
		*end, rest = *end^int64(n), rest[length:]
	}
	c.at.file = string(rest)
	return c
}

func questionOf(key string) (subject, predicate string) {
	subject, predicate, _ = strings.Cut(key[len(digest{}):], "\x00")
	return subject, predicate
}

// keyGroup is the claims with one key.
type keyGroup struct {
	clash
	lastRow int
	values  map[digest]bool
	// spans are those of the claims with a period, and timeless says that there are others.
	spans    []span
	timeless bool
}

// findSharedKeys goes through what addKey has recorded. The result is valid while file is open.
func findSharedKeys(ctx context.Context, log *spill.Log, file *table.File, asList bool) (*sharedKeys, error) {
	s := &sharedKeys{asList: asList}
	return s, log.Partitions(ctx, func(each spill.Replay) error {
		cells, groups := map[string]digest{}, map[string]*keyGroup{}
		err := each(func(key, record string) error {
			cell := decodeKeyed(record).cell
			if first, seen := cells[key]; !seen {
				cells[key] = cell
			} else if first != cell && groups[key] == nil {
				groups[key] = &keyGroup{values: map[digest]bool{}}
			}
			return nil
		})
		if err != nil || len(groups) == 0 {
			return err
		}
		if err := each(func(key, record string) error { return s.gather(groups[key], key, record) }); err != nil {
			return err
		}
		maps.DeleteFunc(groups, func(_ string, g *keyGroup) bool { return !g.timeless && !overlap(g.spans) })
		for key, g := range groups {
			s.note(key, g.clash)
		}
		if !s.asList {
			return nil
		}
		return s.writeMarks(each, groups, file)
	})
}

func (s *sharedKeys) gather(g *keyGroup, key, record string) error {
	if g == nil {
		return nil
	}
	c := decodeKeyed(record)
	if g.timeless = g.timeless || !c.span.bounded(); !g.timeless {
		g.spans = append(g.spans, c.span)
	}
	if c.at.row != g.lastRow {
		g.rows, g.lastRow, g.lines = g.rows+1, c.at.row, appendUpTo(reportedLines, g.lines, []place{c.at})
	}
	if !s.asList {
		return nil
	}
	if g.values[c.value] = true; len(g.values) > table.MaxListItems {
		subject, predicate := questionOf(key)
		return fmt.Errorf("the rows of %s from %s on give more than %d values for %s, which is too many for a list: "+
			"check the subject column, or leave out --rows-as-list", table.Name(subject), g.lines[0], table.MaxListItems, table.Name(predicate))
	}
	return nil
}

// note counts a key with different values, and keeps it if it is among the first.
func (s *sharedKeys) note(key string, c clash) {
	s.questions++
	subject, predicate := questionOf(key)
	c.subject = subject
	at, found := slices.BinarySearchFunc(s.first, c, func(a, b clash) int {
		return cmp.Or(slices.CompareFunc(a.lines, b.lines, func(a, b place) int { return a.row - b.row }), a.rows-b.rows, strings.Compare(a.subject, b.subject))
	})
	if !found {
		s.first = slices.Insert(s.first, at, c)
	}
	s.first[at].predicates = append(s.first[at].predicates, predicate)
	if len(s.first) > reportedClashes {
		s.first, s.cut = s.first[:reportedClashes], true
	}
}

// writeMarks gives each group a mark that follows from its values, so that the same list gives
// the same claims, and another list replaces it.
func (s *sharedKeys) writeMarks(each spill.Replay, groups map[string]*keyGroup, file *table.File) (err error) {
	if s.marks == nil {
		if s.marks, err = file.CreateTemp(); err != nil {
			return err
		}
	}
	marks := map[string]digest{}
	for key, g := range groups {
		var values []byte
		for _, value := range slices.SortedFunc(maps.Keys(g.values), func(a, b digest) int { return slices.Compare(a[:], b[:]) }) {
			values = append(values, value[:]...)
		}
		marks[key] = digestOf(values)
	}
	return each(func(key, record string) error {
		if mark, ok := marks[key]; ok {
			if _, err := s.marks.WriteAt(mark[:], int64(decodeKeyed(record).number*len(mark))); err != nil {
				return fmt.Errorf("write a temporary file: %w", err)
			}
		}
		return nil
	})
}

// marker returns a function that marks the members of lists. It must get all claims in their order.
func (s *sharedKeys) marker() func(*assertion.Assertion) error {
	if s.marks == nil {
		return func(*assertion.Assertion) error { return nil }
	}
	marks := bufio.NewReader(io.NewSectionReader(s.marks, 0, math.MaxInt64))
	return func(a *assertion.Assertion) error {
		var mark digest
		if _, err := io.ReadFull(marks, mark[:]); err != nil && !errors.Is(err, io.EOF) { // the file ends with the last list
			return fmt.Errorf("read a temporary file: %w", err)
		}
		if mark == (digest{}) {
			return nil
		}
		return a.JoinList(hex.EncodeToString(mark[:]))
	}
}

func (s *sharedKeys) report() []string {
	if s.questions == 0 {
		return nil
	}
	outcome := "the last row replaces the others, unless you keep them all with --rows-as-list"
	if s.asList {
		outcome = "they are read as lists"
	}
	lines := []string{fmt.Sprintf("rows with the same subject, source and time differ on %s; %s", table.Count(s.questions, "question"), outcome)}
	for _, c := range s.first {
		numbers := make([]string, len(c.lines))
		for i, line := range c.lines {
			numbers[i] = line.String()
		}
		where := strings.Join(numbers, ", ")
		if c.rows > len(c.lines) {
			where += fmt.Sprintf(" and %d more", c.rows-len(c.lines))
		}
		lines = append(lines, fmt.Sprintf("  %s (%s): %s", table.Name(c.subject), where, table.List(slices.Sorted(slices.Values(c.predicates)))))
	}
	if s.cut {
		lines = append(lines, fmt.Sprintf("  these are only the first %d sets of rows", reportedClashes))
	}
	return lines
}
