package erasure_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
)

// reusedTwice has the record a:5, which was first Elena, then Yusuf, and is now Dmitri. All three live in Austria.
// goes names the values and aliases that a plan should take.
func reusedTwice(t *testing.T, goes map[string]string) *store {
	t.Helper()
	s := newStore(t)
	state := func(predicate, value string, superseded bool) {
		c := claim("a:5", predicate, value)
		s.add(record{c, goes[value]})
		if superseded {
			s.add(record{&assertion.Supersession{Superseded: c.ContentHash(), Type: assertion.Retracts, AgentID: signer, Timestamp: now}, ""})
		}
	}
	alias := func(name, key string, removed bool) {
		s.add(record{&assertion.Alias{Name: name, Canonical: key, Removed: removed}, goes[name]})
	}
	state("country", "Austria", false)
	state("name", "Elena Marsh", true)
	state("phone", "0105", true)
	alias("a:5@before-9", "row:1-aaaaaaaaaaaa", false)
	state("phone", "0199", true)
	alias("a:5@before-9", "row:1-aaaaaaaaaaaa", true) // her row is merged with another
	alias("a:5@before-9", "row:1-bbbbbbbbbbbb", false)
	alias("a:5@before-10", "row:9-cccccccccccc", false)
	state("phone", "0170", true)
	state("phone", "0171", false)
	return s
}

func TestErasingARowTakesWhatItLeftUnderAReusedID(t *testing.T) {
	for key, goes := range map[string]map[string]string{
		"row:1-bbbbbbbbbbbb": {"Elena Marsh": "claim", "0105": "claim", "a:5@before-9": "whole"},
		"row:9-cccccccccccc": {"0199": "claim", "a:5@before-10": "whole"},
	} {
		s := reusedTwice(t, goes)
		if plan := s.next(s.planner(erasure.Request{Subjects: []string{key}})); len(plan.Mentioning) > 0 {
			t.Errorf("%s: its own claims count as mentions: %v", key, plan.Mentioning)
		}
	}
}

func TestANameUnderAReusedIDIsMentionedByWhoeverHadTheID(t *testing.T) {
	s := reusedTwice(t, map[string]string{"Elena Marsh": "claim"})
	plan := s.next(s.planner(erasure.Request{Subjects: []string{"Elena Marsh"}}))
	if got := fmt.Sprint(plan.Mentioning); got != "[{a:5@before-9 name}]" {
		t.Errorf("the name is mentioned by %s", got)
	}
}
