package unicode15

import (
	"crypto/sha256"
	"encoding/hex"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// functions are those of this package, or those of Go that they replace.
type functions struct {
	is      func(*unicode.RangeTable, rune) bool
	in      func(rune, ...*unicode.RangeTable) bool
	classes []func(rune) bool
	cases   []func(rune) rune
	texts   []func(string) string
	isNFC   func(string) bool
	first   func(string) (decomposition []byte, boundary bool)
	matched func(string) string
}

var ours = functions{
	is: Is, in: In,
	classes: []func(rune) bool{IsLetter, IsUpper, IsLower, IsMark, IsDigit, IsNumber, IsPunct},
	cases:   []func(rune) rune{ToLower, ToUpper},
	texts:   []func(string) string{NFC, NFD, NFKC, NFKD, Lower, Upper, Fold, Quote},
	isNFC:   IsNFC,
	first:   func(s string) ([]byte, bool) { return Decomposition(s), BoundaryBefore(s) },
	matched: ForRegexp,
}

var ofGo = functions{
	is: unicode.Is, in: unicode.In,
	classes: []func(rune) bool{unicode.IsLetter, unicode.IsUpper, unicode.IsLower, unicode.IsMark, unicode.IsDigit, unicode.IsNumber, unicode.IsPunct},
	cases:   []func(rune) rune{unicode.ToLower, unicode.ToUpper},
	texts: []func(string) string{norm.NFC.String, norm.NFD.String, norm.NFKC.String, norm.NFKD.String, strings.ToLower, strings.ToUpper,
		func(s string) string { return string(cases.Fold().Bytes([]byte(s))) }, strconv.Quote},
	isNFC: norm.NFC.IsNormalString,
	first: func(s string) ([]byte, bool) {
		p := norm.NFKC.PropertiesString(s)
		return p.Decomposition(), p.BoundaryBefore()
	},
	matched: func(s string) string { return s },
}

// tables are the categories and the scripts that the product asks about, and those that tell their parts apart.
var tables = []*unicode.RangeTable{
	unicode.Lu, unicode.Ll, unicode.Lt, unicode.Lm, unicode.Lo, unicode.Mn, unicode.Mc, unicode.Me, unicode.Nd, unicode.Nl, unicode.No,
	unicode.Pd, unicode.Po, unicode.Sc, unicode.Sm, unicode.So, unicode.Z, unicode.Cf, unicode.C,
	unicode.Latin, unicode.Greek, unicode.Cyrillic, unicode.Arabic, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul,
	unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.Inherited, unicode.Common,
}

var words = regexp.MustCompile(`[\pL\pN]+|\pC`)

func (f *functions) describeCharacter(b []byte, r rune) []byte {
	for _, table := range tables {
		b = strconv.AppendBool(b, f.is(table, r))
	}
	for _, class := range f.classes {
		b = strconv.AppendBool(b, class(r))
	}
	for _, toCase := range f.cases {
		b = utf8.AppendRune(b, toCase(r))
	}

	// The product takes these two from Go.
	b = strconv.AppendBool(strconv.AppendBool(b, unicode.IsSpace(r)), unicode.IsControl(r))
	b = strconv.AppendBool(b, f.in(r, unicode.Mn, unicode.Han))
	return f.describeText(b, string(r))
}

func (f *functions) describeText(b []byte, s string) []byte {
	for _, convert := range f.texts {
		b = append(append(b, convert(s)...), '|')
	}
	for _, span := range words.FindAllStringIndex(f.matched(s), -1) {
		b = append(append(b, s[span[0]:span[1]]...), '|')
	}

	decomposition, boundary := f.first(s)
	b = strconv.AppendBool(append(b, decomposition...), boundary)
	return strconv.AppendBool(b, f.isNFC(s))
}

// check compares the digest of some descriptions with that of Unicode 15.0. If Go has that version, each
// description must also equal the one by Go's own functions, which proves the digest.
func check(t *testing.T, count int, want string, describe func(f *functions, b []byte, i int) []byte) {
	t.Helper()
	digest := sha256.New()
	var got, plain []byte
	for i := range count {
		got = describe(&ours, got[:0], i)
		digest.Write(got)
		if unicode.Version != "15.0.0" {
			continue
		}

		plain = describe(&ofGo, plain[:0], i)
		if string(got) != string(plain) {
			t.Fatalf("input %#x:\n%+q, but Go says\n%+q", i, got, plain)
		}
	}

	if sum := hex.EncodeToString(digest.Sum(nil)[:8]); sum != want {
		t.Errorf("the digest is %s with Unicode %s, and %s with 15.0: find the characters that changed, and add them to standIn or otherCase",
			sum, unicode.Version, want)
	}
}

func TestEveryCodePointIsWhatItWasInUnicode15(t *testing.T) {
	t.Parallel()
	check(t, unicode.MaxRune+1, "da07018bf98c1c84", func(f *functions, b []byte, i int) []byte { return f.describeCharacter(b, rune(i)) })
}

// pools hold characters that act on their neighbours in some version of Unicode.
var pools = [][]rune{
	[]rune("aeAIsSkK1 \"\\ßİıſΣςɤƛʕÅéệﬁ½각\u1100\u1161\u11a8ガか\u3099\u034f\u0390\u1fd3"),
	[]rune("\u0301\u0307\u0323\u0316\u0327\u0334\u0344\u0345\u093c\u094d\u0f73\u0b47\u0b3e\U00010efd\U0001e08f\U0001171e"),
	// Unicode 15.1 to 17 added these: marks, letters that compose, capitals, compatibility characters and symbols.
	[]rune("\u0897\u1acf\u1add\u1aeb\U00010d69\U00010efa\U000113ce\U0001612f\U0001e5ee\U0001e6e3"),
	[]rune("\U000105d2\U000105c9\U00011382\U000113c9\U000113c2\U000113b8\U0001611e\U0001611f\U00016d63\U00016d67"),
	[]rune("\ua7cb\ua7dc\u1c89\U00010d50\ua7f1\U0001ccd6\U0001ccf0\U0001fae9\U0002ebf0\u20c1\u0378\ufdd0"),
}

// generatedText returns the same text for a seed in every run. Some have more than 30 marks in a row.
func generatedText(seed int) string {
	random := rand.NewPCG(uint64(seed), 15)
	below := func(n int) int { return int(random.Uint64() % uint64(n)) }

	var text strings.Builder
	for range 1 + below(8) {
		pool, count := pools[below(len(pools))], 1+below(2)
		if below(20) == 0 {
			count = 25 + below(15)
		}
		for range count {
			text.WriteRune(pool[below(len(pool))])
		}
	}
	return text.String()
}

func TestTextsAreWhatTheyWereInUnicode15(t *testing.T) {
	t.Parallel()
	check(t, 30_000, "5e9c94d6741a6e63", func(f *functions, b []byte, i int) []byte { return f.describeText(b, generatedText(i)) })
}

func TestLaterCharactersStayAsTheyAre(t *testing.T) {
	for _, c := range []struct {
		name       string
		convert    func(string) string
		text, want string
	}{
		{"a new mark is not reordered", NFC, "e\u0897\u0323e\u0301", "e\u0897\u0323é"},
		{"a new letter does not compose", NFC, "\U000105d2\u0307", "\U000105d2\u0307"},
		{"an outlined letter is no A", NFKC, "\U0001ccd6Ａ", "\U0001ccd6A"},
		{"an old letter has no new capital", Upper, "aɤ", "Aɤ"},
		{"a new capital has no small letter", Fold, "ß\ua7cb", "ss\ua7cb"},
		{"a new emoji is escaped", Quote, "é\U0001fae9\"", `"é\U0001fae9\""`},
		{"bad bytes keep their place", ForRegexp, "\xff\u0897\xe2\x82", "\xff\uffff\xe2\x82"},
		{"bad bytes are kept", NFC, "\xe2\x82\u0897e\u0301\xff", "\xe2\x82\u0897é\xff"},
	} {
		if got := c.convert(c.text); got != c.want {
			t.Errorf("%s: got %+q, want %+q", c.name, got, c.want)
		}
	}
}

func TestNormalTextAllocatesNothing(t *testing.T) {
	const text = "zürich 東京"
	allocations := testing.AllocsPerRun(10, func() {
		if !IsNFC(text) || NFC(text) != text || Lower(text) != text || ForRegexp(text) != text {
			t.Error("the text has changed")
		}
	})
	if allocations > 0 {
		t.Errorf("%v allocations", allocations)
	}
}
