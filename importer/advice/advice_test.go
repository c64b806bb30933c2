package advice

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// file opens a table whose rows are separated by spaces.
func file(t *testing.T, rows string) *table.File {
	f := must(table.Unpack(t.Context(), strings.NewReader(strings.ReplaceAll(rows, " ", "\n")), "t.csv", "", table.Resources{TempDir: t.TempDir()}))
	t.Cleanup(func() { f.Close() })
	return f
}

func TestPropose(t *testing.T) {
	for name, test := range map[string]struct {
		rows string
		want Proposal
	}{
		"a row number in front": {"n,src,ferry,leaves 1,a,F1,7:10 2,a,F2,8:15 3,b,F1,7:12 4,b,F2,8:20",
			Proposal{Subject: "ferry", Source: "src", Skipped: []string{"n"}}},
		"sorted row numbers with gaps": {"id,well,depth 4,W1,3.5 0,W2,3.5 2,W3,4.5", Proposal{Subject: "well", Skipped: []string{"id"}}},
		"row numbers from anywhere":    {"well,ID,depth W1,501,3.5 W2,502,3.5 W3,503,4.5", Proposal{Subject: "well", Skipped: []string{"ID"}}},
		"only row numbers":             {"subject,depth 1,3.5 2,4.5", Proposal{Skipped: []string{"subject"}}},
		"small values are data":        {"quay,cranes North,1 South,2", Proposal{Subject: "quay"}},
		"numbers that name things":     {"part_id,mass 7781,3.5 1204,3.5 9930,4.5", Proposal{Subject: "part_id"}},
		"an id of each row": {"uuid,source,drug,dose x1,a,D1,5.5 x2,b,D1,5.5 x3,a,D2,5.5 x4,b,D2,5.5",
			Proposal{Subject: "drug", Source: "source"}},
		"a category in front": {"country,port,depth NO,Bergen,9.5 NO,Bodo,9.5 NO,Molde,8.5 SE,Lund,8.5", Proposal{Subject: "port"}},
		"names in use":        {"name,code,depth Bergen,BGO,9.5 Bodo,BOO,9.5", Proposal{Subject: "code"}},
		"a pair": {"from,to,km A,X,1.5 A,Y,1.5 A,Z,1.5 B,X,1.5 B,Y,1.5 B,Z,1.5 C,X,1.5 C,Y,1.5 C,Z,1.5",
			Proposal{Subject: "from", SubjectPart: "to"}},
		"a long table": {"note,thing,predicate,value,date x,A,p,1,2024-01-01 x,A,q,2,2024-01-01 x,B,p,1,2024-01-01",
			Proposal{Subject: "thing", Predicate: "predicate", Timestamp: "date", Skipped: []string{"note"}}},
	} {
		opened := must(table.Open(t.Context(), file(t, test.rows), table.Options{}, nil))
		got := must(NewSurvey(t.Context(), opened, opened.Columns)).Propose(opened.Columns, func(name string) bool { return name == "BGO" })
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// stored is a cluster in which "Old Quay" is another name of "Q1".
type stored []v1.Assertion

func (s stored) Query(_ context.Context, q client.Query) (*v1.QueryResponse, error) {
	found := slices.DeleteFunc(slices.Clone(s), func(a v1.Assertion) bool {
		return a.Predicate != q.Predicate || q.Subject != "" && q.Subject != strings.Replace(a.Subject, "Old Quay", "Q1", 1)
	})
	return &v1.QueryResponse{Assertions: found}, nil
}

func TestCheckOverlap(t *testing.T) {
	claim := func(subject, predicate, source string) stored {
		return stored{{Subject: subject, Predicate: predicate, SourceHash: client.SourceHash(source)}}
	}
	var many strings.Builder
	for i := range 2 * checkedQuestions {
		fmt.Fprintf(&many, "Q%d,a,1 ", i)
	}
	for name, test := range map[string]struct {
		rows   string
		stored stored
		want   string
	}{
		"within the file":           {"Q1,a,1 Q1,b,2 Q2,a,1", nil, "1 of 2"},
		"one source twice":          {"Q1,a,1 Q1,a,2 Q2,b,1", nil, "none of 2, 2 checked"},
		"the same source is stored": {"Q1,a,1", claim("Q1", "depth", "a"), "none of 1, 1 checked"},
		"another predicate":         {"Q1,a,1", claim("Q1", "width", "b"), "none of 1, 1 checked"},
		"under another name":        {"Q1,a,1", claim("Old Quay", "depth", "b"), "stored Q1"},
		"one among many":            {many.String(), claim("Q77", "depth", "b"), "stored Q77"},
		"a sample":                  {many.String(), claim("Elsewhere", "depth", "b"), "none of 600, 300 checked"},
	} {
		in := mapping.Input{File: file(t, "quay,source,depth "+test.rows)}
		plan := must(in.Plan(t.Context(), mapping.Mapping{SubjectColumn: "quay", SourceColumn: "source", ValueColumns: []string{"depth"}, KeepLast: true}, ""))
		o := must(CheckOverlap(t.Context(), plan, test.stored, client.Query{}))
		got := fmt.Sprintf("%d of %d", o.InFile, o.Questions)
		if o.None() {
			got = fmt.Sprintf("none of %d, %d checked", o.Questions, o.Checked)
		} else if o.Stored != nil {
			got = "stored " + o.Stored.Subject
		}
		if got != test.want {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}
}

func TestRowsPath(t *testing.T) {
	for document, want := range map[string]string{
		`{"a":{"x":1},"b":{"x":2},"c":{"x":3}}`:          "*",
		`{"count":2,"data":{"items":[{"x":1},{"x":2}]}}`: "data.items",
		`{"name":"a","size":{"x":1},"tags":["b"]}`:       "",
		`[{"x":[{"y":1}]},{"x":[{"y":2}]}]`:              "",
	} {
		opened := must(table.Open(t.Context(), file(t, document), table.Options{Format: table.JSON}, nil))
		if got := must(NewSurvey(t.Context(), opened, opened.Columns)).RowsPath(); got != want {
			t.Errorf("%s: %q, want %q", document, got, want)
		}
	}
}
