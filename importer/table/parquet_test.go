package table

import (
	"encoding/base64"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"
	"github.com/parquet-go/parquet-go/deprecated"
)

// parquetColumn writes a file whose only column, a, has one value.
func parquetColumn(t *testing.T, node parquet.Node, value any, options ...parquet.WriterOption) string {
	t.Helper()
	var out strings.Builder
	w := parquet.NewWriter(&out, append(options, parquet.NewSchema("t", parquet.Group{"a": node}))...)
	if _, err := w.WriteRows([]parquet.Row{{parquet.ValueOf(value).Level(0, 0, 0)}}); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestTheCellsOfParquet(t *testing.T) {
	const nanoseconds = 9*time.Hour + 30*time.Minute + 1
	tooLong := Cell{Kind: NumberCell, Problem: "the decimal has too many digits"}
	for _, c := range []struct {
		node  parquet.Node
		value any
		want  Cell
	}{
		{parquet.Leaf(parquet.BooleanType), true, booleanCell("true")},
		{parquet.Int(16), int32(-7), numberCell("-7")},
		{parquet.Int(64), int64(math.MinInt64), numberCell("-9223372036854775808")},
		{parquet.Uint(32), int32(-1), numberCell("4294967295")},
		{parquet.Leaf(parquet.DoubleType), 0.1, numberCell("0.1")},
		{parquet.Leaf(parquet.ByteArrayType), []byte("7"), stringCell("7")},
		{parquet.Enum(), "red", stringCell("red")},
		{parquet.UUID(), [16]byte{0: 0xab, 4: 1, 6: 2, 8: 3, 15: 4}, stringCell("ab000000-0100-0200-0300-000000000004")},
		{parquet.BSON(), []byte("x"), badCell("the Parquet type BSON is not supported: cast the column")},
		{parquet.Date(), int32(-1), stringCell("1969-12-31")},
		{parquet.Time(parquet.Millisecond), int32(0), stringCell("00:00:00")},
		{parquet.Time(parquet.Millisecond), int32(86_399_999), stringCell("23:59:59.999")},
		{parquet.Time(parquet.Millisecond), int32(86_400_000), stringCell("86400 s")},
		{parquet.Time(parquet.Microsecond), int64(-1), stringCell("-0.000001 s")},
		{parquet.Timestamp(parquet.Microsecond), int64(-1), stringCell("1969-12-31T23:59:59.999999Z")},
		{parquet.TimestampAdjusted(parquet.Nanosecond, false), int64(nanoseconds), stringCell("1970-01-01T09:30:00.000000001")},
		{parquet.Leaf(parquet.Int96Type), deprecated.Int96{uint32(nanoseconds & math.MaxUint32), uint32(nanoseconds >> 32), 2460344}, stringCell("2024-02-03T09:30:00.000000001Z")},
		{parquet.Decimal(0, 5, parquet.Int32Type), int32(-12), numberCell("-12")},
		{parquet.Decimal(3, 4, parquet.FixedLenByteArrayType(2)), [2]byte{0x7f, 0xff}, numberCell("32.767")},
		{parquet.Decimal(3, 4, parquet.FixedLenByteArrayType(2)), [2]byte{0x80, 0}, numberCell("-32.768")},
		{parquet.Decimal(1, 4, parquet.ByteArrayType), []byte{}, numberCell("0.0")},
		{parquet.Decimal(0, 4, parquet.ByteArrayType), make([]byte, maxNumberBytes), numberCell("0")},
		{parquet.Decimal(0, 4, parquet.ByteArrayType), make([]byte, maxNumberBytes+1), tooLong},
		{parquet.Decimal(maxNumberBytes+1, 500, parquet.ByteArrayType), []byte{1}, tooLong},
	} {
		same(t, c.node.Type().String(), cellsOf(t, parquetColumn(t, c.node, c.value), Options{}, "a"), []Cell{c.want})
	}
}

func TestNestedColumnsOfParquet(t *testing.T) {
	type point struct {
		X int32 `parquet:"x"`
	}
	type record struct {
		List     []int32          `parquet:"list,list"`
		Repeated []string         `parquet:"repeated"`
		Struct   point            `parquet:"struct"`
		Structs  []point          `parquet:"structs,list"`
		Map      map[string]int32 `parquet:"map"`
	}
	var out strings.Builder
	rows := []record{
		{List: []int32{1, 2}, Repeated: []string{"a"}, Struct: point{5}},
		{List: make([]int32, MaxListItems+1), Repeated: []string{"b", "c"}},
		{List: make([]int32, MaxListItems)},
	}
	if err := parquet.Write(&out, rows); err != nil {
		t.Fatal(err)
	}
	table := mustOpen(t, out.String(), Options{})
	same(t, "the layout", table.Layout(), "PARQUET, 6 columns")
	same(t, "the columns", table.Columns, []string{"list", "repeated", "struct.x", "structs", "map.key_value.key", "map.key_value.value"})
	nested := badCell("it holds a map, or a list of lists or structs")
	same(t, "the first row", mustReadRows(t, table)[0].Cells, []Cell{listCell("[1,2]"), listCell(`["a"]`), numberCell("5"), nested, nested, nested})
	same(t, "long lists", cellsOf(t, out.String(), Options{}, "list")[1:],
		[]Cell{badCell("its list has more than 1000 values"), listCell("[" + strings.Repeat("0,", MaxListItems-1) + "0]")})
	same(t, "a repeated column", cellsOf(t, out.String(), Options{}, "repeated")[1:], []Cell{listCell(`["b","c"]`), listCell(`[""]`)})
}

func TestOnlyTheWantedColumnsOfParquetCountTowardsTheMemory(t *testing.T) {
	type record struct{ A, B, C string }
	half := strings.Repeat("x", 1<<19)
	file := mustUnpack(t, "t", parquetOf(t, &parquet.Snappy, record{half, half, "c"}), Resources{MaxBytes: 1 << 20})
	same(t, "two small enough", mustReadRows(t, mustOpenFile(t, file, Options{}, "A", "C"))[0].Cells, []Cell{stringCell(half), {}, stringCell("c")})
	_, err := readRows(t, mustOpenFile(t, file, Options{}, "A", "B"))
	same(t, "two too large", message(err), "cannot read the Parquet file: its pages need more than 1 MiB of memory: write it with smaller pages")
}

func TestTheRowsOfParquetCountTowardsItsSize(t *testing.T) {
	type record struct{ A, B bool }
	content := parquetOf(t, &parquet.Snappy, record{}, record{})
	for limit, want := range map[int64]string{6: "", 5: "cannot read the Parquet file: the content is larger than 0 MiB when unpacked: split the table"} {
		_, err := Open(t.Context(), mustUnpack(t, "t", content, Resources{MaxBytes: limit}), Options{}, nil)
		same(t, "the error", message(err), want)
	}
}

func TestDamagedParquetIsAnError(t *testing.T) {
	sound := parquetColumn(t, parquet.String(), strings.Repeat("value", 20), parquet.Compression(&parquet.Gzip))
	page := strings.Index(sound, "\x1f\x8b")
	withSchema := func(encoded string) string {
		return parquetColumn(t, parquet.String(), "x", parquet.KeyValueMetadata(arrowSchemaKey, encoded))
	}
	for content, want := range map[string]string{
		"a,b\n1,2\n": "it is damaged or incomplete: ",
		sound[:5] + "\xff\xff\xff\xff" + sound[9:]:                     "a page header is damaged: ",
		sound[:page] + "x" + sound[page+1:]:                            "row 1, column a: ",
		withSchema("not base64"):                                       "its Arrow schema is damaged: write the file again",
		withSchema(base64.StdEncoding.EncodeToString([]byte("short"))): "its Arrow schema is damaged: write the file again",
	} {
		if got := failure(t, content, Options{Format: Parquet}, "a"); !strings.HasPrefix(got, "cannot read the Parquet file: "+want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	same(t, "a panic of the library", message(guardParquet(func() error { panic("out of range") })), "cannot read the Parquet file: out of range")
}

func TestAPageMayFillItsDeclaredSizeAndNoMore(t *testing.T) {
	want := []byte(strings.Repeat("page", 25))
	for _, codec := range []compress.Codec{&parquet.Snappy, &parquet.Gzip, &parquet.Zstd, &parquet.Brotli, &parquet.Lz4Raw} {
		packed, err := codec.Encode(nil, want)
		if err != nil {
			t.Fatal(err)
		}
		bounded := boundedCodec{codec}
		if got, err := bounded.Decode(make([]byte, 100), packed); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %q and %v", codec, got, err)
		}
		if _, err := bounded.Decode(make([]byte, 99), packed); err == nil {
			t.Errorf("%s: one byte too many is taken", codec)
		}
		if got, err := bounded.Decode(make([]byte, 100), nil); err != nil || len(got) > 0 {
			t.Errorf("%s: an empty page gives %q and %v", codec, got, err)
		}
	}
}

func TestShortPeriodsOfPandas(t *testing.T) {
	for frequency, want := range map[string]Cell{
		"T": stringCell("1970-01-01T01:30:00"),
		"S": stringCell("1970-01-01T00:01:30"),
		"W": badCell(`pandas periods of the frequency "W" are not supported: convert the column with astype(str) or to_timestamp()`),
	} {
		same(t, frequency, periodCell(90, frequency), want)
	}
}

func TestALongRowOfParquetIsRefused(t *testing.T) {
	const want = "a row is longer than 16 MiB"
	if got := failure(t, parquetColumn(t, parquet.String(), strings.Repeat("x", MaxRowBytes+1)), Options{}, "a"); !strings.Contains(got, want) {
		t.Errorf("one long value gives %q", got)
	}

	// A dictionary holds the value once, however often a list has it.
	var out strings.Builder
	type row struct {
		A []string `parquet:"a,dict"`
	}
	if err := parquet.Write(&out, []row{{slices.Repeat([]string{strings.Repeat("x", 1<<20)}, 17)}}); err != nil {
		t.Fatal(err)
	}
	if got := failure(t, out.String(), Options{}, "a"); !strings.Contains(got, want) {
		t.Errorf("a list of long values gives %q", got)
	}
}
