package erasure_test

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
)

func TestAnErasureLeavesSimilarIdentifiers(t *testing.T) {
	const hers, other = "jo-king@example.org", "jo_king@example.org"
	records := []record{
		{claim(hers, "allergy", "nuts"), "claim"},
		{claim("Jo-King@example.org/home", "street", "Elm"), "claim"},
		{claim("order 1047", "state", "sent"), "claim"},
		{claim("Ida", "wrote", "to "+other+" and "+hers+"."), "claim"},
		{claim(other, "allergy", "soy"), ""},
		{claim(other+"/home", "street", "Oak"), ""},
		{claim("order_1047", "state", "lost"), ""},
		{claim("Ida", "wrote", "to "+other+"."), ""},
		{claim("Ida", "knows", "→"+other), ""},
		{&assertion.Alias{Name: "Joanna", Canonical: other}, ""},
		{claim("Joanna", "age", "30"), ""},
		{by(other, label("Ida", "age", "40")), ""},
	}
	s := newStore(t, records...)
	p := s.planner(erasure.Request{Subjects: []string{hers, "order-1047"}})
	plan := s.next(p)
	if !slices.Contains(p.Summary.Kept, other) || !slices.Contains(p.Summary.Kept, "order_1047") {
		t.Errorf("it reports %v as not erased", p.Summary.Kept)
	}

	retired := newStore(t, records...)
	again, err := erasure.ByNames(t.Context(), retired.view(), plan.Names, plan.Blocks...)
	s.must(err)
	retired.check(again)

	blocks := erasure.NewBlocks([]assertion.Recorded[*assertion.Erasure]{{Entry: plan.Parts("e", "asked", 0)[0]}})
	for name, want := range map[string]int{hers: 2, "order 1047": 2, other: 0, "order_1047": 0} {
		got, err := blocks.Check(s.view(), "", v1.BlockCheckRequest{Claims: []v1.CheckedClaim{{Subject: name}, {Subject: "Rut", Predicate: "mail", Object: new(assertion.Text(name))}}})
		s.must(err)
		if len(got.Blocked) != want {
			t.Errorf("of two rows with %s, an edition leaves out %+v", name, got.Blocked)
		}
	}
}

func TestLiftingOneAddressKeepsASimilarOneBlocked(t *testing.T) {
	const hers, other = "jo-king@example.org", "jo_king@example.org"
	s := newStore(t, record{claim(hers, "allergy", "nuts"), "claim"}, record{claim(other, "allergy", "soy"), "claim"})
	plan := s.next(s.planner(erasure.Request{Subjects: []string{hers, other}}))
	parts := []assertion.Recorded[*assertion.Erasure]{{Entry: plan.Parts("e", "asked", 0)[0]}}
	lift := &assertion.Erasure{Lifts: erasure.NewBlocks(parts).Lifting(nil, []string{hers}, nil)}
	blocks := erasure.NewBlocks(append(parts, assertion.Recorded[*assertion.Erasure]{Entry: lift}))
	for name, want := range map[string]int{hers: 0, other: 1} {
		got, err := blocks.Check(s.view(), "", v1.BlockCheckRequest{Claims: []v1.CheckedClaim{{Subject: name}}})
		s.must(err)
		if len(got.Blocked) != want {
			t.Errorf("of one row with %s, an edition leaves out %+v", name, got.Blocked)
		}
	}
}
