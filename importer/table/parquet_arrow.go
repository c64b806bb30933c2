package table

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"time"
)

// Parquet has no types for periods and durations. pandas, Polars and others store them as whole
// numbers, and keep their meaning in an Arrow schema among the file's metadata.
const arrowSchemaKey = "ARROW:schema"

// countMeaning makes a cell of a whole number that counts periods or units of time.
type countMeaning func(int64) Cell

// What is needed of Arrow's Message.fbs and Schema.fbs: positions of fields, and numbers of types.
const (
	messageHeader, schemaFields, durationUnit                       = 2, 1, 0
	fieldName, fieldTypeID, fieldType, fieldChildren, fieldMetadata = 0, 2, 3, 5, 6
	arrowStruct, arrowDuration                                      = 13, 18
)

var errArrowSchema = errors.New("its Arrow schema is damaged: write the file again")

// arrowMeanings finds the periods and durations in an Arrow schema, by the names of their columns.
func arrowMeanings(encoded string) (meanings map[string]countMeaning, err error) {
	defer func() {
		if recover() != nil { // an offset that leads outside
			err = errArrowSchema
		}
	}()
	message, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return nil, errArrowSchema
	}
	buffer := strings.TrimPrefix(string(message), "\xff\xff\xff\xff")[4:] // after a marker and the length
	schema := flatTable{buffer: buffer}.follow(0).table(messageHeader)
	w := arrowWalk{meanings: map[string]countMeaning{}, left: 64 * len(buffer)}
	for _, field := range schema.tables(schemaFields) {
		w.visit(field, field.text(fieldName), 0)
	}
	if w.left < 0 {
		return nil, errArrowSchema
	}
	return w.meanings, nil
}

type arrowWalk struct {
	meanings map[string]countMeaning
	left     int // bounds the work, since offsets can lead to one field many times
}

func (w *arrowWalk) visit(field flatTable, name string, depth int) {
	const deepest = 100
	if w.left < 0 || depth > deepest {
		w.left = -1
		return
	}
	pairs, children, metadata := field.tables(fieldMetadata), field.tables(fieldChildren), map[string]string{}
	w.left -= 1 + len(name) + len(pairs) + len(children)
	for _, pair := range pairs {
		w.left -= len(pair.text(0))
		metadata[pair.text(0)] = pair.text(1)
	}
	typeID := field.small(fieldTypeID, 0)
	switch {
	case metadata["ARROW:extension:name"] == "pandas.period":
		var period struct{ Freq string }
		w.left -= len(metadata["ARROW:extension:metadata"])
		_ = json.Unmarshal([]byte(metadata["ARROW:extension:metadata"]), &period) // without a frequency the cells are refused
		w.meanings[name] = func(n int64) Cell { return periodCell(n, period.Freq) }
	case typeID == arrowDuration:
		const milliseconds = 1
		tick := [...]time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond}[field.table(fieldType).small(durationUnit, milliseconds)]
		w.meanings[name] = func(n int64) Cell { return durationCell(n, tick) }
	}
	for _, child := range children {
		if typeID == arrowStruct {
			w.visit(child, name+"."+child.text(fieldName), depth+1)
		} else { // the values of a list go by its name
			w.visit(child, name, depth+1)
		}
	}
}

// durationCell writes a duration in seconds with the unit, so that it is compared as an amount.
func durationCell(count int64, tick time.Duration) Cell {
	seconds := big.NewRat(count, int64(time.Second/tick)).FloatString(9)
	return Cell{Text: strings.TrimSuffix(strings.TrimRight(seconds, "0"), ".") + " s", Kind: StringCell}
}

// periodCell writes the nth period since 1970. The frequencies are those of pandas, old and new.
func periodCell(n int64, frequency string) Cell {
	month := func(months int64) time.Time { return time.Date(1970, time.Month(1+months), 1, 0, 0, 0, 0, time.UTC) }
	switch frequency {
	case "Y-DEC", "A-DEC":
		return timeCell(month(12*n), "2006")
	case "Q-DEC":
		start := month(3 * n)
		return Cell{Text: fmt.Sprintf("%04dQ%d", start.Year(), (start.Month()+2)/3), Kind: StringCell}
	case "M":
		return timeCell(month(n), "2006-01")
	case "D":
		return timeCell(time.Unix(n*24*60*60, 0), time.DateOnly)
	case "h", "H":
		return timeCell(time.Unix(n*60*60, 0), localTimeLayout)
	case "min", "T":
		return timeCell(time.Unix(n*60, 0), localTimeLayout)
	case "s", "S":
		return timeCell(time.Unix(n, 0), localTimeLayout)
	}
	return Cell{Kind: StringCell, Problem: fmt.Sprintf(
		"pandas periods of the frequency %s are not supported: convert the column with astype(str) or to_timestamp()", Quote(frequency))}
}

// flatTable is a table in a FlatBuffer. Its methods panic if the buffer is damaged.
type flatTable struct {
	buffer string
	at     int
}

func (t flatTable) uint16(at int) int {
	return int(binary.LittleEndian.Uint16([]byte(t.buffer[at : at+2])))
}
func (t flatTable) int32(at int) int {
	return int(int32(binary.LittleEndian.Uint32([]byte(t.buffer[at : at+4]))))
}

// follow goes where the offset at a position points.
func (t flatTable) follow(at int) flatTable { return flatTable{t.buffer, at + t.int32(at)} }

// position returns where a field is, or -1 if it is left out.
func (t flatTable) position(field int) int {
	layout, entry := t.at-t.int32(t.at), 4+2*field
	if entry >= t.uint16(layout) || t.uint16(layout+entry) == 0 {
		return -1
	}
	return t.at + t.uint16(layout+entry)
}

func (t flatTable) table(field int) flatTable { return t.follow(t.position(field)) }

// small reads a number below 256.
func (t flatTable) small(field int, otherwise byte) byte {
	if at := t.position(field); at >= 0 {
		return t.buffer[at]
	}
	return otherwise
}

func (t flatTable) text(field int) string {
	if t.position(field) < 0 {
		return ""
	}
	at := t.table(field).at
	return t.buffer[at+4:][:t.int32(at)]
}

func (t flatTable) tables(field int) (tables []flatTable) {
	if t.position(field) < 0 {
		return nil
	}
	at := t.table(field).at
	for i := range t.int32(at) {
		tables = append(tables, t.follow(at+4+4*i))
	}
	return tables
}
