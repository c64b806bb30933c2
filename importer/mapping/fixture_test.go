package mapping

import (
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/importer/yamlfile"
)

// message is the text of an error, or empty if there is none.
func message(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// same compares two values, and takes an empty list for a missing one.
func same[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmpopts.IgnoreUnexported(Refusal{})); diff != "" {
		t.Errorf("%.100q (-want +got):\n%.2000s", what, diff)
	}
}

// mappingWith lays some keys, written in YAML, over a mapping with the subject s, the value v, a source and a time.
func mappingWith(t *testing.T, keys string) Mapping {
	t.Helper()
	m := Mapping{SubjectColumn: "s", ValueColumns: []string{"v"}, Source: "survey", Confidence: 1, Timestamp: "2024-01-01"}
	if err := yamlfile.Text("{"+keys+"}").Decode(&m, nil); err != nil {
		t.Fatal(err)
	}
	return m
}

// longTable are the keys for a table with a predicate column p and an object column o.
const longTable = "value_columns: [], predicate_column: p, object_column: o, "

func mustPlan(t *testing.T, m Mapping, content string) *Plan {
	t.Helper()
	plan, err := planOf(m, content)
	if err != nil {
		t.Fatalf("%.80q: %v", content, err)
	}
	return plan
}

func inputOf(t *testing.T, content string) *Input {
	t.Helper()
	file, err := table.Unpack(t.Context(), io.NewSectionReader(strings.NewReader(content), 0, int64(len(content))), "input", "", table.Resources{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	return &Input{File: file}
}

func mappedRows(t *testing.T, plan *Plan) (rows []MappedRow) {
	t.Helper()
	err := plan.Each(t.Context(), func(row MappedRow) error {
		rows = append(rows, row)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// outcomes lists the claims of a plan as "subject predicate=value", with texts in quotes, and its refusals in full.
func outcomes(t *testing.T, plan *Plan) (all []string) {
	t.Helper()
	for _, row := range mappedRows(t, plan) {
		for _, u := range row.Claims {
			value := u.Value()
			if _, isText := u.Claim.Object.Text(); isText {
				value = "'" + value + "'"
			}
			all = append(all, u.Claim.Subject+" "+u.Claim.Predicate+"="+value)
		}
		for _, refusal := range row.Refusals {
			all = append(all, refusal.String())
		}
	}
	return all
}
