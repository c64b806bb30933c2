package search

import (
	"testing"
	"time"
)

func TestAViewReadsAheadOnlyWhatItHasTimeFor(t *testing.T) {
	for name, c := range map[string]struct {
		done int
		took time.Duration
		want int
	}{
		"at first":          {0, 0, firstAhead},
		"at full speed":     {16, 4 * time.Millisecond, aheadQuestions},
		"in no time at all": {16, 0, aheadQuestions},
		"on a busy node":    {16, longestView / 5, 64},
		"near the end":      {90, longestView * 9 / 10, 10},
		"past the end":      {16, 2 * longestView, 1},
	} {
		if got := toReadAhead(c.done, c.took); got != c.want {
			t.Errorf("%s: %d questions, want %d", name, got, c.want)
		}
	}
}
