package table

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Files that were joined, as by cat, have a header for each part. One that leaves the wanted columns in their places
// is skipped. Below any other, values would be read under the wrong names, so the reading stops.

// headerSet recognises the header when it comes again.
type headerSet struct {
	// names has the column of each folded heading, and first is the leftmost of them.
	names map[string]int
	first string
	// initials and letters spare most cells the folding.
	initials string
	letters  letterLimit
	// hasNumbers says that some headings begin with a digit, as years do.
	hasNumbers bool
}

func newHeaderSet(columns []string) headerSet {
	h := headerSet{names: map[string]int{}, letters: mostLetters(columns)}
	for i, column := range slices.Backward(columns) {
		name := foldName(column)
		if name == "" {
			continue
		}

		h.names[name], h.first = i, name
		h.hasNumbers = h.hasNumbers || beginsWithDigit(name)
		if first := initial(column); !strings.ContainsRune(h.initials, first) {
			h.initials += string(first)
		}
	}
	return h
}

func beginsWithDigit(text string) bool { return text != "" && isDigits(text[:1]) }

func initial(text string) rune {
	first, _ := utf8.DecodeRuneInString(strings.TrimLeft(text, " _-"+byteOrderMark))
	return unicode.ToLower(first)
}

// matches reports whether a row has the same names as the header, in any order.
func (h headerSet) matches(row Row) bool {
	for _, cell := range row.Cells {
		if !cell.filled() {
			continue
		}
		if h.letters.exceededBy(cell.Text) {
			return false
		}
		if _, known := h.names[foldName(cell.Text)]; !known {
			return false
		}
	}
	return len(h.names) > 1 && len(newHeaderSet(row.texts()).names) == len(h.names)
}

// resembles reports whether a row is the header of a part with other columns. data are some rows that are no headers.
// A row of data can have names of columns too, as when a ticked box is exported as its label. So a header has no numbers,
// unless the first one has, and it
//
//   - has the name of the first column and another,
//   - consists mostly of names, of which one has moved, or
//   - begins with the name of the first column, and has a word or a year where the data has numbers.
func (h headerSet) resembles(row Row, data ...Row) bool {
	if !h.hasNumbers && slices.ContainsFunc(row.Cells, func(c Cell) bool { return beginsWithDigit(c.Text) && IsNumber(c.Trimmed()) }) {
		return false
	}

	var words []string
	numbers, moved, beginsAlike := 0, false, false
	for i, cell := range row.Cells {
		if !strings.ContainsRune(h.initials, initial(cell.Text)) || h.letters.exceededBy(cell.Text) {
			continue
		}
		if beginsWithDigit(cell.Text) && len(words) == 0 { // which spares rows of data the folding of their numbers
			continue
		}

		name := foldName(cell.Text)
		switch column, known := h.names[name]; {
		case !known || slices.Contains(words, name):
		case beginsWithDigit(name):
			numbers++
		default:
			words = append(words, name)
			moved = moved || column != i
			beginsAlike = beginsAlike || name == h.first && column == i
		}
	}

	switch {
	case slices.Contains(words, h.first) && len(words)+numbers > 1:
		return true
	case len(words) > 1:
		return moved && 2*len(words) > countFilled(row)
	}
	return beginsAlike && h.headsNumbers(row, data)
}

// headsNumbers reports whether a row has a word or a year in a later column, in which some other rows all have numbers.
func (h headerSet) headsNumbers(row Row, others []Row) bool {
	for i, cell := range row.Cells {
		text := cell.Trimmed()
		isHeading := plainYear.MatchString(text) || !beginsWithDigit(text) && !IsNumber(text) && !saysNothing(text)
		lacksNumber := func(other Row) bool { return !IsNumber(other.Cell(i).Trimmed()) }
		if i > h.names[h.first] && isHeading && len(others) > 0 && !slices.ContainsFunc(others, lacksNumber) {
			return true
		}
	}
	return false
}

// keepsColumns reports whether a second header has the wanted columns where the first has them.
func (t *Table) keepsColumns(header Row) bool {
	moved := func(column int) bool { return !SameName(header.Cell(column).Text, t.heading(column)) }
	return header.filledWidth() <= len(t.Columns) && !slices.ContainsFunc(t.wanted, moved)
}

// checkAbove fails if one of the filled rows above a header that was detected begins another part, whose rows would be lost.
func (t *Table) checkAbove(rows []Row, header headerSet) error {
	for i, row := range rows {
		if row.Line < t.headerLine-1 && header.resembles(row, rows[i+1:]...) {
			return t.whichPart(t.headerLine, "is a second header, with other columns")
		}
	}
	return nil
}

// checkSecondHeader fails at a row that resembles the header, unless the caller knows it to be data.
func (t *Table) checkSecondHeader(row Row) error {
	if !row.resemblesHeader || t.IsData == nil || t.IsData(row) {
		return nil
	}

	doubt := t.whichPart(row.Line, "looks like a second header, with other columns")
	if row.File != "" {
		doubt.Problem = Name(row.File) + ": " + doubt.Problem
	}
	for i, column := range t.Columns {
		if cell := row.Cell(i); cell.filled() && column != fileColumn {
			doubt.Ways = append(doubt.Ways, ConditionsWay("store that row as data", "keep", map[string][]string{CleanName(column): {Exactly(cell.Text)}}))
			break
		}
	}
	return doubt
}

// whichPart asks for the part above a line, or the part that begins there.
func (t *Table) whichPart(line int, finding string) *Ambiguity {
	problem := fmt.Sprintf("line %d %s", line, finding)
	if t.options.inFolder || t.IsFolder() { // whose options hold for all files
		return &Ambiguity{Problem: problem + ": split the file there"}
	}
	return &Ambiguity{Problem: problem + ", so each part needs an import of its own", Ways: []Way{
		{Effect: "read the part above it", Flag: fmt.Sprint("--last-row ", line-1), Key: fmt.Sprint("last_row: ", line-1)},
		{Effect: "read the part below it", Flag: fmt.Sprint("--header-row ", line), Key: fmt.Sprint("header_row: ", line)},
	}}
}
