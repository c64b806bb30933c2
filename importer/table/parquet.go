package table

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/deprecated"
	"github.com/parquet-go/parquet-go/format"
)

// openParquet makes a column of each leaf of the schema. Fields of structs are
// named by their dotted path.
func (t *Table) openParquet() error {
	var file *parquet.File
	var leaves []parquet.LeafColumn
	var meanings map[string]countMeaning
	err := guardParquet(func() (err error) {
		if file, err = openBoundedParquet(t.file); err != nil {
			return err
		}
		for _, path := range file.Schema().Columns() {
			leaf, _ := file.Schema().Lookup(path...)
			leaf.Path = path
			name, _, _ := strings.Cut(strings.Join(path, "."), ".list.")
			leaves, t.Columns = append(leaves, leaf), append(t.Columns, name)
		}
		if schema, ok := file.Lookup(arrowSchemaKey); ok {
			meanings, err = arrowMeanings(schema)
		}
		return err
	})
	if err != nil {
		return err
	}
	t.Format = Parquet
	t.describe("%s", Count(len(leaves), "column"))
	t.source = func(ctx context.Context, visit func(Row) error) error {
		r := parquetReader{table: t, file: file, leaves: leaves, meanings: meanings}
		for group := range file.RowGroups() {
			if err := r.readGroup(ctx, group, visit); err != nil {
				return err
			}
		}
		return nil
	}
	return nil
}

// guardParquet turns the panics with which parquet-go meets some damage into errors.
func guardParquet(read func() error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("%v", cause)
		}
		if err != nil {
			err = fmt.Errorf("cannot read the Parquet file: %w", err)
		}
	}()
	return read()
}

type parquetReader struct {
	table    *Table
	file     *parquet.File
	leaves   []parquet.LeafColumn
	meanings map[string]countMeaning
	line     int
}

// readGroup decodes only the wanted columns, one page of each at a time.
func (r *parquetReader) readGroup(ctx context.Context, index int, visit func(Row) error) error {
	group := r.file.RowGroups()[index]
	readers := map[int]*columnReader{}
	defer func() {
		for _, reader := range readers {
			reader.Close()
		}
	}()
	err := guardParquet(func() error {
		var chunks []format.ColumnChunk
		for i, leaf := range r.leaves {
			if (leaf.MaxRepetitionLevel == 0 || isList(leaf)) && (len(r.table.wanted) == 0 || slices.Contains(r.table.wanted, i)) {
				readers[i] = &columnReader{ColumnChunkValueReader: parquet.NewColumnChunkValueReader(group.ColumnChunks()[i]), leaf: leaf}
				readers[i].meaning = r.meanings[r.table.Columns[i]]
				chunks = append(chunks, r.file.Metadata().RowGroups[index].Columns[i])
			}
		}
		return checkPageSizes(ctx, r.table.file, chunks)
	})
	for left := group.NumRows(); left > 0 && err == nil; left-- {
		r.line++
		row := Row{Line: r.line, Cells: make([]Cell, len(r.leaves))}
		if err = errors.Join(ctx.Err(), guardParquet(func() error { return r.fill(row, readers) })); err == nil {
			err = visit(row)
		}
	}
	return err
}

func (r *parquetReader) fill(row Row, readers map[int]*columnReader) (err error) {
	bytesLeft := MaxRowBytes
	for i, leaf := range r.leaves {
		if reader := readers[i]; reader != nil {
			if row.Cells[i], err = reader.cell(&bytesLeft); err != nil {
				return fmt.Errorf("row %d, column %s: %w", row.Line, Name(r.table.Columns[i]), err)
			}
		} else if leaf.MaxRepetitionLevel > 0 {
			row.Cells[i] = Cell{Kind: StringCell, Problem: "it holds a map, or a list of lists or structs"}
		}
	}
	return nil
}

// isList reports whether a leaf holds a list of single values in each row.
func isList(leaf parquet.LeafColumn) bool {
	n := len(leaf.Path)
	return leaf.MaxRepetitionLevel == 1 && (leaf.Node.Repeated() || n >= 3 && leaf.Path[n-2] == "list")
}

// columnReader reads the cells of one column of a row group.
type columnReader struct {
	parquet.ColumnChunkValueReader
	leaf    parquet.LeafColumn
	meaning countMeaning // nil for most columns
	value   [1]parquet.Value
	ahead   bool // value is the first of the next row
}

// cell reads the next cell, and takes the length of its texts off what is left for the row.
func (r *columnReader) cell(bytesLeft *int) (Cell, error) {
	const hopeless = 1000 * MaxListItems // a few bytes can encode a list without end
	if !r.ahead {
		if n, err := r.ReadValues(r.value[:]); n == 0 {
			return Cell{}, cmp.Or(err, io.ErrNoProgress)
		}
	}
	first, err := r.current(bytesLeft)
	if err != nil || r.leaf.MaxRepetitionLevel == 0 {
		return first, err
	}
	items := []Cell{first}
	for range hopeless {
		n, err := r.ReadValues(r.value[:])
		if n == 0 && !errors.Is(err, io.EOF) {
			return Cell{}, cmp.Or(err, io.ErrNoProgress)
		}
		r.ahead = n > 0
		if !r.ahead || r.value[0].RepetitionLevel() == 0 {
			if len(items) > MaxListItems {
				return Cell{Kind: StringCell, Problem: longList}, nil
			}
			return ListOf(items), nil
		}
		if len(items) > MaxListItems {
			continue
		}

		item, err := r.current(bytesLeft)
		if err != nil {
			return Cell{}, err
		}
		items = append(items, item)
	}
	return Cell{}, errors.New(longList)
}

