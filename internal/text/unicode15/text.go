package unicode15

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// GraphemeJoiner is what the normal forms insert after 30 combining marks in a row.
const GraphemeJoiner = norm.GraphemeJoiner

// cut splits a text around its first character that 15.0 lacks. If there is none, before is the whole text.
func cut(s string) (before, unknown, after string) {
	for i, r := range s {
		if r >= utf8.RuneSelf && !has(r) {
			end := i + utf8.RuneLen(r)
			return s[:i], s[i:end], s[end:]
		}
	}
	return s, "", ""
}

// convertKnown converts each run of characters that 15.0 has, and keeps the others as they are.
func convertKnown(s string, convert func(string) string) string {
	known, unknown, rest := cut(s)
	if unknown == "" {
		return convert(s)
	}

	var out strings.Builder
	out.Grow(len(s))
	for known != "" || unknown != "" {
		out.WriteString(convert(known))
		out.WriteString(unknown)
		known, unknown, rest = cut(rest)
	}
	return out.String()
}

// NFC returns the composed normal form of a text, which is the one that is signed.
func NFC(s string) string { return convertKnown(s, norm.NFC.String) }

// NFD returns the decomposed normal form of a text.
func NFD(s string) string { return convertKnown(s, norm.NFD.String) }

// NFKC is NFC that also replaces compatibility characters, such as ﬁ.
func NFKC(s string) string { return convertKnown(s, norm.NFKC.String) }

// NFKD is NFD that also replaces compatibility characters.
func NFKD(s string) string { return convertKnown(s, norm.NFKD.String) }

// IsNFC reports whether a text is in NFC.
func IsNFC(s string) bool {
	for s != "" {
		known, _, rest := cut(s)
		if norm.NFC.QuickSpanString(known) < len(known) && !norm.NFC.IsNormalString(known) { // the quick check allocates nothing
			return false
		}
		s = rest
	}
	return true
}

// firstProperties returns what NFKC knows of the first character of a text.
func firstProperties(s string) norm.Properties {
	if r, _ := utf8.DecodeRuneInString(s); !has(r) {
		return norm.Properties{}
	}
	return norm.NFKC.PropertiesString(s)
}

// Decomposition returns the compatibility decomposition of the first character of a text, or nil if it has none.
// Hangul syllables count as having none. The text must not be empty, and the result must not be changed.
func Decomposition(s string) []byte { return firstProperties(s).Decomposition() }

// BoundaryBefore reports whether the first character of a text never combines with what precedes it. The text must not be empty.
func BoundaryBefore(s string) bool { return firstProperties(s).BoundaryBefore() }

// Lower is strings.ToLower.
func Lower(s string) string { return strings.Map(ToLower, s) }

// Upper is strings.ToUpper.
func Upper(s string) string { return strings.Map(ToUpper, s) }

var caseFolder = cases.Fold()

// Fold applies full case folding, by which ß equals ss.
func Fold(s string) string { return convertKnown(s, caseFolder.String) }

// ForRegexp returns a text in which classes such as \pL match what they matched in 15.0. All offsets are
// those of s, so take the matched parts from s.
func ForRegexp(s string) string {
	var changed []byte
	for i, r := range s {
		other := standIn(r)
		if other == r {
			continue
		}

		if changed == nil {
			changed = []byte(s)
		}
		utf8.EncodeRune(changed[i:], other)
	}

	if changed == nil {
		return s
	}
	return string(changed)
}

// Quote is strconv.Quote, which escapes the characters that it does not know.
func Quote(s string) string {
	known, unknown, rest := cut(strconv.Quote(s))
	if unknown == "" {
		return known
	}

	var out strings.Builder
	for known != "" || unknown != "" {
		out.WriteString(known)
		out.WriteString(strings.Trim(strconv.QuoteToASCII(unknown), `"`))
		known, unknown, rest = cut(rest)
	}
	return out.String()
}
