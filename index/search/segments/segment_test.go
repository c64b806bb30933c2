package segments

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/RoaringBitmap/roaring/v2"
)

// pattern accepts the texts of its length that have its bytes, except where it has a question mark.
type pattern string

func (pattern) Start() int               { return 0 }
func (pattern) CanMatch(state int) bool  { return state >= 0 }
func (p pattern) IsMatch(state int) bool { return state == len(p) }

func (p pattern) Accept(state int, b byte) int {
	if state < 0 || state == len(p) || p[state] != '?' && p[state] != b {
		return -1
	}
	return state + 1
}

func TestTermsEqualsTryingEachTerm(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	text := func(letters string) string {
		word := make([]byte, random.IntN(7))
		for i := range word {
			word[i] = letters[random.IntN(len(letters))]
		}
		return string(word)
	}
	var b Batch
	var all []string
	for range 500 {
		all = append(all, text("abc\x00"))
	}
	model{}.put(&b, "id", "", all...)
	b.Seal()
	slices.Sort(all)
	all = slices.Compact(all)
	found := 0
	for range 500 {
		first, last, accept := text("ab\x00"), text("bc"), pattern(text("abc???"))
		var got, want []string
		for term := range b.sealed.Terms(first, last, accept) {
			got = append(got, string(term))
		}
		for _, term := range all {
			state := 0
			for i := range len(term) {
				state = accept.Accept(state, term[i])
			}
			if first <= term && term <= last && accept.IsMatch(state) {
				want = append(want, term)
			}
		}
		found += len(got)
		if !slices.Equal(got, want) {
			t.Fatalf("%q from %q to %q: got %q, want %q", accept, first, last, got, want)
		}
	}
	if found < 100 {
		t.Errorf("only %d terms were found", found)
	}
}

func TestSumDependsOnlyOnTheSetOfTerms(t *testing.T) {
	var b Batch
	sum := func(terms ...string) uint64 {
		defer b.Drop()
		for _, term := range terms {
			b.Add(term)
		}
		return b.Sum()
	}
	if first := sum("a1", "b2"); first != sum("b2", "a1", "b2") || first == sum("a2", "b1") || first == sum("a1") {
		t.Error("the sums are wrong")
	}
}

func TestAResetBatchKnowsNothingAndLeavesItsSegmentAlone(t *testing.T) {
	s, want := open(t, t.TempDir()), model{}
	defer s.Close()
	var b Batch
	for round := range 3 {
		for i := range 100 >> round {
			want.put(&b, fmt.Sprint(round, i), "record", "all", fmt.Sprint(i*round))
		}
		check(t, s.Apply(t.Context(), nil, &b))
		b.Reset()
	}
	want.mustHold(t, s.Snapshot())
}

func TestMergesAreBoundedAndFew(t *testing.T) {
	room := make([]byte, maxMergeBytes) // which is never touched
	sized := func(bytes int) Part {
		return Part{&Segment{data: room[:bytes], documents: 1, file: os.Stdin}, roaring.New()}
	}
	for _, c := range []struct{ saveBytes, saves, mostParts, mostRewrites int }{
		{500, 2000, 16, 100},
		{50_000, 2000, 20, 8},
		{4 << 20, 250, 30, 2},
	} {
		t.Run(fmt.Sprint(c.saveBytes), func(t *testing.T) {
			var parts []Part
			written := 0
			for range c.saves {
				parts = append(parts, sized(c.saveBytes))
				for inputs := due(parts); len(inputs) > 0; inputs = due(parts) {
					size := 0
					for _, p := range inputs {
						size += len(p.data)
					}
					written += size
					parts = replaced(parts, inputs, sized(size).Segment, nil) // panics if it is too large
				}
				if len(parts) > c.mostParts {
					t.Fatalf("%d segments", len(parts))
				}
			}
			if rewrites := written / (c.saves * c.saveBytes); rewrites > c.mostRewrites {
				t.Errorf("each byte was written again %d times", rewrites)
			}
		})
	}
}
