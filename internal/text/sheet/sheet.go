package sheet

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/series"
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

// Format says how a table is written.
type Format struct {
	// Name is csv, ndjson, parquet, sql or xlsx.
	Name string
	// ExactCSV leaves out the guard against formulas, and keeps the values of a list apart.
	ExactCSV bool
	// Table is the name of the table in SQL.
	Table string
}

// Texts returns columns of the type text. Parquet and SQL convert their cells, and the other formats
// write each as it is.
func Texts(names ...string) (columns []v1.TableColumn) {
	for _, name := range names {
		columns = append(columns, v1.TableColumn{Predicate: name, Type: assertion.TypeText})
	}
	return columns
}

// New begins a table. The cells of a column that has a type must fit it.
func New(w io.Writer, f Format, columns []v1.TableColumn) (Writer, error) {
	switch f.Name {
	case "csv":
		return newCSV(w, columns, f.ExactCSV)
	case "parquet":
		return newSpool(columns, func(columns []v1.TableColumn, rows rowWalk) error { return writeParquet(w, columns, rows) })
	case "sql":
		return newSpool(columns, func(columns []v1.TableColumn, rows rowWalk) error { return writeSQL(w, f.Table, columns, rows) })
	case "ndjson":
		return jsonWriter{bufio.NewWriter(w), columns}, nil
	case "xlsx":
		if len(columns) > maxColumns {
			return nil, fmt.Errorf("%w: the table has %d columns, and a sheet %d", ErrTooLarge, len(columns), maxColumns)
		}
		return newWorkbook(w, columns)
	}
	return nil, fmt.Errorf("%q is no format: use csv, ndjson, parquet, sql or xlsx", f.Name)
}

// typeTimestamp is what a column of dates becomes if one of them has a time of day.
const typeTimestamp assertion.ValueType = "timestamp"

// hasTime reports whether a value in a column of dates has a time of day.
func hasTime(item any) bool { return len(textOf(item)) > len(time.DateOnly) }

// timeOf reads a value that fits a column of dates or timestamps. A day begins at midnight in UTC.
func timeOf(item any) time.Time {
	layout := time.DateOnly
	if hasTime(item) {
		layout = time.RFC3339Nano
	}

	moment, _ := time.Parse(layout, textOf(item)) // it fits the column
	return moment
}

// itemsOf returns the values of a cell, which need not be a list.
func itemsOf(cell any) []any {
	if items, isList := cell.([]any); isList {
		return items
	}
	return []any{cell}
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
		return series.Cell(items)
	}
	return fmt.Sprint(cell)
}

type jsonWriter struct {
	out     *bufio.Writer
	columns []v1.TableColumn
}

func (w jsonWriter) Row(cells ...any) error {
	row := make(map[string]any, len(cells))
	for i, cell := range cells {
		row[w.columns[i].Predicate] = cell
	}
	return json.NewEncoder(w.out).Encode(row)
}

func (w jsonWriter) Close() error { return w.out.Flush() }

func (w jsonWriter) Abort() {
	_, _ = w.out.WriteString("this table is incomplete")
	_ = w.out.Flush() // the output may be what has failed
}
