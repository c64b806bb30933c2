package table

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A quote that is still open after this much is taken for a stray one.
const (
	maxQuotedBytes = 4 << 20
	maxQuotedLines = 100_000
)

// decorationStarts are the characters with which a decoration can begin.
const decorationStarts = "`|+: -\x1a\\"

var (
	separatorLine = regexp.MustCompile(`^"?(?i:sep)=([^"\r\n])"?[\r\n]`)
	// decoration is a Markdown code fence, a rule in a Markdown, psql or mysql table,
	// or an end-of-data mark.
	decoration  = regexp.MustCompile("^(```\\w*|" + `[|+: ]*(---|:-|--?:)[-: ]*[|+][-|+: ]*|\|( *:?-+:? *\|)+|\x1a|\\\.)$`)
	textFormula = regexp.MustCompile(`^="((?:[^"]|"")*)"$`)
	// formulaError is what a spreadsheet saves for a formula that has failed, in the commonest languages.
	// #N/A is not among them, since people write it for a missing value.
	formulaError = regexp.MustCompile(`^(#[¡¿]?(\pL+/0|REF|VALUE|NAME|NUM|NULL|SPILL|CALC|FIELD|BLOCKED|CONNECT|BUSY|UNKNOWN|ERROR|` +
		`BEZUG|WERT|ZAHL|ÜBERLAUF|VALEUR|NOM|NOMBRE|NUL|VALOR|NOME|NÚM|NULO|RIF|VALORE|VERW|WAARDE|NAAM|GETAL|` +
		`ADR|ARG|NAZWA|LICZBA|ССЫЛКА|ЗНАЧ|ИМЯ|ЧИСЛО)[!?]|Err:5\d\d)$`)
	unescaper = strings.NewReplacer(`\\`, `\`, `\n`, "\n", `\t`, "\t", `\r`, "\r")
)

func (t *Table) openDelimited(ctx context.Context, head string, wanted []string) error {
	separators := []string{",", "\t", ";", "|"}
	switch declared := separatorLine.FindStringSubmatch(head); {
	case t.options.Separator != "":
		separators = []string{t.options.separator()}
	case declared != nil:
		separators = declared[1:]
	case t.options.Format == TSV:
		separators = []string{"\t"}
	case strings.HasSuffix(strings.ToLower(t.file.name), ".tsv"):
		separators = []string{"\t", ",", ";", "|"}
	}
	ends := lineEnds(head)
	var best headerGuess
	for i, separator := range separators {
		source := func(ctx context.Context, visit func(Row) error) error {
			r := delimitedReader{
				lines: newLineReader(t.text(ctx)), separator: separator, options: t.options,
				width: len(t.Columns), onlyCR: slices.Equal(ends, []string{"CR"}), notes: &t.notes,
			}
			return r.each(visit)
		}
		guess, err := t.guessHeader(ctx, source, wanted)
		if err != nil {
			return err
		}
		if i == 0 || guess.betterThan(best) {
			best, t.separator, t.source = guess, separator, source
		}
	}
	t.Format = CSV
	if t.separator == "\t" {
		t.Format = TSV
	}
	t.describe("separator %s", separatorName(t.separator))
	if len(ends) > 0 {
		t.describe("line ends %s", strings.Join(ends, " and "))
	}
	if err := t.useHeader(best.row, 0); err != nil {
		return err
	}
	return t.surveySurplus(ctx)
}

// delimitedReader reads RFC 4180 and its dialects. Unlike encoding/csv it can go
// back when a quote turns out to be a stray one, so that no later row is lost.
type delimitedReader struct {
	lines     *lineReader
	separator string
	options   Options
	width     int // of the header; 0 while that is being looked for
	onlyCR    bool
	notes     *notes
}

func (r *delimitedReader) each(visit func(Row) error) error {
	gap := false
	for first, ok := r.lines.peek(0); ok; first, ok = r.lines.peek(0) {
		if first.text == "" || strings.IndexByte(decorationStarts, first.text[0]) >= 0 && decoration.MatchString(first.text) ||
			r.lines.number == 1 && separatorLine.MatchString(first.text+"\n") {
			gap = gap || first.text == ""
			r.lines.skip(1)
			continue
		}
		row, err := r.next(first)
		row.AfterGap = gap
		gap = false
		if err == nil {
			err = visit(row)
		}
		if err != nil {
			return err
		}
	}
	return r.lines.err()
}

// position is a place in the lines ahead.
type position struct {
	line int
	rest string // of that line
}

func (r *delimitedReader) next(first line) (Row, error) {
	start := position{0, strings.TrimPrefix(first.text, byteOrderMark)}
	if first.end == "\r" && !r.onlyCR {
		// A lone CR is text if it takes both sides to make one row.
		second, _ := r.lines.peek(1)
		if joined := start.rest + "\r" + second.text; second.text != "" && r.isWholeRow(joined) {
			start = position{1, joined}
		}
	}
	row, lines := r.split(start, r.options.Quotes != quotesLine)
	if lines > 1 && r.options.Quotes == "" && r.swallowsRows(row, lines) {
		if r.separator != "\t" && len(row.Cells) == r.width {
			return row, fmt.Errorf("lines %d to %d are either one row with a quoted cell (--quotes double) "+
				"or %d rows with stray quote marks (--quotes line)", row.Line, row.Line+lines-1, lines)
		}
		row, lines = r.split(start, false)
	}
	if lines > 1 {
		r.notes.add(row.Line, "a cell spans several lines; see --quotes")
	}
	row.unended = r.lines.ahead[lines-1].end == ""
	r.lines.skip(lines)
	return row, nil
}

func (r *delimitedReader) isWholeRow(text string) bool {
	return r.width > 1 && strings.Count(text, r.separator) == r.width-1
}

// swallowsRows reports whether the lines of a row look like rows themselves.
func (r *delimitedReader) swallowsRows(row Row, lines int) bool {
	whole, filled := 0, 0
	for _, l := range r.lines.ahead[:lines] {
		if l.text != "" {
			filled++
		}
		prose := r.separator != "\t" && strings.Contains(l.text, r.separator+" ")
		if r.isWholeRow(l.text) && !prose {
			whole++
		}
	}
	return 3*whole > 2*filled || whole > 0 && len(row.Cells) > r.width && row.Cells[r.width].filled()
}

// split reads one row, and returns how many lines it takes.
func (r *delimitedReader) split(at position, multiline bool) (Row, int) {
	row := Row{Line: r.lines.number, Cells: make([]Cell, 0, min(r.width, len(at.rest)+1))}
	whole := at.rest
	for more := true; more; at.rest, more = strings.CutPrefix(at.rest, r.separator) {
		if len(row.Cells) == maxColumns {
			row.Problem, row.Raw = fmt.Sprintf("more than %d cells", maxColumns), whole
			break
		}
		inside, opens := strings.CutPrefix(r.trimPadding(at.rest), `"`)
		opens = opens && r.options.Quotes != quotesNone
		if opens {
			if text, after, ok := r.quoted(position{at.line, inside}, multiline); ok {
				row.Cells, at = append(row.Cells, r.cell(text)), after
				continue
			}
		}
		text, _, _ := strings.Cut(at.rest, r.separator)
		row.Cells, at.rest = append(row.Cells, r.cell(text)), at.rest[len(text):]
		if opens && r.separator != "\t" && strings.Count(text, `"`)%2 == 1 {
			row.Problem = fmt.Sprintf("the quote mark that opens cell %d is not closed: "+
				"close it, or read it as text with --quotes none", len(row.Cells))
			row.openQuote = true
			if at.line == 0 {
				row.Raw = whole
			}
		} else if opens {
			r.notes.add(row.Line, "a quote mark that does not enclose its cell is read as text")
		}
	}
	return row, at.line + 1
}

