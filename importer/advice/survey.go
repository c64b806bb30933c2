package advice

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"hash/maphash"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/lens/measure"
)

const (
	// surveyedCells bounds the cells that are looked at, which are those of the first rows.
	surveyedCells = 2_000_000
	// examplesKept is how many of a column's values are looked up among the stored subjects.
	examplesKept = 8
)

var (
	// quantity matches what is measured rather than named: fractions, dates, times of day, yes and no.
	quantity = regexp.MustCompile(`(?i)^([-+$€£]?\d*[.,]\d+(e[-+]?\d+)?\s?%?|\d+\s?%|\d{4}-\d\d-\d\d.*|\d\d?[./]\d\d?[./]\d{2,4}.*|\d\d?:\d\d.*|true|false|yes|no)$`)
	// amount matches a number, also with separators of thousands, a currency's sign or a short unit. Longer ones are ids.
	amount        = regexp.MustCompile(`^[-+]?\p{Sc}?\pZ?(\d{1,14}([,'\pZ]\d{3})*(\.\d+)?|\d{1,14}([.'\pZ]\d{3})*(,\d+|,-)?)(\pZ?[%\p{Sc}]|\pZ\pL{1,3})?$`)
	listOfObjects = regexp.MustCompile(`^\[\s*\{`)
	// counterName matches the usual headings of row numbers, and idName those that may be such.
	counterName = regexp.MustCompile(`^(#|(row|line|tuple|record)[ _-]?(id|no\.?|nr\.?|num|number)|unnamed: 0)$`)
	idName      = regexp.MustCompile(`(^|[ _.$-])(id|no\.?|nr\.?|num|number|index|idx|row|line|key)$`)
)

// column is what a Survey has seen of one column.
type column struct {
	name     string
	position int
	// unnamed says that it has no heading.
	unnamed bool
	// cells has a hash for each row, which is 0 for an empty cell.
	cells []uint64
	// quantities are the cells that name nothing: what is measured, and marks for a missing value.
	filled, unusable, quantities, letters int
	// amounts are the cells with a number, which may be a code too.
	amounts int
	// integers are its whole numbers, in the order of the rows.
	integers []int64
	// padded counts those with a leading zero, and unpadded the others that the file does not give as strings.
	padded, unpadded int

	examples []string
	times    timeCells
	// narrowest and widest are the lengths of its cells.
	narrowest, widest int
}

// Survey describes the columns of a table.
type Survey struct {
	// SourceGiven and TimeGiven say that the user has named the source, or one time for all claims. No column is then proposed
	// for that, and one that is called so may be the subject or a part of it.
	SourceGiven, TimeGiven bool

	columns []*column
	rows    int
	first   table.Row
}

// NewSurvey reads the first rows of a table. names are what the caller calls its columns; those with
// an empty name are left out.
func NewSurvey(ctx context.Context, t *table.Table, names []string) (*Survey, error) {
	return surveyCells(ctx, t, names, surveyedCells)
}

// surveyCells reads rows until it has seen more than some number of cells.
func surveyCells(ctx context.Context, t *table.Table, names []string, cells int) (*Survey, error) {
	s, seed := new(Survey), maphash.MakeSeed()
	for i, name := range names {
		if name != "" {
			s.columns = append(s.columns, &column{name: name, position: i, unnamed: t.Unnamed(i)})
		}
	}
	err := t.Each(ctx, func(row table.Row) error {
		if s.rows*len(s.columns) > cells {
			return table.ErrStop
		}
		if row.Problem == "" {
			s.rows++
			if s.rows == 1 {
				s.first = row
			}
			for _, c := range s.columns {
				c.add(row.Cell(c.position), seed)
			}
		}
		return nil
	})
	return s, err
}

func (c *column) add(cell table.Cell, seed maphash.Seed) {
	text := cell.Trimmed()
	if text == "" || text == table.SQLNull {
		c.cells = append(c.cells, 0)
		return
	}
	c.cells, c.filled, c.letters = append(c.cells, maphash.String(seed, text)|1), c.filled+1, c.letters+len(text)
	c.narrowest, c.widest = min(cmp.Or(c.narrowest, len(text)), len(text)), max(c.widest, len(text))
	c.times.add(c.name, text)

	n, err := strconv.ParseInt(text, 10, 48)
	switch {
	case slices.ContainsFunc(cell.Items(""), func(item table.Cell) bool { return item.Problem != "" }):
		c.unusable++
	case err == nil:
		c.integers = append(c.integers, n)
		if len(text) > 1 && text[0] == '0' {
			c.padded++
		} else if cell.Kind != table.StringCell {
			c.unpadded++
		}
	case cell.List || len(text) > assertion.MaxNameBytes || quantity.MatchString(text) || measure.IsMissing(text, measure.AmongTyped|measure.InTypedColumns):
		c.quantities++
	}
	if err == nil && len(text) <= 14 || amount.MatchString(text) { // the first spares most numbers the slow pattern
		c.amounts++
	}
	// The 1st, 3rd, 9th and so on come from all over the file.
	if next := []int{1, 3, 9, 27, 81, 243, 729, 2187}; len(c.examples) < examplesKept && c.filled == next[len(c.examples)] {
		c.examples = append(c.examples, strings.Clone(text[:min(len(text), assertion.MaxNameBytes)]))
	}
}

