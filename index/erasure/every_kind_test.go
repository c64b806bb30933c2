package erasure_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

func TestAnErasedSubjectLeavesEveryKindOfRecord(t *testing.T) {
	story := indextest.NewStory(t, kindtest.Examples()...)
	mentioning := func(name string) (kinds []string) {
		for _, e := range story.Events(0) {
			entry := e.Entry
			if e.Claim != nil {
				entry = &e.Claim.Assertion
			}
			if record, err := entry.MarshalBinary(); err != nil {
				t.Fatal(err)
			} else if bytes.Contains(record, []byte(name)) {
				kinds = append(kinds, e.Kind.String())
			}
		}
		return kinds
	}
	others := mentioning("team/shed")
	if kinds := slices.Compact(slices.Sorted(slices.Values(mentioning(kindtest.Mentioned)))); len(kinds) < 14 {
		t.Fatalf("only %q mention the subject", kinds)
	}
	view := story.Present()
	planner, err := erasure.NewPlanner(t.Context(), view, erasure.Request{Subjects: []string{kindtest.Mentioned}})
	if err != nil {
		t.Fatal(err)
	}
	plan, err := planner.Next(t.Context(), view)
	if err != nil {
		t.Fatal(err)
	}
	for _, part := range plan.Parts("subject", "on request", 0) {
		story.Tell(part)
	}
	if left := mentioning(kindtest.Mentioned); left != nil {
		t.Errorf("records of the kinds %q still mention the subject", left)
	}
	if left := mentioning("team/shed"); !slices.Equal(left, others) {
		t.Errorf("the records on another subject were %q and are %q", others, left)
	}
}
