package defense

import (
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"
)

func checkForms(t rapid.TB, text string) {
	t.Helper()
	if got, want := string(appendFolded([]byte("x"), []byte(text))), "x"+fold(text); got != want {
		t.Fatalf("%+q is folded to %+q, want %+q", text, got, want)
	}
	if got, want := string(appendDecomposed([]byte("x"), []byte(text))), "x"+norm.NFD.String(text); got != want {
		t.Fatalf("%+q is decomposed to %+q, want %+q", text, got, want)
	}
}

// The characters before it are such that marks, vowels and sound marks combine with them.
func TestEveryCharacterIsNormalisedAsInAWholeText(t *testing.T) {
	for r := range rune(rareChars + 10) {
		if c := charOf(r); !c.alone && c.mark == 0 { // it goes through package norm
			continue
		}
		c := string(r)
		checkForms(t, "é"+c+"ᄀ"+c+"가"+c+"か"+c+c+"\u0334")
	}
}

func TestTextsAreNormalisedAsByPackageNorm(t *testing.T) {
	tricky := rapid.SampledFrom(strings.Split("e É \u0301 \u0323 ᄀ ᅡ ᆨ 가 ㅏ ｶ ﾞ ， İ ﷺ \u200b \ufe0f େ ା \xff \ufffd 𠀀 й ẛ न \u093c \u094d \u0e38 \u0e48 \u0334", " "))
	rapid.Check(t, func(t *rapid.T) {
		checkForms(t, strings.Join(rapid.SliceOfN(rapid.OneOf(tricky, rapid.StringN(1, 1, -1)), 0, 8).Draw(t, "text"), ""))
	})
}

func TestTheUsualMarksOfHindiAndThaiNeedNoPackageNorm(t *testing.T) {
	text, room := []byte("निर्देश क्या है ผู้ใช้ที่นี่"), make([]byte, 0, 200)
	if n := testing.AllocsPerRun(10, func() { appendFolded(room, text) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}
