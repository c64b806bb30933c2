package defense

import (
	"encoding/hex"
	"math"
	"strings"
	"testing"

	"github.com/zeebo/blake3"
	"pgregory.net/rapid"
)

// folded is text as the flood rule compares it.
func folded(text string) string { return string(newShingleText(text, nil).folded) }

func signatureOf(folded string) *signature { return new(newSignature([]byte(folded))) }

func (s *signature) candidate(o *signature) bool     { return shareBand(&s.bands, &o.bands) }
func (s *signature) similarity(o *signature) float64 { return s.low.similarity(&o.low) }

// estimate returns the similarity to o if they are candidates, otherwise 0.
func (s *signature) estimate(o *signature) float64 {
	if !s.candidate(o) {
		return 0
	}
	return s.similarity(o)
}

// shingleSet is the exact set that minima of a folded text stand for.
func shingleSet(folded string) map[uint64]bool {
	set := map[uint64]bool{}
	for _, x := range appendShingles(nil, []byte(folded)) {
		set[x] = true
	}
	return set
}

func jaccard(a, b map[uint64]bool) float64 {
	both := 0
	for x := range a {
		if b[x] {
			both++
		}
	}
	return float64(both) / float64(len(a)+len(b)-both)
}

// wordsOf draws n words of 2 to 9 letters.
func wordsOf(t *rapid.T, n int) []string {
	w := make([]string, n)
	for i := range w {
		w[i] = rapid.StringMatching(`[a-z]{2,9}`).Draw(t, "word")
	}
	return w
}

// TestEstimate compares the estimate with the exact similarity. The standard
// error is at most 0.044; five of them are exceeded once in a million.
func TestEstimate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.SampledFrom([]int{12, 40, 100, 220}).Draw(t, "n")
		a := wordsOf(t, n)
		b := append([]string{}, a...)
		for range rapid.IntRange(0, n).Draw(t, "changes") {
			b[rapid.IntRange(0, n-1).Draw(t, "at")] = rapid.StringMatching(`[a-z]{2,9}`).Draw(t, "new")
		}
		ta, tb := folded(strings.Join(a, " ")), folded(strings.Join(b, " "))
		exact := jaccard(shingleSet(ta), shingleSet(tb))
		sa, sb := signatureOf(ta), signatureOf(tb)
		got := sa.similarity(sb)
		if bound := 5*math.Sqrt(exact*(1-exact)/numHashes) + 0.01; math.Abs(got-exact) > bound {
			t.Fatalf("estimate %.3f of %.3f", got, exact)
		}
		if exact >= 0.9 && !sa.candidate(sb) {
			t.Fatalf("the bands miss a pair of similarity %.3f", exact)
		}
		if got != sb.similarity(sa) || sa.similarity(sa) != 1 {
			t.Fatal("not symmetric, or unlike itself")
		}
	})
}

// TestEstimateIsUnbiased averages the error over many pairs of similarity 1/3, from
// sets that need every round of the sketch to those that need one.
func TestEstimateIsUnbiased(t *testing.T) {
	const pairs = 400
	for _, third := range []int{1, 5, 50, 1000} {
		sum, squares := 0.0, 0.0
		for pair := range pairs {
			a, b := overlapping(pair, third, third)
			e := a.similarity(b) - 1.0/3
			sum += e
			squares += e * e
		}
		mean, deviation := sum/pairs, math.Sqrt(squares/pairs)
		want := math.Sqrt(1.0 / 3 * 2 / 3 / numHashes) // 0.0417
		if math.Abs(mean) > 4*want/math.Sqrt(pairs) || deviation > 1.2*want {
			t.Errorf("%d shingles: mean error %.4f, deviation %.4f, want 0 and %.4f", 2*third, mean, deviation, want)
		}
	}
}

// overlapping returns the signatures of two sets that share some shingles and each
// have some of their own.
func overlapping(seed, shared, own int) (a, b *signature) {
	all := make([]uint64, own+shared+own)
	for i := range all {
		all[i] = mix(uint64(seed)<<32 | uint64(i))
	}
	first, second := sketch(all[:own+shared]), sketch(all[own:])
	return new(first.signature()), new(second.signature())
}

func TestBandsTellNearCopiesFromOtherTexts(t *testing.T) {
	const pairs = 2000
	missed, falseMatches := 0, 0
	for pair := range pairs {
		if a, b := overlapping(pair, 90, 5); !a.candidate(b) {
			missed++
		}
		if a, b := overlapping(pair, 10, 45); a.candidate(b) {
			falseMatches++
		}
	}
	if missed > 1 || falseMatches > 4 {
		t.Errorf("of %d pairs, %d of similarity 0.9 are missed and %d of 0.1 match", pairs, missed, falseMatches)
	}
}

// TestSignatureGolden shows that a signature is the same in every process.
func TestSignatureGolden(t *testing.T) {
	s := signatureOf(folded("The quick brown fox jumps over the lazy dog"))
	sum := blake3.New()
	sum.Write(s.low[:])
	got := hex.EncodeToString(sum.Sum(nil)[:8])
	if want := "6e59259892580647"; got != want {
		t.Errorf("signature %s, want %s", got, want)
	}
}

func TestShingles(t *testing.T) {
	for _, c := range []struct {
		text           string
		words, letters int
		set            int
	}{
		{"", 0, 0, 0},
		{"ab", 1, 2, 0},
		{"abab", 1, 4, 2},                        // aba bab
		{"Ab, c!", 2, 3, 2},                      // "ab ", "b c"
		{"ＡＢ  c", 2, 3, 2},                       // the same text
		{"a\u200bb c", 2, 3, 2},                  // and again
		{strings.Repeat("w ", 300), 300, 300, 1}, // by words: one shingle
	} {
		s := newShingleText(c.text, nil)
		if n := len(shingleSet(string(s.folded))); s.words != c.words || s.letters != c.letters || n != c.set {
			t.Errorf("%q: %d words, %d letters, %d shingles", c.text, s.words, s.letters, n)
		}
	}
}

// TestUnlikeTextsAreUnlike keeps long texts on different matters apart.
func TestUnlikeTextsAreUnlike(t *testing.T) {
	a := folded("The trial enrolled adults with obesity and assigned them to weekly treatment or placebo with counselling for sixty eight weeks, and measured the change in body weight")
	b := folded("The harbour of the old town silted up over ninety years, as cores from the basin show, and the council paid for dredging in all but three of those years")
	if j := jaccard(shingleSet(a), shingleSet(b)); j > 0.35 {
		t.Errorf("similarity %.2f", j)
	}
}