func (r *columnReader) current(bytesLeft *int) (Cell, error) {
	v, stored := r.value[0], r.leaf.Node.Type()
	if v.Kind() == parquet.ByteArray || v.Kind() == parquet.FixedLenByteArray {
		*bytesLeft -= len(v.ByteArray())
	}
	if *bytesLeft < 0 {
		return Cell{}, errLongRow
	}

	if old := stored.ConvertedType(); old != nil && *old == deprecated.Interval && !v.IsNull() {
		return intervalCell(v.ByteArray()), nil
	}
	cell := parquetCell(v, stored.LogicalType())
	if r.meaning != nil && cell.Kind == NumberCell && v.Kind() == parquet.Int64 {
		return r.meaning(v.Int64()), nil
	}
	return cell, nil
}

func parquetCell(v parquet.Value, logical *format.LogicalType) Cell {
	const secondsPerDay = 24 * 60 * 60
	if v.IsNull() {
		return Cell{Kind: Untyped}
	}
	if logical == nil {
		return physicalCell(v)
	}
	switch meaning := logical.Value.(type) {
	case *format.DateType:
		return timeCell(time.Unix(int64(v.Int32())*secondsPerDay, 0), time.DateOnly)
	case *format.TimeType:
		if tick := meaning.Unit.Value.Duration(); v.Int64() < 0 || v.Int64() >= int64(24*time.Hour/tick) {
			return durationCell(v.Int64(), tick) // fastparquet writes durations as times of day
		}
		return timeCell(afterEpoch(v.Int64(), meaning.Unit), "15:04:05.999999999")
	case *format.TimestampType:
		if meaning.IsAdjustedToUTC {
			return timeCell(afterEpoch(v.Int64(), meaning.Unit), time.RFC3339Nano)
		}
		return timeCell(afterEpoch(v.Int64(), meaning.Unit), localTimeLayout)
	case *format.DecimalType:
		return decimalCell(v, int(meaning.Scale))
	case *format.UUIDType:
		b := v.ByteArray()
		return Cell{Text: fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:]), Kind: StringCell}
	case *format.IntType:
		switch {
		case meaning.IsSigned:
			return physicalCell(v)
		case v.Kind() == parquet.Int32:
			return Cell{Text: strconv.FormatUint(uint64(v.Uint32()), 10), Kind: NumberCell}
		}
		return Cell{Text: strconv.FormatUint(v.Uint64(), 10), Kind: NumberCell}
	case nil, *format.StringType, *format.EnumType, *format.JsonType:
		return physicalCell(v)
	}
	return Cell{Kind: StringCell, Problem: fmt.Sprintf("the Parquet type %s is not supported: cast the column", logical)}
}

func physicalCell(v parquet.Value) Cell {
	switch v.Kind() {
	case parquet.Boolean:
		return Cell{Text: strconv.FormatBool(v.Boolean()), Kind: BooleanCell}
	case parquet.Int32:
		return Cell{Text: strconv.Itoa(int(v.Int32())), Kind: NumberCell}
	case parquet.Int64:
		return Cell{Text: strconv.FormatInt(v.Int64(), 10), Kind: NumberCell}
	case parquet.Float:
		return floatCell(float64(v.Float()), 32)
	case parquet.Double:
		return floatCell(v.Double(), 64)
	case parquet.Int96: // Spark's timestamp: nanoseconds of the day, then the Julian day
		const julianEpoch = 2440588
		words := v.Int96()
		day := time.Unix(0, 0).UTC().AddDate(0, 0, int(words[2])-julianEpoch)
		return timeCell(day.Add(time.Duration(words[1])<<32|time.Duration(words[0])), time.RFC3339Nano)
	}
	cell := Cell{Text: string(v.ByteArray()), Kind: StringCell}
	if !utf8.ValidString(cell.Text) {
		cell.Problem = Quote(cell.Text) + " is not valid UTF-8"
	}
	return cell
}

// intervalCell reads months, days and milliseconds, as DuckDB writes them.
func intervalCell(b []byte) Cell {
	part := func(i int) int64 { return int64(int32(binary.LittleEndian.Uint32(b[4*i:]))) }
	months, milliseconds := part(0), part(1)*(24*time.Hour).Milliseconds()+part(2)
	if months != 0 {
		return Cell{Kind: StringCell, Problem: "a Parquet INTERVAL with months has no fixed length: cast the column to text"}
	}
	return durationCell(milliseconds, time.Millisecond)
}

func timeCell(moment time.Time, layout string) Cell {
	return Cell{Text: moment.UTC().Format(layout), Kind: StringCell}
}

func afterEpoch(count int64, unit format.TimeUnit) time.Time {
	tick := unit.Value.Duration()
	perSecond := int64(time.Second / tick)
	return time.Unix(count/perSecond, count%perSecond*tick.Nanoseconds())
}

func decimalCell(v parquet.Value, scale int) Cell {
	tooLong := Cell{Kind: NumberCell, Problem: "the decimal has too many digits"}
	if scale < 0 || scale > maxNumberBytes {
		return tooLong
	}
	unscaled := new(big.Int)
	switch v.Kind() {
	case parquet.Int32:
		unscaled.SetInt64(int64(v.Int32()))
	case parquet.Int64:
		unscaled.SetInt64(v.Int64())
	default: // big-endian two's complement
		b := v.ByteArray()
		if len(b) > maxNumberBytes {
			return tooLong
		}
		unscaled.SetBytes(b)
		if len(b) > 0 && b[0] >= 0x80 {
			unscaled.Sub(unscaled, new(big.Int).Lsh(big.NewInt(1), uint(8*len(b))))
		}
	}
	divisor := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(scale)), nil)
	return Cell{Text: new(big.Rat).SetFrac(unscaled, divisor).FloatString(scale), Kind: NumberCell}
}
