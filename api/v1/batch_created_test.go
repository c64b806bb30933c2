package v1

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestExpandUndoesShorten(t *testing.T) {
	kinds := []BatchResult{{Status: StatusCreated}, {Status: StatusExists}, {Status: StatusCreated, Warnings: []NameWarning{{}}},
		{Status: StatusCreated, Replaced: []OwnClaim{{}}}, {Status: StatusCreated, Findings: []assertion.Finding{{}}}}
	for n := range len(kinds) * len(kinds) * len(kinds) {
		var want []BatchResult
		plain := 0
		for i, kind := range []int{n % len(kinds), n / len(kinds) % len(kinds), n / len(kinds) / len(kinds)} {
			want = append(want, kinds[kind])
			want[i].Line, want[i].Hash = i+1, (&assertion.Hash{byte(i)})
			if kind == 0 {
				plain++
			}
		}
		got := BatchResponse{Results: slices.Clone(want)}
		got.Shorten()
		if len(got.Results) != len(want)-plain {
			t.Errorf("%+v is shortened to %+v", want, got)
		}
		if err := got.Expand(); err != nil || !reflect.DeepEqual(got, BatchResponse{Results: want}) {
			t.Errorf("%+v comes back as %+v: %v", want, got, err)
		}
	}
}

func TestExpandRefusesAnAnswerThatDoesNotAddUp(t *testing.T) {
	hash := strings.Repeat("0", 64)
	for _, r := range []BatchResponse{
		{Created: hash + "00"}, {Created: "X" + hash[1:]},
		{Created: hash, Results: []BatchResult{{Line: 3}}}, {Created: hash, Results: []BatchResult{{Line: 1}, {Line: 1}}},
	} {
		if r.Expand() == nil {
			t.Errorf("%+v is taken", r)
		}
	}
}
