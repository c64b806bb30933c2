package measure

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// loosen removes the accents, punctuation and spaces from a folded text. Spaces have to go too,
// because a hyphen may stand for one (Paulo-Guarulhos) or for none (e-mail). A text that has
// nothing else stays as it is.
func (r *Reader) loosen(folded string) string {
	if r.kind == assertion.TypeCode {
		return LooseCode(folded)
	}

	text := withoutAccents(folded)
	if !r.asInVersion5 && strings.ContainsAny(folded, "×+0") {
		text = []rune(digitGroups.ReplaceAllStringFunc(strings.ReplaceAll(string(text), "×", "x"), withoutGaps))
	}
	out := make([]rune, 0, len(text))
	for i := 0; i < len(text); {
		end := i
		for end < len(text) && isSeparator(text[end]) {
			end++
		}
		if end == i {
			out, i = append(out, text[i]), i+1
			continue
		}
		out, i = append(out, []rune(meaningOf(text[:i], string(text[i:end]), text[end:]))...), end
	}
	if len(out) == 0 {
		return folded
	}
	return string(out)
}

// LooseCode removes the spaces, brackets and inner hyphens from a code. A hyphen at either end may be a sign, as in
// A- and -3, so it stays. A code that has nothing else stays as it is.
func LooseCode(code string) string {
	isGap := func(c rune) bool { return unicode.IsSpace(c) || strings.ContainsRune("()[]{}", c) }
	isHyphen := func(c rune) bool { return unicode15.Is(unicode.Pd, c) }

	joined := strings.Join(strings.FieldsFunc(code, isGap), "")
	inner := strings.TrimFunc(joined, isHyphen)
	if inner == "" {
		return code
	}
	return strings.Replace(joined, inner, strings.Join(strings.FieldsFunc(inner, isHyphen), ""), 1)
}

// digitGroups matches a number with all the groups of digits that follow it.
var digitGroups = regexp.MustCompile(`(\+[ (\[]*)?\d([ ()\[\]-]*\d|[.,:/]\d)*`)

// withoutGaps removes the spaces, hyphens and brackets from a long number that begins with + or 0. No quantity is
// written like that, so its groups only help the eye. A number with any other mark stays as it is.
func withoutGaps(number string) string {
	const leastDigits = 7
	if number[0] != '+' && number[0] != '0' || strings.ContainsAny(number, ".,:/") {
		return number
	}
	joined := strings.Join(strings.FieldsFunc(number, isSeparator), "")
	if len(strings.TrimPrefix(joined, "+")) < leastDigits {
		return number
	}
	return joined
}

// isSeparator reports whether a character is a space or punctuation. Unicode counts per cent
// signs as punctuation, and some apostrophes as letters or symbols.
func isSeparator(c rune) bool {
	return c == ' ' || unicode15.IsPunct(c) && !strings.ContainsRune("%‰‱٪", c) || strings.ContainsRune("`´ʹʻʼʽʾʿ\u00ad\u200b", c)
}

// meaningOf returns what must be kept of the separators between two parts of a text.
func meaningOf(before []rune, separators string, after []rune) string {
	var left, right rune // zero at the ends of the text
	if len(before) > 0 {
		left = before[len(before)-1]
	}
	if len(after) > 0 {
		right = after[0]
	}
	if unicode15.IsNumber(left) && unicode15.IsNumber(right) { // 1.5, 1/5, 1 5
		if marks := strings.ReplaceAll(separators, " ", ""); marks != "" {
			return marks
		}
		return " "
	}
	var kept string
	switch first := separators[0]; {
	case first == '#' && unicode15.IsLetter(left) && (right == 0 || separators != "#"), // C#
		separators == "-" && right == 0 && isShortWord(before),                                    // the grade A-
		(first == '\'' || first == '"') && unicode15.IsNumber(left) && !unicode15.IsLetter(right): // 5' and 5"
		kept = separators[:1]
	case separators == "-" && left == 'e' && len(before) > 1 && unicode15.IsNumber(before[len(before)-2]) && unicode15.IsNumber(right):
		return "-" // 1e-5
	}
	if !unicode15.IsNumber(right) && !unicode15.Is(unicode.Sc, right) {
		return kept
	}
	// A mark that touches a word, as in A-3 and No.5, does not belong to the number.
	if unicode15.IsLetter(left) || unicode15.IsMark(left) {
		separators = separators[strings.IndexByte(separators+" ", ' '):]
	}
	separators, fraction := strings.CutSuffix(separators, ".")
	if strings.HasSuffix(separators, "-") || left == 0 && separators == "- " {
		kept += "-"
	}
	if fraction {
		kept += "0."
	}
	return kept
}

// isShortWord reports whether a text ends in a word of one to three letters.
func isShortWord(text []rune) bool {
	n := 0
	for n < len(text) && n < 4 && unicode15.IsLetter(text[len(text)-1-n]) {
		n++
	}
	return 0 < n && n < 4
}

// withoutAccents removes the marks from Latin and Greek letters, and writes all dashes and quotes
// in ASCII. In other scripts a mark makes another letter or is a vowel, as in й, が and कि. The
// exceptions are ё and the stress marks of Cyrillic, which writers are free to leave out.
func withoutAccents(s string) []rune {
	out := make([]rune, 0, len(s))
	var base rune // the last character that is no mark
	for _, c := range s {
		if unicode15.Is(unicode.Mn, c) {
			if stress := c == '\u0301' && unicode15.Is(unicode.Cyrillic, base); !stress && !unicode15.In(base, unicode.Latin, unicode.Greek) {
				out = append(out, c)
			}
			continue
		}
		base = c
		if c > unicode.MaxASCII && unicode15.In(c, unicode.Latin, unicode.Greek) {
			c = []rune(unicode15.NFD(string(c)))[0]
		}
		switch {
		case c <= unicode.MaxASCII:
			out = append(out, c)
		case plainForms[c] != "":
			out = append(out, []rune(plainForms[c])...)
		case unicode15.Is(unicode.Pd, c):
			out = append(out, '-')
		default:
			out = append(out, c)
		}
	}
	return out
}

// plainForms are for the characters that Unicode does not divide into a letter and an accent.
var plainForms = map[rune]string{
	'æ': "ae", 'œ': "oe", 'ø': "o", 'ł': "l", 'đ': "d", 'ð': "d", 'þ': "th", 'ħ': "h", 'ı': "i", 'ŧ': "t", 'ё': "е",
	'−': "-", '’': "'", '‘': "'", '′': "'", '”': `"`, '“': `"`, '″': `"`,
}
