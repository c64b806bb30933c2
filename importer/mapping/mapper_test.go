package mapping

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/importer/table"
)

const flights = "\ufefftuple_id,src,flight,dep,arr\n" +
	"1,aa,AA-1,7:10 a.m.,\n" +
	"2,ua,AA-1,\"7:10am Dec 1\",Not Available\n" +
	"3,aa,AA-2,8:00 p.m.,9:00 p.m.\n"

func flightsMapping() Mapping {
	return Mapping{
		SubjectColumn: "flight", SourceColumn: "src", ValueColumns: []string{"dep", "arr"}, SourceClass: "Observational",
		Confidence: 0.5, Timestamp: "2011-12-01T00:00:00Z", NullPattern: "(?i)not available",
		Normalize: []string{`(\d{1,2}):(\d\d)\s*([ap])=$1:$2$3`},
	}
}

// planOf reads an input that needs no temporary files.
func planOf(m Mapping, input string) (*Plan, error) {
	mapper, err := NewMapper(m)
	if err != nil {
		return nil, err
	}
	in := io.NewSectionReader(strings.NewReader(input), 0, int64(len(input)))
	file, err := table.Unpack(context.Background(), in, "input", "", table.Resources{})
	if err != nil {
		return nil, err
	}
	return NewPlan(context.Background(), file, mapper)
}

func TestNormalize(t *testing.T) {
	for _, tc := range []struct{ rule, value, want string }{
		{`(\d{1,2}):(\d\d)\s*([ap])=$1:$2$3`, "Dec 1 - 7:10 a.m.", "7:10a"},
		{`(\d{1,2}):(\d\d)\s*([ap])=$1:$2$3`, "noon", "noon"},
		{`\d+`, "gate 12", "12"},
		{`a=b=x`, "a=b", "x"},
		{`(\d+)h=${1} hours`, "12h", "12 hours"},
	} {
		r, err := parseRule(tc.rule)
		if err != nil {
			t.Fatal(err)
		}
		if got := r.apply(tc.value); got != tc.want {
			t.Errorf("%q on %q gives %q, want %q", tc.rule, tc.value, got, tc.want)
		}
	}
}

func TestMappingsSayWhatIsMissing(t *testing.T) {
	good := flightsMapping()
	for want, breakIt := range map[string]func(*Mapping){
		"no subject column":        func(m *Mapping) { m.SubjectColumn = "" },
		"neither value columns":    func(m *Mapping) { m.ValueColumns = nil },
		"both value columns":       func(m *Mapping) { m.ObjectColumn = "x" },
		"source for all":           func(m *Mapping) { m.SourceColumn = "" },
		"timestamp for all":        func(m *Mapping) { m.Timestamp = "" },
		"null pattern":             func(m *Mapping) { m.NullPattern = "(" },
		"normalisation":            func(m *Mapping) { m.Normalize = []string{"("} },
		"object type":              func(m *Mapping) { m.ObjectType = "date" },
		"--timezone":               func(m *Mapping) { m.Timezone = "Mars" },
		"2024-02-01 or 2024-01-02": func(m *Mapping) { m.Timestamp = "01/02/2024" },
		"--encoding":               func(m *Mapping) { m.File.Encoding = "morse" },
		"options for gate":         func(m *Mapping) { m.Columns = map[string]ColumnOptions{"gate": {}} },
		"RFC 3339":                 func(m *Mapping) { m.Timestamp = "soon" },
	} {
		m := good
		breakIt(&m)
		if _, err := NewMapper(m); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error about %q, got %v", want, err)
		}
	}
}
