package sheet

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/parquet-go/parquet-go"
)

// rowGroupCells bounds the cells that are held in memory.
const rowGroupCells = 1 << 17

// cellType is a set of the types of Parquet that cells can have.
type cellType uint8

const (
	typeNumber cellType = 1 << iota
	typeBoolean
	typeDate
	typeText
)

// parquetWriter keeps the rows in a temporary file, because the type of a column is known only
// after the last one.
type parquetWriter struct {
	out     io.Writer
	file    *os.File
	spool   *bufio.Writer
	columns []parquetColumn
}

type parquetColumn struct {
	name string
	// types are those of all its values. A mixture is written as text.
	types cellType
	list  bool
}

func newParquet(out io.Writer, names []string) (Writer, error) {
	file, err := os.CreateTemp("", "stemedb-rows-")
	if err != nil {
		return nil, fmt.Errorf("keep the rows of a Parquet file: %w", err)
	}
	_ = os.Remove(file.Name()) // so that even a crash leaves nothing; Windows refuses until Abort
	w := &parquetWriter{out: out, file: file, spool: bufio.NewWriter(file)}
	for _, name := range names {
		w.columns = append(w.columns, parquetColumn{name: name})
	}
	return w, nil
}

func (w *parquetWriter) Row(cells ...any) error {
	for i, cell := range cells {
		w.columns[i].note(cell)
	}
	return json.NewEncoder(w.spool).Encode(cells)
}

func (c *parquetColumn) note(cell any) {
	switch cell := cell.(type) {
	case nil:
	case []any:
		c.list = true
		for _, item := range cell {
			c.note(item)
		}
	case float64:
		c.types |= typeNumber
	case bool:
		c.types |= typeBoolean
	default:
		if _, err := time.Parse(time.DateOnly, textOf(cell)); err == nil {
			c.types |= typeDate
		} else {
			c.types |= typeText
		}
	}
}

func (c *parquetColumn) node() parquet.Node {
	leaf := parquet.String()
	switch c.types {
	case typeNumber:
		leaf = parquet.Leaf(parquet.DoubleType)
	case typeBoolean:
		leaf = parquet.Leaf(parquet.BooleanType)
	case typeDate:
		leaf = parquet.Date()
	default:
	}
	if c.list {
		return parquet.Optional(parquet.List(parquet.Optional(leaf)))
	}
	return parquet.Optional(leaf)
}

func (c *parquetColumn) value(cell any) parquet.Value {
	switch c.types {
	case typeNumber, typeBoolean:
		return parquet.ValueOf(cell)
	case typeDate:
		day, _ := time.Parse(time.DateOnly, textOf(cell)) // note has parsed it
		return parquet.Int32Value(int32(day.Unix() / (24 * 60 * 60)))
	default:
		return parquet.ByteArrayValue([]byte(textOf(cell)))
	}
}

// appendCell adds a cell with its levels of repetition and definition. In a list, the definition
// is 1 if the list is empty, 2 for a null item and 3 for a value.
func (c *parquetColumn) appendCell(row parquet.Row, column int, cell any) parquet.Row {
	items, isList := cell.([]any)
	switch {
	case cell == nil:
		return append(row, parquet.NullValue().Level(0, 0, column))
	case !c.list:
		return append(row, c.value(cell).Level(0, 1, column))
	case !isList:
		items = []any{cell}
	case len(items) == 0:
		return append(row, parquet.NullValue().Level(0, 1, column))
	}
	for i, item := range items {
		if item == nil {
			row = append(row, parquet.NullValue().Level(min(i, 1), 2, column))
		} else {
			row = append(row, c.value(item).Level(min(i, 1), 3, column))
		}
	}
	return row
}

// orderedGroup keeps the order of the columns, which a parquet.Group sorts by name.
type orderedGroup struct {
	parquet.Group
	fields []parquet.Field
}

// Fields implements parquet.Node.
func (g orderedGroup) Fields() []parquet.Field { return g.fields }

func (w *parquetWriter) schema() *parquet.Schema {
	group, position := parquet.Group{}, map[string]int{}
	for i, c := range w.columns {
		group[c.name], position[c.name] = c.node(), i
	}
	fields := group.Fields()
	slices.SortFunc(fields, func(a, b parquet.Field) int { return position[a.Name()] - position[b.Name()] })
	return parquet.NewSchema("table", orderedGroup{group, fields})
}

func (w *parquetWriter) Close() error {
	defer w.Abort()
	return w.write()
}

func (w *parquetWriter) Abort() {
	_ = w.file.Close() // nothing in it is needed any more
	_ = os.Remove(w.file.Name())
}

func (w *parquetWriter) write() error {
	if err := w.spool.Flush(); err != nil {
		return err
	}
	if _, err := w.file.Seek(0, io.SeekStart); err != nil {
		return err
	}
	out := parquet.NewWriter(w.out, w.schema(), parquet.Compression(&parquet.Snappy), parquet.MaxRowsPerRowGroup(int64(1+rowGroupCells/len(w.columns))))
	for rows := json.NewDecoder(w.file); ; {
		var cells []any
		if err := rows.Decode(&cells); errors.Is(err, io.EOF) {
			return out.Close()
		} else if err != nil {
			return err
		}
		var row parquet.Row
		for i, cell := range cells {
			row = w.columns[i].appendCell(row, i, cell)
		}
		if _, err := out.WriteRows([]parquet.Row{row}); err != nil {
			return err
		}
	}
}
