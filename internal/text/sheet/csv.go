package sheet

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/series"
)

const plainNumber = `[+-]?[\d.,]*\d\.?([eE][+-]?\d+)?`

// plainNumbers matches a number or a list of numbers, which no spreadsheet takes for a formula.
var plainNumbers = regexp.MustCompile(`^` + plainNumber + `(; ` + plainNumber + `)*$`)

type csvWriter struct {
	out     *csv.Writer
	raw     io.Writer
	columns []v1.TableColumn
	exact   bool
	// guarded counts the cells that got an apostrophe, and arrays the lists that were written as JSON.
	guarded, arrays int
}

func newCSV(out io.Writer, columns []v1.TableColumn, exact bool) (Writer, error) {
	w := &csvWriter{out: csv.NewWriter(out), raw: out, columns: columns, exact: exact}
	header := make([]string, len(columns))
	for i, c := range columns {
		header[i] = w.guard(c.Predicate)
	}
	return w, w.out.Write(header)
}

func (w *csvWriter) Row(cells ...any) error {
	record := make([]string, len(cells))
	for i, cell := range cells {
		record[i] = w.guard(w.text(w.columns[i], cell))
	}
	return w.out.Write(record)
}

// text joins the values of a cell. Exact CSV has a JSON array where they could not be parted again.
func (w *csvWriter) text(c v1.TableColumn, cell any) string {
	var items []string
	for _, item := range itemsOf(cell) {
		if number, ok := item.(float64); ok && c.Type == assertion.TypeNumber && (math.Abs(number) >= 1e21 || math.Abs(number) < 1e-21) {
			item = strconv.FormatFloat(number, 'g', -1, 64) // with hundreds of digits, it would not be read as a number again
		}
		items = append(items, textOf(item))
	}
	_, isList := cell.([]any)
	isList = isList || c.List
	if isList && !w.exact {
		return series.Cell(items)
	}
	text := strings.Join(items, "; ")
	if isList && len(items) > 0 && (strings.Count(text, ";") >= len(items) || strings.HasPrefix(text, `["`)) {
		w.arrays++
		return jsonArray(items)
	}
	return text
}

func jsonArray[T any](items []T) string {
	var text strings.Builder
	out := json.NewEncoder(&text)
	out.SetEscapeHTML(false)
	_ = out.Encode(items) // every cell can be encoded
	return strings.TrimSuffix(text.String(), "\n")
}

// guard puts an apostrophe before what a spreadsheet would run as a formula. Quotes around
// the cell would not stop it.
func (w *csvWriter) guard(text string) string {
	if trimmed := strings.TrimSpace(text); w.exact || strings.IndexAny(trimmed, "=+-@") != 0 || plainNumbers.MatchString(trimmed) {
		return text
	}
	w.guarded++
	return "'" + text
}

// Notes say which cells a writer has not written as they were given.
func Notes(w Writer) []string {
	if h, ok := w.(*held); ok {
		w = h.Writer
	}

	switch w, ok := w.(*csvWriter); {
	case ok && w.guarded > 0:
		return []string{fmt.Sprintf("cells changed by an apostrophe, so that no spreadsheet runs them: %d; --exact-csv (exact_csv) leaves it out", w.guarded)}
	case ok && w.arrays > 0:
		return []string{fmt.Sprintf("cells changed into JSON arrays, so that the values of their lists stay apart: %d", w.arrays)}
	}
	return nil
}

func (w *csvWriter) Close() error {
	w.out.Flush()
	return w.out.Error()
}

// Abort ends with a quote that is never closed.
func (w *csvWriter) Abort() {
	w.out.Flush()
	_, _ = io.WriteString(w.raw, `"this table is incomplete`) // the output may be what has failed
}
