package job_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/lens/descriptions"
)

type fields = descriptions.Fields

func (s *site) change(name string, change fields) {
	s.Helper()
	s.done(s.admin.ChangePredicate(s.Context(), name, change))
}

// hasFields compares the fields of a schema that are not defaults.
func (s *site) hasFields(name string, want fields) {
	s.Helper()
	s.equal("the schema", descriptions.Difference(assertion.DescriptionOf(name, nil), assertion.DescriptionOf(name, s.description(name))), want)
}

func TestAJobClearsOnlyWhatItHasSet(t *testing.T) {
	s := newSite(t)
	s.change("depth", fields{"values": "many", "decay": "none"})
	s.load(s.depths("wells", "4", "type: number, tolerance: 1, decay: none, description: deep"))
	s.change("depth", fields{"description": "to the water", "unit": "m"})
	s.hasFields("depth", fields{"values": "many", "decay": "none", "type": "number", "tolerance": "1", "description": "to the water", "unit": "m"})

	shorter := s.depths("wells", "4", "")
	s.load(shorter)
	s.hasFields("depth", fields{"values": "many", "decay": "none", "type": "number", "description": "to the water", "unit": "m"})
	s.loadAgain(shorter)
}

func TestTwoJobsShareASchema(t *testing.T) {
	s := newSite(t)
	first, second := s.depths("first", "4", "type: number"), s.depths("second", "5", "tolerance: 1")
	s.load(first)
	s.load(second)
	s.loadAgain(first)
	s.loadAgain(second)
	s.hasFields("depth", fields{"type": "number", "tolerance": "1"})
}

func TestAJobKeepsWhatARenamingBrings(t *testing.T) {
	s := newSite(t)
	s.change("level", fields{"values": "many"})
	text := s.depths("wells", "4", "aliases: level")
	s.load(text)
	s.loadAgain(text)
	s.hasFields("depth", fields{"values": "many", "aliases": []any{"level"}})
}

func TestPruningLeavesWhatOthersHaveSet(t *testing.T) {
	s := newSite(t)
	s.change("depth", fields{"values": "many"})
	s.load(s.depths("wells", "4", "decay: none"))

	s.options.Prune = true
	without := "name: wells\nsources:\n" + s.source("wells", "wells-1,4", "")
	s.load(without)
	s.hasFields("depth", fields{"values": "many"})
	s.equal("the leftovers", s.loadAgain(without).Leftovers.Count(), 0)
}

func TestALoadStopsIfItsSchemaChangesMeanwhile(t *testing.T) {
	s := newSite(t)
	s.fails = func(r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, "/assert/batch") {
			s.change("depth", fields{"values": "many"})
		}
		return false
	}

	_, err := s.tryLoad(s.depths("wells", "4", "type: number"))
	s.refused(err, "somebody has changed the schema of depth")
	s.hasFields("depth", fields{"values": "many"})
}

func TestAnUndoChangesNoLaterAmount(t *testing.T) {
	s := newSite(t)
	keys, err := client.OpenKeyring(s.options.Keyring)
	s.must(err)

	s.load(s.depths("wells", "4", "type: number, unit: m"))
	s.done(importer.Undo(s.Context(), s.admin, *s.load(s.depths("wells", "4000", "type: number, unit: mm")).Import, keys, false))

	load := s.load(s.depths("wells", "400", "type: number, unit: cm"))
	s.load(s.depths("other", "150", ""))
	_, err = importer.Undo(s.Context(), s.admin, *load.Import, keys, false)
	s.refused(err, "read as 150 cm, and would then be read as 150 m")
}

func TestAJobGivesAFactThatChangedManyValuesInOneLoad(t *testing.T) {
	s := newSite(t)
	s.load(s.depths("wells", "4", "changes: true"))
	s.load(s.depths("wells", "5", "changes: true"))

	many := s.depths("wells", "5", "values: many")
	s.load(many)
	s.loadAgain(many)

	got, err := s.admin.Answer(s.Context(), client.Query{Subject: "wells-1", Predicate: "depth"})
	s.must(err)
	s.equal("the answer", got.Answer.Text, "5")
}
