package match

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestWhatBecomesOfACandidate(t *testing.T) {
	const similar = "Different things can be as similar as these."
	for _, c := range []struct {
		candidate
		want string
	}{
		{candidate{chance: likely, similarity: leastSimilarity}, "joined"},
		{candidate{chance: likely - 0.01, similarity: 1}, similar},
		{candidate{chance: 1, similarity: leastSimilarity - 0.01}, similar},
		{candidate{chance: doubtful, similarity: 0.5}, similar},
		{candidate{chance: doubtful - 0.01, similarity: nearlyEqual}, similar},
		{candidate{chance: doubtful - 0.01, similarity: nearlyEqual - 0.01}, ""},
		{candidate{chance: 1, similarity: 1, tied: true}, "Another record fits one of them just as well."},
	} {
		c.b = 1
		m := matcherOf("name", "b|Ann Lee", "a|Tom Lee")
		result, got := newGroups(m).join([]candidate{c.candidate}), ""
		if len(result.Groups) > 0 {
			got = "joined"
		}
		for _, d := range result.Doubts {
			got = strings.TrimPrefix(d.Reason, fmt.Sprintf("The records are %.0f %% alike: %s. ", 100*d.Similarity, m.describe(m.row(0), m.row(1))))
			if d.Pair != (Pair{1, 0}) || !near(c.similarity, d.Similarity) {
				t.Errorf("%+v gives %+v, want the source a first", c, d)
			}
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestAChainOfLikenessesDoesNotJoinUnlikeThings(t *testing.T) {
	const unlike = "One of them is already joined with records that are unlike the other."
	for others, want := range map[string]string{"Ann": "", "Tom": unlike, "Ann Tom": unlike, "Ann Ann Tom": ""} {
		rows, group := []string{"a|Ann", "x|Ann"}, []int{1}
		for name := range strings.FieldsSeq(others) {
			group, rows = append(group, len(rows)), append(rows, "x|"+name)
		}
		m := matcherOf("name", rows...)
		m.Groups = [][]int{group}
		for _, c := range []candidate{{a: 0, b: 1, chance: 1, similarity: 0.95}, {a: 1, b: 0, chance: 1, similarity: 0.95}} {
			if got := newGroups(m).hesitate(c).why; got != want {
				t.Errorf("beside %s: got %q", others, got)
			}
		}
	}
}

func TestAGroupHasTheLimitsOfAllItsRecords(t *testing.T) {
	m := matcherOf("name", "a|a", "b|b=FR", "c|c=US", "b|d", "c|e=fr", "d|f", "x|g", "x|h", "x|i")
	m.Same, m.Different, m.MaxGroup = []Pair{{0, 1}, {1, 0}, {6, 7}, {7, 8}}, []Pair{{5, 1}}, 4
	g := newGroups(m)
	for other, want := range map[int32][2]bool{1: {false, false}, 2: {true, false}, 3: {true, false}, 4: {true, true}, 5: {false, false}, 6: {false, false}} {
		for _, got := range [][2]bool{{g.allowed(0, other), g.compatible(0, other)}, {g.allowed(other, 0), g.compatible(other, 0)}} {
			if got != want {
				t.Errorf("record %d may be joined by a person, and without one: %v, want %v", other, got, want)
			}
		}
	}
	if !g.allowed(5, 6) || len(g.refused) > 0 {
		t.Errorf("a group cannot reach its limit, or the answers %v are refused", g.refused)
	}
}

func TestAnEarlierGroupOfAnySizeStaysWhole(t *testing.T) {
	m := matcherOf("name", madeUpRows(30)...)
	m.Groups = [][]int{{}}
	for i := range m.records {
		m.Groups[0] = append(m.Groups[0], i)
	}
	if got := newGroups(m).join(nil).Groups; len(got) != 1 || len(got[0]) != 30 {
		t.Errorf("got %v", got)
	}
}

func TestThereIsOneDoubtForEveryTenRecordsAndForAnyTwoGroups(t *testing.T) {
	m := matcherOf("name", slices.Repeat([]string{"x|Ann"}, 49)...)
	m.Same = []Pair{{0, 1}}
	doubtful := []candidate{{a: 2, b: 1, similarity: 1}}
	for b := range int32(8) {
		doubtful = append(doubtful, candidate{b: b + 1, similarity: 1})
	}
	if got := newGroups(m).join(doubtful); len(got.Doubts) != 4 || got.MoreDoubts != 3 || got.Doubts[1].Pair != (Pair{0, 3}) {
		t.Errorf("got %+v", got)
	}
}

func rowsOf(text string) (rows [][]string) {
	for row := range strings.SplitSeq(text, ";") {
		rows = append(rows, strings.Split(row, "|"))
	}
	return rows
}

func TestHowRowsAreFollowedIntoTheNextEdition(t *testing.T) {
	for _, c := range []struct {
		by, before, after string
		want              []int
	}{
		{"name", "Ayr|x;Ayr|x;Ayr|x", "Ayr|x;Rye|y;Ayr|x", []int{0, -1, 1}},
		{"name", "Ayr|alpha;Rye|beta", "RYE|gamma delta;Ayr|kappa sigma", []int{1, 0}},
		{"gone", "Ayr|alpha beta", "Ayr|kappa sigma", []int{-1}},
		{"name", "|alpha", "|gamma", []int{-1}},
		{"name", "Ayr|alpha beta;Ayr|gamma delta", "Rye|kappa sigma;Ely|omega", []int{-1, -1}},
		{"name", "Ayr|alpha beta;Ayr|gamma delta", "Ayr|gamma delta x;Ayr|alpha beta y", []int{1, 0}},
		{"name", "Ayr|alpha beta;Ayr|gamma delta", "Ayr|gamma delta;Ayr|kappa sigma", []int{1, 0}},
		{"name", "Bath|x;Kent|x;Hull|x", "Hill|x;Kant|x;Beth|x;Both|x", []int{2, 1, 0, -1}},
		{"name", "Gate 1|x", "Pier 2|y", []int{-1}},
	} {
		got, err := Follow(t.Context(), []string{"name", "note"}, []string{c.by}, rowsOf(c.before), rowsOf(c.after))
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s, then %s: got %v and %v, want %v", c.before, c.after, got, err, c.want)
		}
	}
}

func TestNoRowIsFollowedTwiceAndEqualRowsAlwaysAre(t *testing.T) {
	word := rapid.SampledFrom([]string{"Bath", "Beth", "Both", "BATH", "Hull", ""})
	edition := rapid.SliceOfN(rapid.SliceOfN(word, 2, 2), 0, 6)
	rapid.Check(t, func(r *rapid.T) {
		before, after := edition.Draw(r, "before"), edition.Draw(r, "after")
		earlier, err := Follow(t.Context(), []string{"name", "note"}, []string{"name"}, before, after)
		if err != nil {
			r.Fatal(err)
		}
		for i, at := range earlier {
			if at >= 0 && slices.Contains(earlier[:i], at) {
				r.Fatalf("row %d is followed twice: %v", at, earlier)
			}
			for old := range before {
				if slices.Equal(before[old], after[i]) && !slices.Contains(earlier, old) && (at < 0 || !slices.Equal(before[at], after[i])) {
					r.Fatalf("row %d is not followed to its copy %d: %v", old, i, earlier)
				}
			}
		}
	})
}

func TestRowsAreOnlyScoredIfSomeAreLeftOnBothSides(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	name := []string{"name"}
	for after, want := range map[string]error{"Ayr;Rye;Ely": nil, "AYR": nil, "Ayr;Ely": context.Canceled} {
		if _, _, err := Replaced(ctx, name, rowsOf("Ayr;Rye"), rowsOf(after), 1); !errors.Is(err, want) {
			t.Errorf("%s gives %v", after, err)
		}
	}
}

func TestEqualRowsThatSwapTheirIDsAreNotReplaced(t *testing.T) {
	replaced, moved, err := Replaced(t.Context(), []string{"name"}, rowsOf("Ayr;Ayr;Rye;Ely"), rowsOf("Ayr Town;Ayr;Ely;Rye"), 3)
	if err != nil || !slices.Equal(replaced, []int{2}) || moved != 1 {
		t.Errorf("got %v, of which %d moved, and %v", replaced, moved, err)
	}
}
