package measure

import (
	"strings"
	"testing"
	"unicode"

	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

func TestFold(t *testing.T) {
	text := assertion.Text
	for _, same := range [][]assertion.ObjectValue{
		{text("GLP-1 agonist"), text("  glp-1\t AGONIST\n"), text("GLP-1\u00a0agonist"), text("ＧＬＰ－１　agonist"), assertion.Reference("glp-1 Agonist")},
		{assertion.Number(44.2), text("44.2"), text("４４.２"), text(" 44.2 ")},
		{assertion.Number(1_000_000), text("1000000")},
		{assertion.Number(1e-7), text("0.0000001")},
		{assertion.Boolean(true), text("true"), text("TRUE")},
		{text("Straße"), text("STRASSE"), text("ſtrasse")},
		{text("ΣΟΦΟΣ"), text("σοφος"), text("σοφοσ")},
		{text("ﬁne Ⅳ"), text("FINE iv")},
		{text("データ"), text("ﾃﾞｰﾀ")},
		{text("É"), text("e\u0301")},
		{text(""), text(" \n")},
	} {
		for _, v := range same[1:] {
			if Fold(v) != Fold(same[0]) {
				t.Errorf("%q (%q) is not %q (%q)", v, Fold(v), same[0], Fold(same[0]))
			}
		}
	}
	for _, other := range [][2]assertion.ObjectValue{
		{assertion.Number(3.1), text("3.10")}, {assertion.Number(7), text("007")}, {assertion.Number(1), assertion.Boolean(true)}, {assertion.Number(1000), text("1e3")},
		{text("10²"), text("102")}, {text("1½"), text("11/2")}, {text("1½"), text("11⁄2")}, {text("H₂O"), text("H2O")}, {text("1①"), text("11")}, {text("2ⁿ"), text("2n")},
		{text("1㋀"), text("11月")}, {text("5º"), text("5o")}, {text("glp1"), text("glp 1")}, {text("e"), text("é")},
	} {
		if Fold(other[0]) == Fold(other[1]) {
			t.Errorf("%q is %q", other[0], other[1])
		}
	}
}

// No character stands for digits beside others' but a digit of another form.
func TestFoldKeepsDigitsApart(t *testing.T) {
	for c := rune(0x80); c <= unicode.MaxRune; c++ {
		plain := norm.NFKC.String(string(c))
		if plain == string(c) || unicode.IsSpace(c) {
			continue
		}
		around := "1" + string(c) + "1"
		if fold := foldText(around); foldText(fold) != fold {
			t.Errorf("%U: %q folds on to %q", c, fold, foldText(fold))
		} else if strings.ContainsAny(plain, "0123456789") && !unicode.IsDigit(c) && fold == foldText("1"+plain+"1") {
			t.Errorf("%U: %q is %q", c, around, fold)
		}
	}
}

func TestFoldOfSpellings(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		words := rapid.SliceOfN(rapid.StringMatching(`[a-z0-9.%-]{1,8}`), 1, 5).Draw(t, "words")
		want := strings.Join(words, " ")
		for i, word := range words {
			switch rapid.IntRange(0, 2).Draw(t, "form") {
			case 1:
				words[i] = strings.ToUpper(word)
			case 2:
				words[i] = strings.Map(func(c rune) rune { return c - '!' + '！' }, word)
			}
		}
		space := rapid.SampledFrom([]string{" ", "  ", "\t", "\u00a0", "\u3000 "}).Draw(t, "space")
		if got := foldText(space + strings.Join(words, space)); got != want {
			t.Fatalf("%q, want %q", got, want)
		}
	})
}

func checkFoldEach(t rapid.TB, s string) {
	t.Helper()
	if got, ok := foldEach(s); ok && got != foldUnicode(s) {
		t.Fatalf("%+q folds to %+q, but character by character to %+q", s, foldUnicode(s), got)
	}
}

func TestFoldingEachCharacterIsFoldingTheText(t *testing.T) {
	for c := range rune(0x20001) {
		if !unicode.Is(unicode.Unified_Ideograph, c) || c%64 == 0 { // those are all alike
			// Marks, vowels and sound marks combine with the characters before it.
			checkFoldEach(t, strings.ReplaceAll("%É%ᄀ%가%か% %%", "%", string(c)))
		}
	}
	tricky := rapid.SampledFrom(strings.Split("e|É|\u0301|\u0345|ᄀ|ᅡ|가|ㅏ|ｶ|ﾞ|，|İ|ß|ς|²| |\t|\u3000|\x00|େ|ା|\xff|й", "|"))
	rapid.Check(t, func(t *rapid.T) {
		checkFoldEach(t, strings.Join(rapid.SliceOfN(rapid.OneOf(tricky, rapid.StringN(1, 1, -1)), 0, 6).Draw(t, "text"), ""))
	})
}

func TestOrdinaryScriptsAreFoldedByCharacter(t *testing.T) {
	for _, s := range []string{"São Paulo – Čáslav", "Нижний Новгород", "北京首都国际机场，２号", "مطار أبوظبي", "인천 국제공항", "fine 😀"} {
		if _, ok := foldEach(s); !ok {
			t.Errorf("%q takes the slow way", s)
		}
	}
}
