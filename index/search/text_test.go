package search

import (
	"math/rand/v2"
	"slices"
	"testing"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

func TestCommonScriptAgreesWithUnicode(t *testing.T) {
	tables := map[script]*unicode.RangeTable{arabic: unicode.Arabic, cjk: unicode.Han, hangul: unicode.Hangul}
	for r := range rune(0x10000) {
		s, text := commonScript(r), string(r)
		if s == spaced {
			continue
		}
		stable := norm.NFKC.String(text) == text && (s == hangul || norm.NFKD.String(text) == text)
		if !stable || !unicode.IsLetter(r) || !unicode.Is(tables[s], r) && r != 'ـ' {
			t.Fatalf("%U is not a plain letter of its script", r)
		}
	}
}

func TestTakingPlainWordsWholeChangesNoToken(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{" ", " ", " ", "word", "C", "1", ".", "+", "#", "é", "\u0301", "\u3099", "中", "가", "ا", "ﬁ", "☂", "\xff"}
	for range 50_000 {
		text := ""
		for range random.IntN(12) {
			if random.IntN(4) == 0 {
				text += string(random.Int32N(128))
			} else {
				text += pieces[random.IntN(len(pieces))]
			}
		}
		if got, want := tokenize(text), appendTokens(nil, text); !slices.Equal(got, want) {
			t.Fatalf("%+q has the tokens %+q, but %+q character by character", text, got, want)
		}
	}
}

func TestTokensDoNotDependOnTheNormalForm(t *testing.T) {
	random, alphabet := rand.New(rand.NewPCG(1, 2)), []rune("aé1.+ C가각ᅡᆨㄱ㈎中パ゙اآئَٓـﬁ\u200d\u0301")
	for range 5000 {
		runes := make([]rune, random.IntN(8))
		for i := range runes {
			runes[i] = alphabet[random.IntN(len(alphabet))]
		}
		text := string(runes)
		if got, want := tokenize(text), tokenize(norm.NFKD.String(text)); !slices.Equal(got, want) {
			t.Fatalf("%+q has the tokens %+q, but %+q when it is decomposed", text, got, want)
		}
	}
}
