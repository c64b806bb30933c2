package sheet

import (
	"io"
	"slices"

	"github.com/parquet-go/parquet-go"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// rowGroupCells bounds the cells that are held in memory.
const rowGroupCells = 1 << 17

func parquetNode(c v1.TableColumn) parquet.Node {
	leaf := parquet.String()
	switch c.Type {
	case assertion.TypeNumber:
		leaf = parquet.Leaf(parquet.DoubleType)
	case assertion.TypeInteger:
		leaf = parquet.Int(64)
	case assertion.TypeBoolean:
		leaf = parquet.Leaf(parquet.BooleanType)
	case assertion.TypeDate:
		leaf = parquet.Date()
	case typeTimestamp:
		leaf = parquet.Timestamp(parquet.Microsecond)
	default:
	}
	if c.List {
		return parquet.Optional(parquet.List(parquet.Optional(leaf)))
	}
	return parquet.Optional(leaf)
}

func parquetValue(c v1.TableColumn, cell any) parquet.Value {
	switch c.Type {
	case assertion.TypeNumber, assertion.TypeBoolean:
		return parquet.ValueOf(cell)
	case assertion.TypeInteger:
		return parquet.Int64Value(int64(parquet.ValueOf(cell).Double()))
	case assertion.TypeDate:
		return parquet.Int32Value(int32(timeOf(cell).Unix() / (24 * 60 * 60)))
	case typeTimestamp:
		return parquet.Int64Value(timeOf(cell).UnixMicro())
	default:
		return parquet.ByteArrayValue([]byte(textOf(cell)))
	}
}

// appendCell adds a cell with its levels of repetition and definition. In a list, the definition
// is 1 if the list is empty, 2 for a null item and 3 for a value.
func appendCell(row parquet.Row, c v1.TableColumn, column int, cell any) parquet.Row {
	switch {
	case cell == nil:
		return append(row, parquet.NullValue().Level(0, 0, column))
	case !c.List:
		return append(row, parquetValue(c, cell).Level(0, 1, column))
	case len(itemsOf(cell)) == 0:
		return append(row, parquet.NullValue().Level(0, 1, column))
	}
	for i, item := range itemsOf(cell) {
		if item == nil {
			row = append(row, parquet.NullValue().Level(min(i, 1), 2, column))
		} else {
			row = append(row, parquetValue(c, item).Level(min(i, 1), 3, column))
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

func writeParquet(w io.Writer, columns []v1.TableColumn, rows rowWalk) error {
	group, position := parquet.Group{}, map[string]int{}
	for i, c := range columns {
		group[c.Predicate], position[c.Predicate] = parquetNode(c), i
	}
	fields := group.Fields()
	slices.SortFunc(fields, func(a, b parquet.Field) int { return position[a.Name()] - position[b.Name()] })
	out := parquet.NewWriter(w, parquet.NewSchema("table", orderedGroup{group, fields}),
		parquet.Compression(&parquet.Snappy), parquet.MaxRowsPerRowGroup(int64(1+rowGroupCells/len(columns))))
	err := rows(func(cells []any) error {
		var row parquet.Row
		for i, cell := range cells {
			row = appendCell(row, columns[i], i, cell)
		}
		_, err := out.WriteRows([]parquet.Row{row})
		return err
	})
	if err != nil {
		return err
	}
	return out.Close()
}
