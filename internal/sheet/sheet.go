package sheet

import (
	"bufio"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
)

// Writer takes rows until it is closed, which completes the output.
type Writer interface {
	// Row writes one cell for each column: a string, a number, a bool, a time.Time, nil, or
	// a []any of those.
	Row(cells ...any) error
	io.Closer
	// Abort is for a table that cannot be completed, in place of Close. It leaves output that a
	// parser of the format refuses, or none.
	Abort()
}

// ErrTooLarge says that a table does not fit into a workbook.
var ErrTooLarge = errors.New("too large for Excel")

// New begins a table in the format csv, ndjson, parquet or xlsx.
func New(w io.Writer, format string, columns ...string) (Writer, error) {
	switch format {
	case "csv":
		out, header := csv.NewWriter(w), make([]string, len(columns))
		for i, name := range columns {
			header[i] = asText(name)
		}
		return csvWriter{out, w}, out.Write(header)
	case "parquet":
		return newParquet(w, columns)
	case "ndjson":
		return jsonWriter{bufio.NewWriter(w), columns}, nil
	case "xlsx":
		if len(columns) > maxColumns {
			return nil, fmt.Errorf("%w: the table has %d columns, and a sheet %d", ErrTooLarge, len(columns), maxColumns)
		}
		return newWorkbook(w, columns)
	}
	return nil, fmt.Errorf("%q is no format: use csv, ndjson, parquet or xlsx", format)
}

type csvWriter struct {
	out *csv.Writer
	raw io.Writer
}

func (w csvWriter) Row(cells ...any) error {
	record := make([]string, len(cells))
	for i, cell := range cells {
		record[i] = textOf(cell)
		switch cell.(type) {
		case string, []any:
			record[i] = asText(record[i])
		}
	}
	return w.out.Write(record)
}

// textOf writes a cell where its type cannot be kept.
func textOf(cell any) string {
	switch cell := cell.(type) {
	case nil:
		return ""
	case string:
		return cell
	case float64:
		return strconv.FormatFloat(cell, 'f', -1, 64)
	case time.Time:
		return cell.Format(time.RFC3339)
	case []any:
		items := make([]string, len(cell))
		for i, item := range cell {
			items[i] = textOf(item)
		}
		return strings.Join(items, "; ")
	}
	return fmt.Sprint(cell)
}

func (w csvWriter) Close() error {
	w.out.Flush()
	return w.out.Error()
}

// Abort ends with a quote that is never closed.
func (w csvWriter) Abort() {
	w.out.Flush()
	_, _ = io.WriteString(w.raw, `"this table is incomplete`) // the output may be what has failed
}

// asText puts an apostrophe before what a spreadsheet would run as a formula. Quotes around
// the cell would not stop it.
func asText(text string) string {
	if strings.IndexAny(strings.TrimSpace(text), "=+-@") == 0 {
		return "'" + text
	}
	return text
}

type jsonWriter struct {
	out     *bufio.Writer
	columns []string
}

func (w jsonWriter) Row(cells ...any) error {
	row := make(map[string]any, len(cells))
	for i, cell := range cells {
		row[w.columns[i]] = cell
	}
	return json.NewEncoder(w.out).Encode(row)
}

func (w jsonWriter) Close() error { return w.out.Flush() }

func (w jsonWriter) Abort() {
	_, _ = w.out.WriteString("this table is incomplete")
	_ = w.out.Flush() // the output may be what has failed
}
