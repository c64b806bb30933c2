package rows_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestUndoingAndRepeatingALoad(t *testing.T) {
	repeatedAfter := func(answer func(*site)) func(*site) {
		return func(s *site) {
			s.load()
			s.write("atlas.csv", strings.Replace(atlas, "Ravenglass", "Yeavering", 1)+"7,Zennor,5\n8,Ely,20\n9,Ludlow,90\n")
			s.write("survey.csv", survey+"8,Ely,20\n9,Hexham,70\n")
			report := s.load()
			answer(s)
			want := s.keys()
			for range 2 {
				s.undo(report)
				report = s.load()
				if got := s.keys(); !maps.Equal(got, want) {
					s.Fatalf("the keys are %v instead of %v", got, want)
				}
				s.hasValues("atlas:6@before-2", "Ravenglass", "8")
			}
			s.loadsNothing()
		}
	}
	onANode(t, map[string]func(*site){
		"new rows are merged":   repeatedAfter(func(s *site) { s.answer("atlas:9", "survey:9", true) }),
		"a new row is split":    repeatedAfter(func(s *site) { s.part("survey:8") }),
		"an old row is split":   repeatedAfter(func(s *site) { s.part("survey:1") }),
		"a key is brought back": repeatedAfter(func(s *site) { s.answer("atlas:6", "atlas:6@before-2", true) }),
		"an answer on a newcomer does not fall to the earlier thing": func(s *site) {
			s.load()
			want := s.keys()
			s.write("atlas.csv", strings.Replace(atlas, "Ravenglass", "Viroconium", 1))
			report := s.load()
			s.answer("atlas:6", "survey:7", true)
			undone := must(rows.Undo(s.Context(), s.admin, *report.Import, s.keyring(), false))(s)
			if got := s.keys(); !maps.Equal(got, want) || undone.Reopened != 1 {
				s.Errorf("the keys are %v instead of %v, after %+v", got, want, undone)
			}
		},
	})
}

func TestAWithdrawnAnswerLeavesNoKeyWithAnotherThing(t *testing.T) {
	suite.System(t, suite.Slow)
	tests := map[string]func(*site){}
	for edition, moved := range map[string]string{"replaced": "", "reused": "9,Ravenglass,8\n"} {
		for kind, partners := range map[string][]string{
			"an older row": {"survey:7"}, "a new row": {"survey:8"}, "a later row": {"survey:1"}, "several rows": {"survey:8", "survey:7"},
		} {
			tests[edition+" and merged with "+kind] = func(s *site) {
				s.load()
				s.write("atlas.csv", strings.Replace(atlas, "Ravenglass", "Yeavering", 1)+moved)
				s.write("survey.csv", survey+"8,Hexham,70\n")
				report := s.load()
				s.part("survey:1")
				want := s.keys()
				for range 2 {
					for _, partner := range partners {
						s.answer("atlas:6", partner, true)
					}
					s.undo(report)
					if got := must(rows.Records(s.Context(), s.admin, want["6|"]))(s); len(got) > 0 {
						s.Errorf("after the undo, the newcomer's key names %v", got)
					}
					report = s.load()
					s.hasKeys(want)
				}
				s.loadsNothing()
			}
		}
	}
	tests["a key from before the load keeps naming its records"] = func(s *site) {
		s.load()
		key := s.keys()["|7"]
		s.write("atlas.csv", strings.Replace(atlas, "Ravenglass", "Wroxeter", 1))
		report := s.load()
		s.answer("atlas:6", "atlas:1", true)
		s.undo(report)
		row := must(rows.Records(s.Context(), s.admin, key))(s)
		if !slices.ContainsFunc(row, func(r rows.Record) bool { return r.Name == s.record("survey:7") }) {
			s.Errorf("the key names %v", row)
		}
	}
	onANode(t, tests)
}
