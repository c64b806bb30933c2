package sheet

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/stemedb/stemedb/api/v1"
)

func TestParquetColumnsHaveTheTypeOfTheirValues(t *testing.T) {
	var file bytes.Buffer
	w, err := New(&file, Format{Name: "parquet"}, []v1.TableColumn{
		{Predicate: "zip"}, {Predicate: "height, m"}, {Predicate: "open"}, {Predicate: "built"}, {Predicate: "mixed"}, {Predicate: "uses"},
		{Predicate: "floors", Type: "integer"}, {Predicate: "code", Type: "text"}, {Predicate: "unset", Type: "date"},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(w.Row("007", 1.5, true, "1969-12-31", 2.0, "rail", -3.0, "2024-03-05", nil), w.Row("=1", nil, nil, nil, "low", []any{"a", "b"}, nil, nil, nil), w.Close()); err != nil {
		t.Fatal(err)
	}
	r := parquet.NewReader(bytes.NewReader(file.Bytes()))
	var types []string
	for _, field := range r.Schema().Fields() {
		types = append(types, field.Name()+" "+field.Type().String())
	}
	if got, want := strings.Join(types, "|"), "zip STRING|height, m DOUBLE|open BOOLEAN|built DATE|mixed STRING|uses LIST|floors INT(64,true)|code STRING|unset DATE"; got != want {
		t.Errorf("columns %s, want %s", got, want)
	}
	rows := make([]parquet.Row, 2)
	if _, err := r.ReadRows(rows); err != nil && !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	if got, want := fmt.Sprintf("%s %s", rows[0], rows[1]), "[007 1.5 true -1 2 rail -3 2024-03-05 <null>] [=1 <null> <null> <null> low a b <null> <null> <null>]"; got != want {
		t.Errorf("rows %s, want %s", got, want)
	}
}
