package settings

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/claims/stepsettings"
)

func unpack(t *testing.T, content string) *table.File {
	t.Helper()
	file, err := table.Unpack(t.Context(), io.NewSectionReader(strings.NewReader(content), 0, int64(len(content))), "file", "", table.Resources{})
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// stored returns the text that the cluster would give back for a file and its mapping.
func stored(t *testing.T, content string, m mapping.Mapping) string {
	t.Helper()
	m.Source, m.Confidence = "office", 1
	plan, err := (&mapping.Input{File: unpack(t, content), Path: "/private/lakes.csv"}).Plan(t.Context(), m, "")
	if err != nil {
		t.Fatal(err)
	}
	var c stepsettings.Collector
	for _, step := range stepsettings.Steps(Of(plan).Parts(), 1000) {
		c.Add(&step)
	}
	return c.Text()
}

const lakes = "lake,depth,area,warden\nFir,12,3,Ann\n"

func depthAndArea() mapping.Mapping {
	return mapping.Mapping{SubjectColumn: "lake", ValueColumns: []string{"depth", "area"}, Columns: map[string]mapping.ColumnOptions{"area": {Scale: "100"}}}
}

func TestWhatHoldsForOneFileIsNotStored(t *testing.T) {
	m := depthAndArea()
	m.Timestamp, m.ValidFrom, m.File.LastRow, m.Missing = "2019-03-04", "2018-01-01", 77, []string{}
	m.File.AllowPartial = true
	text := stored(t, lakes, m)
	for _, secret := range []string{"2019", "2018", "77", "private", "office", "partial"} {
		if strings.Contains(text, secret) {
			t.Errorf("%q is in %s", secret, text)
		}
	}
	s := decode(text)
	if got := fmt.Sprint(s.PerFile, s.Columns, s.Mapping.Columns["area"].Scale); got != "[last-row valid-from] [lake depth area warden]100" || s.Mapping.Missing == nil {
		t.Errorf("got %s from %s", got, text)
	}
}

func TestAMappingIsStoredWholeOrNotAtAll(t *testing.T) {
	for want, change := range map[Reason]func(*mapping.Mapping){
		NeedsFile: func(m *mapping.Mapping) { m.LookupPaths = []string{"/private/codes.csv"} },
		Matched:   func(m *mapping.Mapping) { m.Rename = func(id string) string { return id } },
		TooLarge:  func(m *mapping.Mapping) { m.NullPattern = strings.Repeat("x", assertion.MaxFileBytes) },
	} {
		m := depthAndArea()
		change(&m)
		if text := stored(t, lakes, m); text != "withheld: "+string(want)+"\n" {
			t.Errorf("%s: got %s", want, text)
		}
	}
	for text, want := range map[string]Reason{
		assertion.ErasedText:        Erased,
		"mapping: {colour: blue}\n": Unreadable,
		"mapping: {fields: {a: {lookup_file: {path: codes.csv}}}}\n": NeedsFile,
	} {
		if s := decode(text); s.Mapping != nil || s.Withheld != want {
			t.Errorf("%s: got %+v", text, s)
		}
	}
}

func TestTheNextFileIsComparedWithTheLast(t *testing.T) {
	s := decode(stored(t, lakes, depthAndArea()))
	for header, want := range map[string]string{
		"lake,depth,area,warden":       "[depth area] []",
		"Area;Warden;Lake;Depth":       "[depth area] []",
		"lake,depth,area,warden,phone": "[depth area] [new columns, which are left out: phone]",
		"lake,depth,area":              "[depth area] [columns of the last file that are missing: warden]",
		"lake,depth,size,warden":       "[depth] [new columns, which are left out: size columns of the last file that are missing: area]",
		"pond,depth,area,warden":       "lacks lake",
		"lake,warden":                  "lacks depth, area",
	} {
		file := unpack(t, header+"\n"+strings.ToUpper(header)+"X\n")
		p, err := s.Fit(t.Context(), file, s.Proposed())
		if err != nil {
			if !errors.Is(err, ErrOtherTable) || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v", header, err)
			}
			continue
		}
		if got := fmt.Sprint(p.Mapping.ValueColumns, p.Notes()); got != want || len(p.Mapping.Columns) != len(p.Mapping.ValueColumns)-1 {
			t.Errorf("%s: got %s with the options %v", header, got, p.Mapping.Columns)
		}
	}
}

// history lists imports, one on each page.
type history []v1.Import

func (h history) Imports(_ context.Context, _ *assertion.Hash, cursor string, _ int) (*v1.ImportsResponse, error) {
	at, _ := strconv.Atoi(cursor)
	page := &v1.ImportsResponse{Imports: h[at:min(at+1, len(h))]}
	if at+1 < len(h) {
		page.NextCursor = strconv.Itoa(at + 1)
	}
	for _, made := range h {
		if made.Sources[0].Edition != nil {
			page.Edition = assertion.Hash{1}
		}
	}
	return page, nil
}

func TestWhichImportSaysHowASourceIsRead(t *testing.T) {
	made := func(class string, edition *v1.ImportStep, state, team string) v1.Import {
		of := v1.ImportSource{Edition: edition, Team: team}
		if class != "" {
			of.Settings = "class: " + class
		}
		return v1.Import{State: state, Sources: []v1.ImportSource{of}}
	}
	plain := func(class string) v1.Import { return made(class, nil, v1.ImportComplete, "") }
	edition := func(class string) v1.Import { return made(class, new(v1.ImportStep), v1.ImportComplete, "") }
	for name, tc := range map[string]struct {
		newestFirst history
		want        string
	}{
		"a new source":                         {nil, ""},
		"the latest plain import":              {history{plain(""), plain("b"), plain("a")}, "b false"},
		"an edition before a correction":       {history{plain("c"), edition("b"), edition("a")}, "b true"},
		"an undone edition":                    {history{made("b", new(v1.ImportStep), v1.ImportUndone, ""), plain("a")}, "a false"},
		"an edition of an older version":       {history{edition(""), edition("a")}, ""},
		"a plain import since such an edition": {history{plain("b"), edition("")}, "b true"},
		"another team's edition":               {history{made("", new(v1.ImportStep), v1.ImportComplete, "east/"), plain("a")}, "a false"},
	} {
		s, err := Find(t.Context(), tc.newestFirst, "office")
		got := ""
		if s != nil {
			got = fmt.Sprint(s.Class, " ", s.Editions)
		}
		if err != nil || got != tc.want {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}
