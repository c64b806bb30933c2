package compare

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAFirstEditionCountsTheClaimsThatItLeavesUnpreferred(t *testing.T) {
	for name, test := range map[string]struct {
		prefer, file string
		edited       bool
		changes      []func(*Request)
		want         int
	}{
		"a preferred source":   {prefer: "atlas", file: "a,1", want: 2},
		"another is preferred": {prefer: "globe", file: "a,1"},
		"a later edition":      {prefer: "atlas", file: "a,2", edited: true},
		"a take-over":          {prefer: "atlas", file: "a,1", changes: []func(*Request){takingOver}},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.descriptions = map[string]*assertion.Predicate{"v": {Name: "v", Values: assertion.ValuesOne, Prefer: []string{test.prefer}}}
			c.byHand("x", "1", otherKey)
			c.byHand("y", "2", otherKey)
			c.byHand("z", "3", ownKey)
			c.store(assertion.Assertion{Subject: "x", Predicate: "without a rule", Object: assertion.Text("4"), SourceHash: atlas, Timestamp: 7}, otherKey)
			if test.edited {
				c.edition(rows("a,1", 50))
			}

			got := c.compare(rows(test.file, 100), test.changes...)
			counted := 0
			for _, one := range got.Report.Unpreferred {
				counted += one.Claims
			}
			if counted != test.want {
				t.Errorf("got %+v, want %d claims", got.Report.Unpreferred, test.want)
			}
			if counted > 0 && strings.Contains(strings.Join(got.Notes, " "), "--take-over") {
				t.Errorf("a note advises to retract the overrides: %q", got.Notes)
			}
		})
	}
}
