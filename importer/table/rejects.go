package table

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// rejectColumns come before a table's own, so that surplus cells stay at the end.
var rejectColumns = []string{"refused_line", "refused_column", "refused_reason"}

// IsRejectColumn reports whether a column is one that a RejectWriter adds.
func IsRejectColumn(name string) bool { return slices.Contains(rejectColumns, name) }

var lineJoiner = strings.NewReplacer("\r", " ", "\n", " ")

// RejectWriter writes refused rows, each with its line, column and reason, as a
// table that can be repaired and read again.
type RejectWriter struct {
	table   *Table
	out     io.Writer
	started bool
}

// RejectFormat is the format that a RejectWriter of the table writes.
func (t *Table) RejectFormat() Format {
	switch t.Format {
	case JSON, NDJSON, YAML:
		return NDJSON
	case TSV:
		if !t.IsFolder() {
			return TSV
		}
	}
	return CSV
}

// NewRejectWriter returns a writer that buffers nothing.
func (t *Table) NewRejectWriter(out io.Writer) *RejectWriter {
	return &RejectWriter{table: t, out: out}
}

// Write adds a row, leaving the cells of the omitted columns empty.
func (w *RejectWriter) Write(row Row, column, reason string, omitted []int) error {
	var text string
	if w.table.RejectFormat() == NDJSON {
		text = w.object(row, column, reason, omitted)
	} else {
		text = w.record(row, column, reason, omitted)
	}
	w.started = true
	_, err := io.WriteString(w.out, text)
	return err
}

func (w *RejectWriter) record(row Row, column, reason string, omitted []int) string {
	// A file of rejects that is refused again gets new reasons in place of the old.
	own := 0
	if len(w.table.Columns) > len(rejectColumns) && slices.Equal(w.table.Columns[:len(rejectColumns)], rejectColumns) {
		own = len(rejectColumns)
	}
	header := ""
	if !w.started { // the mark makes Excel read UTF-8
		header = byteOrderMark + w.join(slices.Concat(rejectColumns, w.table.Columns[own:]))
	}
	cells := append(row.texts(), make([]string, max(len(w.table.Columns)-len(row.Cells), 0))...)
	for _, i := range omitted {
		cells[i] = ""
	}
	why := []string{strconv.Itoa(row.Line), column, reason}
	switch verbatim := row.Raw != "" && !slices.ContainsFunc(strings.Split(row.Raw, w.table.separator), isFormula); {
	case verbatim && own > 0:
		return header + row.Raw + "\n"
	case verbatim:
		return header + strings.TrimSuffix(w.join(why), "\n") + w.table.separator + row.Raw + "\n"
	}
	return header + w.join(append(why, cells[own:]...))
}

func (w *RejectWriter) join(cells []string) string {
	for i, cell := range cells {
		if isFormula(cell) {
			cells[i] = `="` + strings.ReplaceAll(cell, `"`, `""`) + `"`
		}
	}
	var text strings.Builder
	out := csv.NewWriter(&text)
	if separator, _ := utf8.DecodeRuneInString(w.table.separator); separator != utf8.RuneError && separator != 0 {
		out.Comma = separator
	}
	_ = out.WriteAll([][]string{cells}) // the separator is valid, and a Builder takes everything
	return text.String()
}

// isFormula reports whether a spreadsheet would evaluate a cell.
func isFormula(cell string) bool {
	cell = strings.TrimLeft(cell, " \t\r\n\"")
	return strings.IndexAny(cell, "=+-@") == 0 && !signedNumber.MatchString(cell)
}

var signedNumber = regexp.MustCompile(`^[+-][\d.,' ]*([eE][+-]?\d+)?$`)

func (w *RejectWriter) object(row Row, column, reason string, omitted []int) string {
	members, err := parseObject(row.Raw)
	if err != nil {
		return fmt.Sprintf("// line %d: %s\n%s\n", row.Line, lineJoiner.Replace(reason), lineJoiner.Replace(row.Raw))
	}
	var fields []string
	for i, value := range []string{strconv.Itoa(row.Line), jsonString(column), jsonString(reason)} {
		fields = append(fields, jsonString(rejectColumns[i])+":"+value)
	}
	for _, m := range members {
		if !IsRejectColumn(m.name) && !slices.Contains(omitted, slices.Index(w.table.Columns, m.name)) {
			fields = append(fields, jsonString(m.name)+":"+lineJoiner.Replace(string(m.value)))
		}
	}
	// A column must occur somewhere for the same mapping to fit.
	for _, i := range slices.Compact(slices.Sorted(slices.Values(w.table.wanted))) {
		if row.Cell(i).Kind == Absent || slices.Contains(omitted, i) {
			fields = append(fields, jsonString(w.table.Columns[i])+":null")
		}
	}
	return "{" + strings.Join(fields, ",") + "}\n"
}

func jsonString(text string) string {
	quoted, _ := json.Marshal(text) // every string can be encoded
	return string(quoted)
}
