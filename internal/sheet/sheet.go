package sheet

import (
	"bufio"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
)

// Writer takes rows until it is closed, which completes the output.
type Writer interface {
	// Row writes one cell for each column: a string, a number, a bool, a time.Time, or nil.
	Row(cells ...any) error
	io.Closer
}

// New begins a table in the format csv, ndjson or xlsx.
func New(w io.Writer, format string, columns ...string) (Writer, error) {
	switch format {
	case "csv":
		out := csv.NewWriter(w)
		return csvWriter{out}, out.Write(columns)
	case "ndjson":
		return jsonWriter{bufio.NewWriter(w), columns}, nil
	case "xlsx":
		return newWorkbook(w, columns)
	}
	return nil, fmt.Errorf("%q is no format: use csv, ndjson or xlsx", format)
}

type csvWriter struct{ out *csv.Writer }

func (w csvWriter) Row(cells ...any) error {
	record := make([]string, len(cells))
	for i, cell := range cells {
		switch cell := cell.(type) {
		case nil:
		case string:
			record[i] = asText(cell)
		case float64:
			record[i] = strconv.FormatFloat(cell, 'f', -1, 64)
		case time.Time:
			record[i] = cell.Format(time.RFC3339)
		default:
			record[i] = fmt.Sprint(cell)
		}
	}
	return w.out.Write(record)
}

func (w csvWriter) Close() error {
	w.out.Flush()
	return w.out.Error()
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
