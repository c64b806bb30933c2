package find_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestALabelStandsForItsRowOnlyInARead(t *testing.T) {
	f := querytest.Empty(t)
	prague := f.WriteRow("t/", "", "a:1|name=Prague", "b:1|name=Prague")
	newport := f.WriteRow("t/", "", "a:2|name=Newport")
	f.WriteRow("t/", "", "a:3|name=NEWPORT")
	f.WriteRow("t/", "", "a:4|name=Lisbon")
	otherTeams := f.WriteRow("u/", "", "a:1|name=Lisbon")
	f.Write(querytest.Says("Lisbon", "people", "many", "guide"))
	const read, write = v1.LabelsForRead, v1.LabelsForWrite
	for _, c := range []struct {
		scope, name, purpose string
		use, label, note     string
		rows                 int
	}{
		{"", "prague", read, prague, "Prague", "using the row " + prague, 1},
		{"", "Prague", write, "Prague", "", "has to name the key of its row: " + prague, 1},
		{"", "Prague", "", "Prague", "", "", 0},
		{"", prague, read, prague, "Prague", "", 0},
		{"", "Newport", read, "Newport", "", newport + ` ("t/a:2")`, 2},
		{"", "Lisbon", read, "Lisbon", "", "", 0},
		{"", "Prag", read, "Prag", "", "", 0},
		{"", "a\x00", read, "a\x00", "", "", 0},
		{"t/", "t/Prague", read, prague, "Prague", "using", 1},
		{"u/", "Lisbon", read, otherTeams, "Lisbon", "using", 1},
		{"u/", "Prague", read, "Prague", "", "", 0},
		{"u/", prague, read, prague, "", "", 0},
	} {
		for _, exact := range []bool{false, true} {
			f.Options.Scope = c.scope
			got := querytest.Run(f, find.Spellings, v1.SpellingsRequest{Subjects: []string{c.name, c.name}, Labels: c.purpose, Exact: exact}).Subjects[1]
			if got.Use != c.use || got.Label != c.label || len(got.Rows) != c.rows || got.Changed != (c.use != c.name) ||
				!strings.Contains(got.Note, c.note) || (got.Note == "") != (c.note == "") {
				t.Errorf("%+v: got %+v", c, got)
			}
		}
	}
}

func TestLookupsOfLabelsAreBounded(t *testing.T) {
	f := querytest.Empty(t)
	var names []string
	for i := range 101 {
		f.WriteRow("", "", fmt.Sprintf("a:%d|name=Newport", i))
		names = append(names, fmt.Sprint("Nowhere ", i))
	}
	names[v1.MaxLabelLookups-1], names[v1.MaxLabelLookups] = "Newport", "newport"
	got := querytest.Run(f, find.Spellings, v1.SpellingsRequest{Subjects: names, Labels: v1.LabelsForRead, Exact: true}).Subjects
	if last := got[v1.MaxLabelLookups-1]; len(last.Rows) != 100 || !last.MoreRows || !strings.HasSuffix(last.Note, " and 96 more") {
		t.Errorf("%d rows are listed, with the note %q", len(last.Rows), last.Note)
	}
	if len(got[v1.MaxLabelLookups].Rows) > 0 {
		t.Error("too many names were looked up")
	}
}