// trimPadding drops the spaces that people type between a separator and a quote.
func (r *delimitedReader) trimPadding(text string) string {
	if r.separator == "\t" || r.separator == " " {
		return text
	}
	return strings.TrimLeft(text, " ")
}

// quoted reads a cell from just after its opening quote.
func (r *delimitedReader) quoted(at position, multiline bool) (text string, after position, ok bool) {
	text, after, ok = r.untilClosingQuote(at, multiline, r.options.Quotes == quotesBackslash)
	if !ok && r.options.Quotes == "" && strings.Contains(at.rest, `\"`) {
		if text, after, ok = r.untilClosingQuote(at, multiline, true); ok {
			r.notes.add(r.lines.number, `\" is read as a quote mark; see --quotes`)
		}
	}
	return text, after, ok
}

func (r *delimitedReader) untilClosingQuote(at position, multiline, backslash bool) (string, position, bool) {
	special := `"`
	if backslash {
		special = `"\`
	}
	var text strings.Builder
	for {
		i := strings.IndexAny(at.rest, special)
		if i < 0 {
			next, ok := r.lines.peek(at.line + 1)
			if !ok || !multiline || text.Len() > maxQuotedBytes || at.line > maxQuotedLines {
				return "", at, false
			}
			text.WriteString(at.rest)
			if r.lines.ahead[at.line].end == "\r" && !r.onlyCR {
				text.WriteByte('\r')
			} else {
				text.WriteByte('\n')
			}
			at = position{at.line + 1, next.text}
			continue
		}
		part := at.rest[:i]
		switch pair := at.rest[i:min(i+2, len(at.rest))]; {
		case pair == `""` || pair == `\"` || pair == `\\`:
			text.WriteString(part)
			text.WriteByte(pair[1])
			at.rest = at.rest[i+2:]
		case pair[0] == '\\':
			text.WriteString(at.rest[:i+1])
			at.rest = at.rest[i+1:]
		default:
			at.rest = r.trimPadding(at.rest[i+1:])
			if text.Len() > 0 { // most cells need no copy
				text.WriteString(part)
				part = text.String()
			}
			return part, at, at.rest == "" || strings.HasPrefix(at.rest, r.separator)
		}
	}
}

func (r *delimitedReader) cell(text string) Cell {
	// ="00123" is how a CSV file tells a spreadsheet to keep a cell as text.
	if strings.HasPrefix(text, `="`) && r.options.Quotes != quotesNone {
		if match := textFormula.FindStringSubmatch(text); match != nil {
			return Cell{Text: strings.ReplaceAll(match[1], `""`, `"`), Kind: StringCell}
		}
	}
	if trimmed := strings.TrimSpace(text); (strings.HasPrefix(trimmed, "#") || strings.HasPrefix(trimmed, "Err:")) && formulaError.MatchString(trimmed) {
		return errorCell(trimmed)
	}
	if rest, ok := strings.CutPrefix(text, "'"); ok && strings.IndexAny(rest, "=+-@") == 0 {
		r.notes.add(r.lines.number, "an apostrophe before = + - or @ is kept, though an export may have added it; see --normalize")
	}
	if r.options.Unescape {
		text = unescaper.Replace(text)
	} else if r.separator == "\t" && (strings.Contains(text, `\n`) || strings.Contains(text, `\t`)) {
		r.notes.add(r.lines.number, `\n or \t is kept as two characters; --unescape decodes it`)
	}
	return Cell{Text: text, Kind: Untyped}
}
