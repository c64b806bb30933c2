package mapping

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/subtle"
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
	"github.com/stemedb/stemedb/importer/spill"
	"github.com/stemedb/stemedb/importer/table"
)

// The report names this many sets of rows, and this many lines of each.
const (
	reportedConflicts = 20
	reportedLines     = 6
)

// sharedKeys finds the rows that give different values for one subject, predicate, source and time.
// All but one would be lost, unless they are read as a list, hold at different times, or their predicate takes many values.
type sharedKeys struct {
	asList bool
	// edition says that periods take effect in the order of their starts, and not in that of their rows.
	edition bool
	// keys counts all keys, and repeated has a bit for each claim, set if the same claim comes again later.
	keys     int
	repeated spill.Bits
	// continued has a bit for each claim whose key has other values in an earlier row.
	continued spill.Bits
	// questions counts the keys with different values, and first has those that begin earliest.
	questions int
	first     []conflictingRows
	cut       bool // there are more than those
	// marks has the mark of each claim's list at the claim's number, and zeros for other claims.
	marks *os.File
}

// conflictingRows is some rows of one subject, with the predicates on which they differ.
type conflictingRows struct {
	subject    string
	lines      []rowPosition
	rows       int
	predicates []string
}

// rowPosition is where a row is. Several rows of JSON can share a line, and several files a line number.
type rowPosition struct {
	row, line int
	file      string // within a folder
}

func positionOf(row *MappedRow) rowPosition { return rowPosition{line: row.Line, file: row.File} }

func (p rowPosition) String() string {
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
	at     rowPosition
	// value is a digest of the claim's own value, and cell one of all values in its cell.
	value, cell digest
	span        span
}

// identity is a digest of a claim without its subject, predicate, source and time, which are in its key.
type identity [16]byte

// A record of a keyLog begins with the digests of the claim's value and of its cell, and with its identity.
const (
	cellAt     = len(digest{})
	identityAt = cellAt + len(digest{})
	numbersAt  = identityAt + len(identity{})
)

// keyLog records the claims of a file by their keys. It hashes only their values, and the rest
// where that differs from the claim before.
type keyLog struct {
	*spill.Log
	// all is the digest of every claim so far.
	all *blake3.Hasher

	last        *assertion.Assertion
	origin      digest   // of its source and time
	rest        identity // of its class, confidence and metadata
	list        digest   // zero if it is in none
	span        span
	key, record []byte
}

// add records the claim with a given number in the file.
func (l *keyLog) add(number int, at rowPosition, a *assertion.Assertion) error {
	if b := l.last; b == nil || a.SourceHash != b.SourceHash || a.Timestamp != b.Timestamp || a.SourceClass != b.SourceClass ||
		a.Confidence != b.Confidence || !bytes.Equal(a.SourceMetadata, b.SourceMetadata) {
		l.last, l.origin, l.span, l.list = new(*a), originOf(a), spanOf(a), digest{}
		rest := blake3.Sum256(append(binary.BigEndian.AppendUint64([]byte{0, byte(a.SourceClass)}, math.Float64bits(a.Confidence)), a.SourceMetadata...))
		l.rest = identity(rest[:])
		if a.List() != "" {
			l.list = digestOf([]byte(a.List()))
		}
	}
	sum := a.Object.Key()
	value, id := digest(sum[:]), identity(sum[len(digest{}):])
	subtle.XORBytes(id[:], id[:], l.rest[:])
	cell := cmp.Or(l.list, value)
	l.record = append(append(append(l.record[:0], value[:]...), cell[:]...), id[:]...)
	// An open end of the span takes one byte.
	for _, n := range [...]uint64{uint64(number), uint64(at.row), uint64(at.line), uint64(l.span.from ^ math.MinInt64), uint64(l.span.until ^ math.MaxInt64)} {
		l.record = binary.AppendUvarint(l.record, n)
	}
	l.record = append(l.record, at.file...)
	l.key = appendKey(l.key[:0], l.origin, a)
	_, _ = l.all.Write(l.key) // it never fails
	_, _ = l.all.Write(l.record[identityAt:numbersAt])
	return l.Add(l.key, l.record)
}

