package kindtest_test

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

func TestEveryKindHasAnExample(t *testing.T) {
	examples := kindtest.Examples()
	for k := assertion.KindAssertion; k.Known(); k++ {
		if !slices.ContainsFunc(examples, func(e kindtest.Example) bool { return e.Kind == k }) {
			t.Errorf("the kind %s has no example: see \"Add a kind of record\" in CONTRIBUTING.md", k)
		}
	}
}

func TestEveryExampleIsStoredAsItsKind(t *testing.T) {
	story, named := indextest.NewStory(t), map[string]bool{}
	for _, e := range kindtest.Examples() {
		if outcome := story.Tell(e.Entry); !outcome.Stored() || named[e.Name] {
			t.Fatalf("%s: the outcome is %v, or the name is taken", e.Name, outcome)
		}
		named[e.Name] = true
		events := story.Events(story.Entries - 1)
		leavesNone := slices.Contains([]assertion.Kind{assertion.KindClock, assertion.KindSignOut, assertion.KindPublication, assertion.KindExpiry}, e.Kind)
		if leavesNone != (len(events) == 0) || !leavesNone && events[0].Kind != e.Record() {
			t.Errorf("%s has left the records %+v, want a %s", e.Name, events, e.Record())
		}
	}
}
