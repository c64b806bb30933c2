package shell

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

const (
	// defaultWidth is that of a terminal which does not tell its size.
	defaultWidth = 120
	// leastTextWidth is as far as a column of texts is narrowed.
	leastTextWidth = 16
)

// Screen is the writer that a command's printer gets if a person reads the result. It aligns the cells of rows,
// which are separated by tabs, by the width of their characters. It keeps the lines until Flush.
//
// The same printer usually writes for pipes too. Headings, Remark, Paragraph and Hint take any writer, and give
// programs the format that they know.
type Screen struct {
	// Width is that of the terminal.
	Width   int
	Verbose bool

	out   io.Writer
	app   *App
	lines []screenLine
	// unfinished is what has been written since the last newline.
	unfinished string
}

type screenLine struct {
	cells []string
	// headings are set if the line begins a table.
	headings []any
	// wraps says that the last cell continues on further lines if it is too long.
	wraps bool
}

// Screen returns a screen on the standard output, which must be a terminal.
func (a *App) Screen(cmd *cobra.Command) *Screen {
	s := &Screen{Width: defaultWidth, Verbose: a.Verbose, out: cmd.OutOrStdout(), app: a}
	file, isFile := s.out.(*os.File)
	if !isFile {
		return s
	}
	columns, _, err := term.GetSize(int(file.Fd()))
	if err == nil && columns > 0 {
		s.Width = columns
	}
	return s
}

// OnScreen reports whether a printer writes for a person.
func OnScreen(w io.Writer) bool {
	_, ok := w.(*Screen)
	return ok
}

// Detailed reports whether a printer writes for a program, or for a person who has given --verbose.
func Detailed(w io.Writer) bool {
	s, ok := w.(*Screen)
	return !ok || s.Verbose
}

// Text is the heading of a column whose cells are shortened if the table is wider than the terminal.
type Text string

// Detail is the heading of a column that a person gets only with --verbose.
type Detail string

// Headings begins a table, which consists of the following rows with as many cells. A person gets neither
// empty columns nor the headings of an empty table.
func Headings(w io.Writer, headings ...any) {
	Row(w, headings...)
	s, ok := w.(*Screen)
	if !ok {
		return
	}
	line := &s.lines[len(s.lines)-1]
	line.headings = headings
	for i, cell := range line.cells {
		line.cells[i] = cmp.Or(glossaryHeadings[cell], cell)
	}
}

// glossaryHeadings are the words of the manual, which a person gets for the headings that programs know.
var glossaryHeadings = map[string]string{"ENTITIES": "SUBJECTS", "WITHDRAWN": "RETRACTED"}

// Paragraph is Row for a long text after a label. A person gets it in as many lines as it needs.
func Paragraph(w io.Writer, label, text string) {
	Row(w, label, text)
	if s, ok := w.(*Screen); ok {
		s.lines[len(s.lines)-1].wraps = true
	}
}

// Remark prints one line for programs and another for a person. An empty one is left out.
func Remark(w io.Writer, forPrograms, forPeople string) {
	line := forPrograms
	if OnScreen(w) {
		line = forPeople
	}
	if line != "" {
		Row(w, line)
	}
}

// Command returns a command line that a person can run against the same database.
func Command(w io.Writer, arguments string) string {
	if s, ok := w.(*Screen); ok {
		arguments += s.app.Where()
	}
	return "stemectl " + arguments
}

func (s *Screen) Write(p []byte) (int, error) {
	lines := strings.Split(s.unfinished+string(p), "\n")
	s.unfinished = lines[len(lines)-1]
	for _, line := range lines[:len(lines)-1] {
		s.lines = append(s.lines, screenLine{cells: strings.Split(line, "\t")})
	}
	return len(p), nil
}

// Flush prints the lines that have been written.
func (s *Screen) Flush() error {
	lines := s.fitTables(s.lines)
	text := s.align(lines) + s.unfinished
	s.lines, s.unfinished = nil, ""
	_, err := io.WriteString(s.out, text)
	return err
}

func (s *Screen) fitTables(lines []screenLine) (fitted []screenLine) {
	for len(lines) > 0 {
		n, headings := 1, lines[0].headings
		for headings != nil && n < len(lines) && len(lines[n].cells) == len(headings) {
			n++
		}
		switch {
		case headings == nil:
			fitted = append(fitted, lines[0])
		case n > 1:
			fitted = append(fitted, s.fitTable(headings, lines[:n])...)
		}
		lines = lines[n:]
	}
	return fitted
}

// fitTable leaves out the columns that are not to be shown, and shortens texts. The first line has the headings.
func (s *Screen) fitTable(headings []any, lines []screenLine) []screenLine {
	var shown, widths, least []int
	for column, heading := range headings {
		width := 0
		for _, line := range lines[1:] {
			width = max(width, Width(line.cells[column]))
		}
		_, isDetail := heading.(Detail)
		if width == 0 || isDetail && !s.Verbose {
			continue
		}
		title := Width(lines[0].cells[column])
		width = max(width, title)
		narrowest := width
		if _, isText := heading.(Text); isText && !s.Verbose {
			narrowest = max(title, leastTextWidth)
		}
		shown, widths, least = append(shown, column), append(widths, width), append(least, narrowest)
	}
	widths = Fit(widths, least, s.Width)
	fitted := make([]screenLine, len(lines))
	for i, line := range lines {
		for at, column := range shown {
			fitted[i].cells = append(fitted[i].cells, Cut(line.cells[column], widths[at]))
		}
	}
	return fitted
}

// align pads the cells. As in text/tabwriter, a column consists of the adjacent lines that have a further cell after it.
func (s *Screen) align(lines []screenLine) string {
	var out strings.Builder
	var widths []int
	for i, line := range lines {
		padded := max(len(line.cells)-1, 0)
		widths = widths[:min(len(widths), padded)]
		for len(widths) < padded {
			widths = append(widths, columnWidth(lines[i:], len(widths)))
		}
		var start string
		for column, cell := range line.cells[:padded] {
			start += cell + strings.Repeat(" ", widths[column]-Width(cell)+ColumnGap)
		}
		parts := []string{strings.Join(line.cells[padded:], "")}
		if line.wraps {
			parts = wrap(parts[0], max(s.Width-Width(start), leastTextWidth))
		}
		for _, part := range parts {
			fmt.Fprintln(&out, strings.TrimRight(start+part, " "))
			start = strings.Repeat(" ", Width(start))
		}
	}
	return out.String()
}

// columnWidth returns the width of a column that begins in the first of some lines.
func columnWidth(lines []screenLine, column int) (width int) {
	end := slices.IndexFunc(lines, func(line screenLine) bool { return len(line.cells) <= column+1 })
	if end >= 0 {
		lines = lines[:end]
	}
	for _, line := range lines {
		width = max(width, Width(line.cells[column]))
	}
	return width
}

// DisputesWith is the command, without the program's name, that lists the open disputes with these verdicts. It is the
// one to name beside a count of verdicts, since --open also lists the disputes that a value clearly leads.
func DisputesWith(verdicts ...string) string {
	return "disputes --verdict " + strings.Join(verdicts, ",")
}
