package pages

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/settings"
	"github.com/stemedb/stemedb/importer/table"
)

// importEdition is importFile for a table of lakes.
func importEdition(t *testing.T, s *site, m mapping.Mapping, o importer.Options) string {
	t.Helper()
	m.SubjectColumn, m.ValueColumns = "lake", []string{"depth"}
	return importFile(t, s, "lake,depth,warden\nFir,12 m,Al\nOak,30 m,Bo\n", m, o)
}

// importFile imports an edition as stemectl does. It returns the keys of its sources as the script describes them.
func importFile(t testing.TB, s *site, content string, m mapping.Mapping, o importer.Options) string {
	t.Helper()
	file, err := table.Unpack(t.Context(), io.NopCloser(strings.NewReader(content)), "may", "", table.Resources{TempDir: t.TempDir()})
	s.must(nil, err)
	defer file.Close()

	m.Confidence, m.Timestamp = 1, "2025-05-01"
	plan, err := (&mapping.Input{File: file, Path: "may"}).Plan(t.Context(), m, "")
	s.must(nil, err)

	keyring, err := client.OpenKeyring(t.TempDir())
	s.must(nil, err)
	o.BatchSize, o.Workers, o.Node, o.Edition = 10, 1, s.api, new(compare.Options)
	s.must(importer.Run(t.Context(), plan, keyring, s.api, o))

	agents := map[string]assertion.AgentID{}
	for _, claim := range plan.FirstClaims {
		key, err := keyring.Key(claim.Source)
		s.must(nil, err)
		agents[claim.Source] = assertion.AgentOf(key)
	}

	keys, err := json.Marshal(map[string]any{"agents": agents})
	s.must(nil, err)
	return string(keys)
}

func TestTheNextFileOfASource(t *testing.T) {
	s := start(t, 1)
	b := s.signIn(rootKey)
	pageOf := func(source string) string { return "/console/source/" + client.SourceHash(source).String() }
	keys := importEdition(t, s, mapping.Mapping{Source: "office", SourceClass: "Regulatory", Normalize: []string{`\d+`}, ObjectType: "number"}, importer.Options{})
	b.open(pageOf("office")).shows("Upload the next file")
	s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly}).Secret).open(pageOf("office")).lacks("Upload the next file")
	b.open("/console/import?source=office").shows("Upload the next file of")

	// The first preview has the changes, by a mapping that the form's controls could not express.
	const preview, june = "/console/import", "lake,depth,warden,phone\nFir,12 m,Al,1\nOak,24 m,Bo,2\n"
	b.upload(preview, june, "next_of", "office", "keys", keys).
		shows("as before: Regulatory", "left out: phone", "0 added", "1 changed", "1 unchanged", "Sign and import the edition").lacks("Marks for missing")

	// The controls begin with the last mapping.
	b.upload(preview, june, "source", "office", "as_before", "", "keys", keys).
		shows("Marks for missing", "not used: warden, phone", "except for its patterns that rewrite values")

	// Another browser can make no edition.
	edition := []string{"source", "office", "as_before", "on", "edition", "on"}
	b.upload(preview, june, edition...).shows("no other key can replace").lacks("Sign and import", "STEMEDB_SIGNING_KEY")
	b.upload(preview+"/prepare", june, edition...).status(http.StatusConflict)

	keys = importEdition(t, s, mapping.Mapping{Source: "survey", LookupPaths: []string{"codes.csv"}}, importer.Options{Job: &settings.Job{Name: "lakes", File: "job.yaml"}})
	b.open(pageOf("survey")).shows("belongs to the job", "lakes", "stemectl load job.yaml").lacks("Upload the next file")
	b.upload(preview, june, "source", "survey", "keys", keys).shows("needs a lookup file", "stemectl load job.yaml").lacks("Sign and import")
	b.upload(preview, june, "source", "survey", "new_mapping", "on", "keys", keys).shows("Sign and import 6 claims")
}

func TestTheImportPageSaysThatASourceMayNotBeNew(t *testing.T) {
	s := start(t, 1)
	b := s.signIn(rootKey)
	const preview, june, similar, unknown = "/console/import", "lake,depth\nFir,12 m\n", "would be a new source beside", "finds no mapping"
	importEdition(t, s, mapping.Mapping{Source: "Lake Office"}, importer.Options{})
	importEdition(t, s, mapping.Mapping{Source: "archive"}, importer.Options{NoSettings: true})
	b.upload(preview, june, "source", "lake office").shows(similar, "Lake Office").lacks(unknown)
	b.upload(preview, june, "source", "archive").shows(unknown).lacks(similar)
	b.upload(preview, june, "source", "Lake Office").lacks(similar, unknown)
	b.upload(preview, june, "source", "survey").lacks(similar, unknown)
}

func TestAnAmbiguousFileGetsABoxForEachWayOn(t *testing.T) {
	b := start(t, 1).signIn(rootKey)
	const preview, file = "/console/import", "lake,depth\nFir,12\nOak,30\nTotal,42\n"
	b.upload(preview, file, "source", "office").shows("looks like a row of totals", "Leave such rows out", "Store them as data").lacks("Sign and import")
	b.upload(preview+"/prepare", file, "source", "office").status(http.StatusBadRequest)
	b.upload(preview, file, "source", "office", "answer", "skip: [{column: lake, if: '^Total$'}]").shows("Sign and import 2 claims")
	b.upload(preview, file, "source", "office", "answer", "keep: [{column: lake, if: '^Total$'}]").shows("Sign and import 3 claims")
}
