package timeline

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestASummaryKnowsEveryMemberOfAListAndFewOthers(t *testing.T) {
	const members, tried = 50, 10_000
	var halves [2]Summary
	for n := range members {
		c := &assertion.Claim{Assertion: assertion.Assertion{Object: assertion.Number(float64(n)),
			SourceMetadata: fmt.Appendf(nil, `{%q:"web"}`, assertion.MetaList)}}
		halves[n%2].Add(Speaker{}, c)
	}
	halves[0].Merge(&halves[1])
	s, err := DecodeSummary(halves[0].Append(nil))
	if err != nil {
		t.Fatal(err)
	}

	found := 0
	for n := range tried {
		if s.marks.mayHave(memberKey(Speaker{}, "web", IDOf(assertion.Number(float64(n))))) {
			found++
		} else if n < members {
			t.Errorf("%d is missing", n)
		}
	}
	if found > members+tried/300 {
		t.Errorf("%d of %d values may be members", found, tried)
	}
}

func TestOnlyUnevenRepetitionsMayBeStronger(t *testing.T) {
	claim := func(class assertion.SourceClass, confidence float64) *assertion.Claim {
		return &assertion.Claim{Assertion: assertion.Assertion{SourceClass: class, Confidence: confidence}}
	}
	strongest := claim(assertion.Expert, 0.8)
	claims := []*assertion.Claim{claim(assertion.Anecdotal, 1), strongest, claim(assertion.Expert, 0.5)}
	var even Summary
	for _, c := range claims {
		even.Add(Speaker{}, c)
	}
	changed := even
	changed.MarkUneven()

	for _, c := range claims {
		if even.mayHaveStronger(c) || changed.mayHaveStronger(c) == (c == strongest) {
			t.Errorf("%s with %v: %t if even, %t if not", c.SourceClass, c.Confidence, even.mayHaveStronger(c), changed.mayHaveStronger(c))
		}
	}
}

func TestASummaryOfAnotherLengthIsRefused(t *testing.T) {
	for _, length := range []int{0, summaryLen - 1, summaryLen + 1} {
		if _, err := DecodeSummary(make([]byte, length)); err == nil {
			t.Errorf("%d bytes were accepted", length)
		}
	}
}