// originOf returns the digest of a claim's source and time.
func originOf(a *assertion.Assertion) digest {
	return digestOf(binary.AppendUvarint(a.SourceHash[:], a.Timestamp))
}

func appendKey(key []byte, origin digest, a *assertion.Assertion) []byte {
	return append(append(append(append(key, origin[:]...), a.Subject...), 0), a.Predicate...)
}

func decodeKeyed(text string) keyedClaim {
	record := []byte(text)
	c, rest := keyedClaim{value: digest(record), cell: digest(record[cellAt:])}, record[numbersAt:]
	for _, field := range []*int{&c.number, &c.at.row, &c.at.line} {
		n, length := binary.Uvarint(rest)
		*field, rest = int(n), rest[length:]
	}
	c.span = span{math.MinInt64, math.MaxInt64, c.cell, c.at.row}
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
	conflictingRows
	lastRow int
	values  map[digest]bool
	// spans are those of the claims with a period, and timeless says that there are others.
	spans    []span
	timeless bool
}

// findSharedKeys goes through the claims that a keyLog has recorded. The result is valid while the file is open.
func (p *Plan) findSharedKeys(ctx context.Context, log *spill.Log) (*sharedKeys, error) {
	file := p.file
	s := &sharedKeys{asList: p.Mapping().RowsAsList, edition: p.Basis != nil, repeated: spill.NewBits(p.Claims), continued: spill.NewBits(p.Claims)}
	// Claims that share a key go into a second log, by their identity too. One key may have more claims than fit in memory.
	alike, firsts := spill.New(file.TempDir), map[string]string{}
	defer alike.Close()
	addAlike := func(key, record string) error {
		return alike.Add([]byte(record[identityAt:numbersAt]+key), []byte(record))
	}
	err := log.Partitions(ctx, func(each spill.Replay) error {
		clear(firsts)
		groups, shared := map[string]*keyGroup{}, map[string]bool{}
		err := each(func(key, record string) error {
			first, seen := firsts[key]
			if !seen {
				firsts[key] = record
				p.emptyLists.noteValue(key)
				return nil
			}
			if first[cellAt:identityAt] != record[cellAt:identityAt] && groups[key] == nil {
				groups[key] = &keyGroup{values: map[digest]bool{}}
			}
			if shared[key] {
				return addAlike(key, record)
			}
			shared[key] = true
			return errors.Join(addAlike(key, first), addAlike(key, record))
		})
		s.keys += len(firsts)
		if err != nil || len(groups) == 0 {
			return err
		}
		if err := each(func(key, record string) error { return s.gather(groups[key], key, record) }); err != nil {
			return err
		}
		maps.DeleteFunc(groups, func(_ string, g *keyGroup) bool { return !g.timeless && !overlap(g.spans, s.follows) })
		for key, g := range groups {
			_, predicate := questionOf(key)
			many, err := p.takesMany(ctx, predicate)
			if err != nil {
				return err
			}
			if s.asList || !many {
				s.note(key, g.conflictingRows)
			}
		}
		if !s.asList {
			return s.noteContinued(each, groups)
		}
		return s.writeMarks(each, groups, file)
	})
	if err != nil {
		return nil, err
	}
	return s, alike.Repeats(ctx, func(_, previous, _ string) { s.repeated.Add(decodeKeyed(previous).number) })
}

// follows reports whether a period ends an open one that began earlier, as in a table of prices with the dates from which they hold.
func (s *sharedKeys) follows(earlier, later span) bool {
	return !s.asList && earlier.until == math.MaxInt64 && (s.edition || later.row > earlier.row)
}

