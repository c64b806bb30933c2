package rows_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/frontend/importer/rows"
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
