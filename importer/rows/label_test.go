package rows

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestALoadNotesThePredicateThatLabelsItsRows(t *testing.T) {
	const file = "id,year,born,phone,place,firm,code,name|1,1999,5 March 2001,555-0101,POINT (4.35 50.85),Cedar Works,AB,Ann|2,2004,2002-04-01,555-0102,POINT (2.35 48.85),3M,CD,Bob"
	for _, c := range []struct{ by, label, file, want string }{
		{"year born phone place firm name", "", file, "firm"},
		{"code firm", "", file, "firm"},
		{"firm", "code", file, "code"},
		{"year", "", file, ""},
		{"name", "", file, ""},
		{"name", "", "id,name,title|1,Ann,Dr", "name"},
	} {
		n, spec := newFakeNode(t), Spec{By: strings.Fields(c.by), Label: c.label}
		n.predicates = []*assertion.Schema{{Name: "code", Type: assertion.TypeCode, Values: assertion.ValuesOne}}
		n.load(spec, c.file)
		same(t, "the label by "+c.by, n.noteOf("a:1").label, c.want)
		same(t, "whether the next load changes anything", n.load(spec, c.file).Changed, false)
	}
}

func TestAnotherLabelChangesOnlyTheNotes(t *testing.T) {
	const file = "id,name,firm|1,Ann,Cedar Works"
	n, spec := newFakeNode(t), byName()
	n.load(spec, file)
	spec.Label = "firm"
	if report := n.load(spec, file); !report.Changed || report.ChangesAliases() || n.noteOf("a:1").label != "firm" {
		t.Errorf("got %+v, and the note %+v", report, n.noteOf("a:1"))
	}
	spec.Label = "frim"
	if _, err := n.tryLoad(spec, Options{}, file); !strings.Contains(message(err), `the label is to be "frim"`) {
		t.Errorf("a label that no source has gives %v", err)
	}
}