func (s *sharedKeys) gather(g *keyGroup, key, record string) error {
	if g == nil {
		return nil
	}
	c := decodeKeyed(record)
	g.timeless = g.timeless || !c.span.bounded()
	if !g.timeless {
		g.spans = append(g.spans, c.span)
	}
	if c.at.row != g.lastRow {
		g.rows, g.lastRow, g.lines = g.rows+1, c.at.row, appendUpTo(reportedLines, g.lines, []rowPosition{c.at})
	}
	if !s.asList {
		return nil
	}
	g.values[c.value] = true
	if len(g.values) > table.MaxListItems {
		subject, predicate := questionOf(key)
		return fmt.Errorf("the rows of %s from %s on give more than %d values for %s, which is too many for a list: "+
			"check the subject column, or leave out --rows-as-list", table.Name(subject), g.lines[0], table.MaxListItems, table.Name(predicate))
	}
	return nil
}

// note counts a key with different values, and keeps it if it is among the first.
func (s *sharedKeys) note(key string, c conflictingRows) {
	s.questions++
	subject, predicate := questionOf(key)
	c.subject = subject
	at, found := slices.BinarySearchFunc(s.first, c, func(a, b conflictingRows) int {
		return cmp.Or(slices.CompareFunc(a.lines, b.lines, func(a, b rowPosition) int { return a.row - b.row }), a.rows-b.rows, strings.Compare(a.subject, b.subject))
	})
	if !found {
		s.first = slices.Insert(s.first, at, c)
	}
	s.first[at].predicates = append(s.first[at].predicates, predicate)
	if len(s.first) > reportedConflicts {
		s.first, s.cut = s.first[:reportedConflicts], true
	}
}

// noteContinued notes the claims of each group that are not in its first row.
func (s *sharedKeys) noteContinued(each spill.Replay, groups map[string]*keyGroup) error {
	return each(func(key, record string) error {
		g := groups[key]
		if g == nil {
			return nil
		}

		if c := decodeKeyed(record); c.at.row != g.lines[0].row {
			s.continued.Add(c.number)
		}
		return nil
	})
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
	outcome := "the last row counts"
	if s.asList {
		outcome = "they are read as lists"
	}
	lines := []string{fmt.Sprintf("rows with the same subject, source and time differ on %s; %s", table.Count(s.questions, "question"), outcome)}
	for _, c := range s.first {
		lines = append(lines, "  "+c.String())
	}
	if s.cut {
		lines = append(lines, fmt.Sprintf("  these are only the first %d sets of rows", reportedConflicts))
	}
	return lines
}

func (c conflictingRows) String() string {
	numbers := make([]string, len(c.lines))
	for i, line := range c.lines {
		numbers[i] = line.String()
	}
	where := strings.Join(numbers, ", ")
	if c.rows > len(c.lines) {
		where += fmt.Sprintf(" and %d more", c.rows-len(c.lines))
	}
	return fmt.Sprintf("%s (%s): %s", table.Name(c.subject), where, table.List(slices.Sorted(slices.Values(c.predicates))))
}

// doubt returns the error for rows that differ, or nil if there are none.
func (s *sharedKeys) doubt() error {
	if s.questions == 0 {
		return nil
	}

	const mostExamples = 3
	var examples []string
	for _, c := range s.first[:min(len(s.first), mostExamples)] {
		examples = append(examples, c.String())
	}
	return &table.Ambiguity{
		Problem: fmt.Sprintf("rows with the same subject, source and time differ on %s, as for %s. If another column tells them apart, "+
			"make it a part of the subject, or their date", table.Count(s.questions, "question"), strings.Join(examples, "; ")),
		Ways: []table.Way{
			{Effect: "store all their values, as a list", Flag: "--rows-as-list", Key: "rows_as_list: true"},
			{Effect: "let the last row count", Flag: "--keep-last", Key: "keep_last: true"},
		},
	}
}
