package compare

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestWhatARefusedRowMayStateIsKept(t *testing.T) {
	numbers := func(text string, date int) file {
		f := rows("", date)
		f.content = "id,v,w,sure\n" + strings.ReplaceAll(text, " ", "\n") + "\n"
		f.mapping.ValueColumns, f.mapping.ObjectType, f.mapping.ConfidenceColumn = []string{"v", "w"}, "number", "sure"
		return f
	}
	for name, tc := range map[string]struct {
		rows, want string
		adopt      bool
		note       string
	}{
		"a cell":                     {rows: "alder-hut,oops,,1 elm,3,4,1", want: "editions=1 removed=3 unchanged=2 kept=1"},
		"a row":                      {rows: "alder-hut,1,2,oops elm,3,4,1", want: "editions=1 removed=2 unchanged=2 kept=2"},
		"another spelling":           {rows: "Alder_Hut,1,2,oops elm,3,4,1", want: "editions=1 removed=4 unchanged=2"},
		"an adopted spelling":        {rows: "Alder_Hut,1,2,oops elm,3,4,1", adopt: true, want: "editions=1 removed=2 unchanged=2 kept=2"},
		"a broken row":               {rows: "x,alder-hut,1,2,1,1 elm,3,4,1", want: "editions=1 removed=2 unchanged=2 kept=2"},
		"one that may be anything":   {rows: "elm,3,4,1 x,y,1,2,1,1 x,z,1,2,1,1", want: "unchanged=2 kept=4", note: "line 3 "},
		"one that names another row": {rows: "elm,3,4,1 x,elm,1,2,1,1", want: "unchanged=2 kept=4", note: "line 3 "},
		"nothing to keep":            {rows: "alder-hut,1,2,1 elm,3,4,1 oak,5,6,1 x,y,1,2,1,1", want: "unchanged=6"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.edition(numbers("alder-hut,1,2,1 elm,3,4,1 oak,5,6,1", 100))
			got := c.compare(numbers(tc.rows, 100), func(r *Request) { r.AdoptsSpellings = tc.adopt })
			expectCounts(t, got, tc.want)
			if notes := strings.Join(got.Notes, "\n"); !strings.Contains(notes, tc.note) || (notes == "") != (tc.note == "") {
				t.Errorf("the notes are %q", notes)
			}
		})
	}
}

func TestARefusedValueAmongSeveral(t *testing.T) {
	for name, tc := range map[string]struct {
		many, asList       bool
		rows, want, claims string
	}{
		"one value":              {rows: "a,oops a,3", want: "editions=1 changed=1", claims: "a=3@100"},
		"many values":            {many: true, rows: "a,oops a,2", want: "unchanged=1 kept=1", claims: "a=1@100 a=2@100"},
		"many, and a new one":    {many: true, rows: "a,oops a,3", want: "editions=1 changed=1 kept=1", claims: "a=1@100 a=2@100 a=3@100"},
		"many, and none is gone": {many: true, rows: "a,oops a,1 a,2", want: "unchanged=1", claims: "a=1@100 a=2@100"},
		"a list":                 {asList: true, rows: "a,oops a,3 b,oops b,4", want: "editions=1 added=1 kept=1", claims: "a=1@100 a=2@100 b=4@100"},
		"a list that is whole":   {asList: true, rows: "a,3 b,oops", want: "editions=1 changed=1", claims: "a=3@100"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			if tc.many {
				c.descriptions["v"] = &assertion.Schema{Name: "v", Values: assertion.ValuesMany}
			}
			var got *Comparison
			for _, text := range []string{"a,1 a,2", tc.rows} {
				f := rows(text, 100)
				f.mapping.ObjectType, f.mapping.RowsAsList = "number", tc.asList
				got = c.edition(f)
			}
			expectCounts(t, got, tc.want)
			c.expect(tc.claims)
		})
	}
}

func TestWithoutASubjectColumnARefusedRowMayBeAboutAnything(t *testing.T) {
	c := newCluster(t)
	var got *Comparison
	for _, text := range []string{"a,1 b,2", "a,1 b,oops", "a,1 b,"} {
		f := rows(text, 100)
		f.mapping.SubjectColumn, f.mapping.ObjectType, f.mapping.Rename = "", "number", func(id string) string { return "row " + id }
		got = c.edition(f)
		if text == "a,1 b,oops" {
			expectCounts(t, got, "unchanged=1 kept=1")
		}
	}
	expectCounts(t, got, "editions=1 removed=1 unchanged=1")
}
