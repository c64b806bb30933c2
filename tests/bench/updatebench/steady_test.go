package updatebench

import (
	"fmt"
	"strings"
	"testing"
)

func TestExpiryIsJudgedOnlyInASteadyState(t *testing.T) {
	off := steadyState{values: 5000, perUpdate: usage{cpuSeconds: 200}, firstClaims: 140_000, lastClaims: 240_000}
	for _, c := range []struct {
		name   string
		change func(*steadyState)
		fails  bool
		want   string
	}{
		{"at the goal", func(*steadyState) {}, false, "adds 50 % to the CPU time of an update. The goal of at most 50 % is met"},
		{"fewer claims afterwards", func(s *steadyState) { s.lastClaims = 100_000 }, false, "is met"},
		{"beyond the goal", func(s *steadyState) { s.perUpdate.cpuSeconds++ }, true, "is **missed**"},
		{"too few values", func(s *steadyState) { s.values = 4499 }, true, "only 4499 of 5000 values"},
		{"expiry falls behind", func(s *steadyState) { s.lastClaims = 170_001 }, true, "has not kept up"},
	} {
		t.Run(c.name, func(t *testing.T) {
			on := steadyState{values: 5000, perUpdate: usage{cpuSeconds: 300}, firstClaims: 120_000, lastClaims: 120_000}
			c.change(&on)

			var out strings.Builder
			err := judgeSteady(&out, off, on, 5000)
			if (err != nil) != c.fails || !strings.Contains(fmt.Sprint(&out, err), c.want) {
				t.Errorf("got %q and %v, want %q", &out, err, c.want)
			}
		})
	}
}
