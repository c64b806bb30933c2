package compare

import (
	"errors"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAFirstEditionMayNotEndOverrides(t *testing.T) {
	for name, test := range map[string]struct {
		prefer, file   string
		edited         bool
		changes        []func(*Request)
		unset, refused bool
	}{
		"a preferred source":       {prefer: "atlas", file: "a,1", refused: true},
		"overrides that are unset": {prefer: "atlas", file: "a,1", unset: true},
		"another is preferred":     {prefer: "globe", file: "a,1"},
		"a later edition":          {prefer: "atlas", file: "a,2", edited: true},
		"a take-over":              {prefer: "atlas", file: "a,1", changes: []func(*Request){takingOver}},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.descriptions = map[string]*assertion.Schema{"v": {Name: "v", Values: assertion.ValuesOne, Prefer: []string{test.prefer}}}
			c.byHand("x", "1", otherKey)
			c.byHand("y", "2", otherKey)
			c.byHand("z", "3", ownKey)
			c.store(assertion.Assertion{Subject: "x", Predicate: "without a rule", Object: assertion.Text("4"), SourceHash: atlas, Timestamp: 7}, otherKey)
			for _, subject := range []string{"x", "y"} {
				if test.unset {
					c.store(assertion.Assertion{Subject: subject, Predicate: "v", Object: assertion.Unknown(), SourceHash: atlas, Timestamp: 90}, otherKey)
				}
			}
			if test.edited {
				c.descriptions["v"].Prefer = nil
				c.edition(rows("a,1", 50))
				c.descriptions["v"].Prefer = []string{test.prefer}
			}

			_, err := Compare(t.Context(), c.request(rows(test.file, 100), test.changes...), c)
			refused := errors.Is(err, ErrNoEdition) && strings.Contains(err.Error(), "would end 2 overrides") && strings.Contains(err.Error(), "their 3 values")
			if refused != test.refused || err != nil && !refused {
				t.Errorf("got %v", err)
			}
		})
	}
}
