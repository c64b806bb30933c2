package job_test

import (
	"fmt"
	"testing"
)

// depths returns a job with one source, one value and a description.
func (s *site) depths(name, value, description string) string {
	return fmt.Sprintf("name: %s\nsources:\n%spredicates: {depth: {%s}}\n", name, s.source(name, name+"-1,"+value, ""), description)
}

func TestAJobLeavesTheMeaningOfOtherClaimsAlone(t *testing.T) {
	const metres = "type: number, unit: m"
	for _, c := range []struct {
		value, before, after string
		stops                bool
	}{
		{"30", metres, "type: number, unit: cm", true},
		{"10-20", metres, "type: number, unit: cm", true},
		{"30m", metres, "type: number, unit: cm", false},
		{"30m", metres, "type: number, unit: kg", true},
		{"unknown", metres, "type: number, unit: kg", false},
		{"€30", "type: number, unit: EUR", "type: number, unit: USD", true},
		{"30", "type: number, unit: '{USD}'", "type: number, unit: USD", false},
		{"30", metres, "type: number, unit: ''", true},
		{"30", metres, "type: number", false},
		{"30", metres, "prefer: second", false},
		{"30", metres, "removed: true", true},
		{"30", metres, metres + ", tolerance: 1", false},
		{"30", metres, "type: integer, unit: m", false},
		{"30.5", metres, "type: integer, unit: m", true},
		{"30", "type: number", metres, false},
		{"30", "", metres, false},
		{"30", "type: number", "type: text", true},
		{"007", "type: code", "type: number", true},
		{"Deep", "type: text", "type: code", false},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			s := newSite(t)
			s.load(s.depths("first", c.value, c.before))
			second := s.depths("second", "4", c.after)
			if !c.stops {
				s.load(second)
				return
			}

			_, err := s.writingNothing(second, false)
			s.refused(err, `"depth" of "first-1" is stored as`)
			s.load(s.depths("first", "5", c.after)) // its own claims do not stop a job
		})
	}
}

func TestASourceThatAJobHasLeftStopsItUntilItIsPruned(t *testing.T) {
	s := newSite(t)
	s.load(s.depths("first", "30", "type: number, unit: m"))

	renamed := "name: first\nsources:\n" + s.source("other", "W-1,3000", "") + "predicates: {depth: {type: number, unit: cm}}"
	_, err := s.writingNothing(renamed, true)
	s.refused(err, "first; add --prune")

	s.options.Prune = true
	s.load(renamed)
	s.equal("the values", s.values(), []string{"W-1=3000"})
}