// Fullest returns the names of the n columns that have most values, in the order of the file.
func (s *Survey) Fullest(n int) (names []string) {
	kept := slices.Clone(s.columns)
	slices.SortStableFunc(kept, func(a, b *column) int { return (b.filled - b.unusable) - (a.filled - a.unusable) })
	kept = kept[:min(n, len(kept))]
	slices.SortFunc(kept, func(a, b *column) int { return a.position - b.position })
	for _, c := range kept {
		names = append(names, c.name)
	}
	return names
}

// WithValues returns those of some columns that have a value in the rows that were read.
func (s *Survey) WithValues(names []string) (filled []string) {
	for _, c := range s.columns {
		if c.filled > 0 && slices.Contains(names, c.name) {
			filled = append(filled, c.name)
		}
	}
	return filled
}

// FindRows returns the RowsPath of a table of JSON or YAML, and "" for any other format.
func FindRows(ctx context.Context, t *table.Table) (string, error) {
	if !slices.Contains([]table.Format{table.JSON, table.NDJSON, table.YAML}, t.Format) {
		return "", nil
	}
	s, err := surveyCells(ctx, t, t.Columns, len(t.Columns)) // which reads two rows
	if err != nil {
		return "", err
	}
	return s.RowsPath(), nil
}

// RowsPath proposes where the records are in a JSON or YAML document that was read as a single row:
// in its longest list of objects, or under its keys. It is empty for any other table.
func (s *Survey) RowsPath() string {
	if s.rows != 1 {
		return ""
	}
	document, objects := map[string]json.RawMessage{}, 0
	for _, c := range s.columns {
		if c.unusable > 0 {
			document[c.name] = json.RawMessage(s.first.Cell(c.position).Text)
		}
		if isObject(document[c.name]) {
			objects++
		}
	}
	path, length := longestList(document)
	if objects > max(2, length) && objects == len(s.columns) {
		return "*"
	}
	return path
}

// longestList finds the longest list of objects in an object, or in the objects within it.
func longestList(object map[string]json.RawMessage) (path string, length int) {
	for _, name := range slices.Sorted(maps.Keys(object)) {
		here, n := strings.ReplaceAll(name, ".", `\.`), 0
		switch value := object[name]; {
		case listOfObjects.Match(value):
			var elements []struct{}              // which take no memory
			_ = json.Unmarshal(value, &elements) // it counts those that are no objects too
			n = len(elements)
		case isObject(value):
			var members map[string]json.RawMessage
			_ = json.Unmarshal(value, &members) // a malformed object has no lists
			var inner string
			inner, n = longestList(members)
			here += "." + inner
		}
		if n > length {
			path, length = here, n
		}
	}
	return path, length
}

func isObject(value json.RawMessage) bool { return bytes.HasPrefix(value, []byte("{")) }

// numbersRows reports whether a column only counts the rows, even if some of them were removed or
// they were sorted since. Elsewhere than in front, 1, 2, 3 is data unless the heading says otherwise.
func (c *column) numbersRows() bool {
	name, n := strings.ToLower(c.name), int64(len(c.integers))
	if n == 0 || 10*len(c.integers) < 9*c.filled { // a footnote may stand among them
		return false
	}
	if counterName.MatchString(name) {
		return true
	}
	sorted := slices.Compact(slices.Sorted(slices.Values(c.integers)))
	if int64(len(sorted)) < n || c.position > 0 && !idName.MatchString(name) {
		return false
	}
	first, span := sorted[0], sorted[n-1]-sorted[0]+1
	fromStart := first >= 0 && first <= 1+n/10 && span <= 3*n
	return fromStart || idName.MatchString(name) && n > 2 && span == n && slices.IsSorted(c.integers)
}

// distinct counts the different combinations of some columns, in the rows where the first has a value.
func distinct(columns ...*column) int {
	seen := map[uint64]bool{}
	for row, cell := range columns[0].cells {
		if cell == 0 {
			continue
		}
		for _, c := range columns[1:] {
			cell = cell*0x9e3779b97f4a7c15 + c.cells[row]
		}
		seen[cell] = true
	}
	return len(seen)
}
