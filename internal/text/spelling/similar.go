package spelling

import (
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// minPart is the shortest text that counts as a part of a name.
const minPart = 3

// Nearest returns the names that are similar to asked, each once, the closest first.
func Nearest(asked string, names []string) []string {
	scores := map[string]float64{}
	var near []string
	for _, name := range names {
		if score := Similarity(asked, name); score > 0 && scores[name] == 0 {
			scores[name], near = score, append(near, name)
		}
	}
	slices.SortFunc(near, func(a, b string) int { return cmp.Or(cmp.Compare(scores[b], scores[a]), cmp.Compare(a, b)) })
	return near
}

// Similarity ranks name as a correction of asked, from 1 (equal) down to 0 (unrelated):
// another spelling, then typing errors, then one inside the other, then shared words.
func Similarity(asked, name string) float64 {
	if asked == name {
		return 1
	}
	if Loose(asked) == Loose(name) {
		return 0.95
	}
	asked, name = trimCommonPath(asked, name)
	short, long := Loose(asked), Loose(name)
	if len(short) > len(long) {
		short, long = long, short
	}
	a, b := []rune(short), []rune(long)
	for edits := 1; edits <= 2 && len(b) >= minPart*edits; edits++ {
		if within(a, b, edits) {
			return 0.95 - 0.1*float64(edits)
		}
	}
	if len(short) >= minPart && strings.Contains(long, short) {
		return 0.4 + 0.3*float64(len(short))/float64(len(long))
	}
	return 0.6 * sharedWords(words(asked), words(name))
}

// Typo reports whether two names are probably one with a typing error: they are one edit
// apart, and the edit is in a long word. Plan A and Plan B, or CVE-1 and CVE-2, are not.
func Typo(a, b string) bool { return typo(words(a), words(b)) }

func typo(wordsA, wordsB []string) bool {
	const minWord = 6
	if len(wordsA) != len(wordsB) {
		return false
	}
	typos := 0
	for i, word := range wordsA {
		if word == wordsB[i] {
			continue
		}
		x, y := []rune(word), []rune(wordsB[i])
		if max(len(x), len(y)) < minWord || strings.ContainsFunc(word+wordsB[i], isDigit) || !within(x, y, 1) {
			return false
		}
		typos++
	}
	return typos == 1
}

// OneSlip reports whether two different names of any length are one typing error apart, or differ only in what Loose
// ignores. A digit is no slip, since dose1 and dose2 are both meant.
func OneSlip(a, b string) bool {
	if a == b || !within([]rune(a), []rune(b), 1) && Loose(a) != Loose(b) {
		return false
	}

	notDigit := func(r rune) bool { return !isDigit(r) }
	return strings.Join(strings.FieldsFunc(a, notDigit), "") == strings.Join(strings.FieldsFunc(b, notDigit), "")
}

// Alike returns the other names that may mean the same as a new one. They have the same words,
// apart from a typing error, as in licence and license, or abbreviations, as in max-amount and
// maximum_amount.
func Alike(name string, names []string) (alike []string) {
	own := words(name)
	abbreviates := func(a, b string) bool {
		if len(a) > len(b) {
			a, b = b, a
		}
		return a == b || len(a) >= minPart && strings.HasPrefix(b, a) && !strings.ContainsFunc(b, isDigit) && (len(own) > 1 || len(b) == len(a)+1 && len(a) > minPart)
	}
	for _, other := range names {
		if theirs := words(other); other != name && len(own) > 0 && (slices.EqualFunc(own, theirs, abbreviates) || typo(own, theirs)) {
			alike = append(alike, other)
		}
	}
	return alike
}

// trimCommonPath drops the leading segments that both names have, so that names are not
// similar just because they share a namespace.
func trimCommonPath(a, b string) (string, string) {
	start := 0
	for i := 0; i < min(len(a), len(b))-1 && a[i] == b[i]; i++ {
		if a[i] == '/' || a[i] == ':' {
			start = i + 1
		}
	}
	return a[start:], b[start:]
}

// within reports whether a few insertions, deletions, substitutions or swaps of neighbours
// turn a into b. Its cost is linear in the length and exponential in edits.
func within(a, b []rune, edits int) bool {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	if len(a) == 0 || len(b) == 0 {
		return len(a)+len(b) <= edits
	}
	if edits == 0 {
		return false
	}
	edits--
	swapped := len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0]
	return swapped && within(a[2:], b[2:], edits) ||
		within(a[1:], b[1:], edits) || within(a[1:], b, edits) || within(a, b[1:], edits)
}

func words(name string) []string {
	return strings.FieldsFunc(strings.Map(base, name), func(r rune) bool {
		return !unicode15.IsLetter(r) && !unicode15.IsDigit(r) && !unicode15.IsMark(r)
	})
}

// sharedWords is the share of words that two names have in common, give or take a typing
// error; 0 if that is less than half of the words asked for.
func sharedWords(asked, name []string) float64 {
	const maxWords = 12 // bounds the pairs compared
	asked, name = asked[:min(len(asked), maxWords)], name[:min(len(name), maxWords)]
	shared := 0
	for _, word := range asked {
		matches := func(other string) bool {
			return word == other || len(word) > minPart+1 && within([]rune(word), []rune(other), 1)
		}
		if len(word) >= minPart && slices.ContainsFunc(name, matches) {
			shared++
		}
	}
	if shared == 0 || 2*shared < len(asked) {
		return 0
	}
	return float64(shared) / float64(max(len(asked), len(name)))
}
