package erasure_test

import (
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
)

func TestAFinalStarIsPartOfAnErasedName(t *testing.T) {
	records := []record{
		{claim("Tarn*", "town", "Wick"), "claim"}, {claim("tarn *", "town", "Wick"), "claim"},
		{claim("Tarn", "town", "Oban"), ""}, {claim("Tarn**", "town", "Oban"), ""}, {claim("Tarnside", "town", "Oban"), ""},
	}
	s := newStore(t, records...)
	p := s.planner(erasure.Request{Subjects: []string{"Tarn*"}})
	plan := s.next(p)
	if !slices.Equal(p.Summary.Subjects, []string{"Tarn*", "tarn *"}) || !slices.Contains(p.Summary.Kept, "Tarn") {
		t.Errorf("the summary is %+v", p.Summary)
	}

	retired := newStore(t, records...)
	again, err := erasure.ByNames(t.Context(), retired.view(), plan.Names, plan.Blocks...)
	s.must(err)
	retired.check(again)

	asked := v1.BlockCheckRequest{Claims: []v1.CheckedClaim{{Subject: "Tarn*"}, {Subject: "Tarn"}, {Subject: "Tarnside"}}}
	for _, made := range []*erasure.Plan{plan, again} {
		blocks := erasure.NewBlocks([]assertion.Recorded[*assertion.Erasure]{{Entry: made.Parts("e", "asked", 0)[0]}})
		got, err := blocks.Check(s.view(), "", asked)
		s.must(err)
		if len(got.Blocked) != 1 || got.Blocked[0].Claim != 0 {
			t.Errorf("blocked: %+v", got.Blocked)
		}
	}
}
