package settings

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/stemedb/stemedb/importer/table"
)

// workbook has a sheet for each NAME:HEADER, with one row below the header.
func workbook(t *testing.T, sheets string) string {
	t.Helper()
	book := excelize.NewFile()
	defer book.Close()
	for sheet := range strings.FieldsSeq(sheets) {
		name, header, _ := strings.Cut(sheet, ":")
		book.NewSheet(name)
		book.SetSheetRow(name, "A1", new(strings.Split(header, ",")))
		book.SetSheetRow(name, "A2", &[]any{"Fir", 12, 3})
	}

	saved, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	return saved.String()
}

func TestARememberedSheetYieldsToTheOnlyOneWithTheColumns(t *testing.T) {
	const all = "lake,depth,area,warden"
	m := depthAndArea()
	m.File.Sheet = "May"
	s := decode(stored(t, workbook(t, "May:"+all), m))

	for sheets, want := range map[string]string{
		"April:" + all + " May:" + all:      "May [depth area]",
		"Notes:who,what June:" + all:        "June [depth area]",
		"May:who,what June:" + all:          "June [depth area]",
		"Short:lake,depth June:" + all:      "June [depth area]",
		"Notes:who,what June:lake,depth,by": "June [depth]",
		"June:" + all + " July:" + all:      "2 ways",
		"Notes:who,what":                    "none",
	} {
		got := "none"
		p, err := s.Fit(t.Context(), unpack(t, workbook(t, sheets)), s.Proposed())
		if doubt, asks := errors.AsType[*table.Ambiguity](err); asks {
			got = table.Count(len(doubt.Ways), "way")
		} else if err == nil {
			got = fmt.Sprint(p.Mapping.File.Sheet, " ", p.Mapping.ValueColumns)
		}
		if got != want {
			t.Errorf("%s: got %s (%v), want %s", sheets, got, err, want)
		}
	}
}

func TestAFieldThatNoRecordHasStaysInTheMapping(t *testing.T) {
	m := depthAndArea()
	m.Guessed = true
	text := stored(t, `{"lake":"Fir","depth":12,"area":3}`, m)
	s := decode(text)

	p, err := s.Fit(t.Context(), unpack(t, `{"lake":"Fir","depth":12}`), s.Proposed())
	if err != nil || len(p.Dropped) > 0 || len(p.Mapping.ValueColumns) != 2 || strings.Contains(text, "guessed") {
		t.Errorf("got %+v, %v from %s", p, err, text)
	}
	if _, err := s.Fit(t.Context(), unpack(t, `{"lake":"Fir","fish":1}`), s.Proposed()); !errors.Is(err, ErrOtherTable) {
		t.Errorf("a table without any of the values gives %v", err)
	}
}
