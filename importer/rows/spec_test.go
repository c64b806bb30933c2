package rows

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/importer/mapping"
)

func TestWhyASpecIsRefused(t *testing.T) {
	name, long := []string{"name"}, strings.Repeat("x", 500)
	for _, c := range []struct {
		spec Spec
		want string
	}{
		{Spec{By: name, Equal: name, Duplicates: []string{" b"}, Prefix: "places/"}, ""},
		{Spec{Equal: name}, `say what to compare, as in "match: {by: [name, lat, lon]}"`},
		{Spec{By: []string{"name", " name"}}, `the name "name" is empty or repeated: remove it`},
		{Spec{By: name, Equal: []string{" "}}, `the name "" is empty or repeated: remove it`},
		{Spec{By: name, Duplicates: []string{"c"}}, `duplicates names "c", but it takes those of the sources a, b  that have duplicates of their own`},
		{Spec{By: name, Prefix: "a*"}, `the prefix "a*" cannot begin a subject: give a short text without *, such as "places/"`},
		{Spec{By: name, Prefix: long}, `the prefix "` + long[:60] + `"… cannot begin a subject: give a short text without *, such as "places/"`},
	} {
		_, err := New(c.spec, []string{"a", "b "})
		same(t, c.want, message(err), c.want)
	}
}

func TestAMappingGivesItsRowsTheNamesOfRecords(t *testing.T) {
	const badName = `its records are named SOURCE:ID, so with "match" its name cannot have a colon or be "row": rename it`
	m, err := New(Spec{By: []string{"name"}, Prefix: "p/"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		mapping mapping.Mapping
		want    string
	}{
		{mapping.Mapping{Source: "a"}, "p/a:7"},
		{mapping.Mapping{Source: "b", SubjectColumn: "id", ObjectColumn: "o"}, "p/b:7"},
		{mapping.Mapping{Source: "c", ObjectColumn: "o"}, "its rows have one value each, so subject_column must say which belong to one record"},
		{mapping.Mapping{Source: "row"}, badName},
		{mapping.Mapping{Source: "urn:a"}, badName},
		{mapping.Mapping{Source: "c", SourceColumn: "by"},
			`with "match", each source needs an entry of its own: replace source_column by one entry for each, and select its rows with "skip"`},
	} {
		got := message(m.Name(&c.mapping))
		if got == "" {
			got = c.mapping.SubjectFor("7")
		}
		same(t, c.mapping.Source, got, c.want)
	}
	for name, want := range map[string]string{
		"p/b:7": `"p/b:7" is a record, and "match" decides its row: remove its alias, and join records with "stemectl names pairs same"`,
		"p/c:7": "", "b:7": "", "p/b": "",
	} {
		same(t, name, message(m.CheckAlias(name)), want)
	}
}
