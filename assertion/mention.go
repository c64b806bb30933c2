package assertion

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

const nameContext = "stemedb 2026 erased name v1"

// NameHash recognises a name without holding it. Whoever guesses the name can confirm it.
type NameHash struct {
	// Hash and Length, in bytes, are those of the name's folded words.
	Hash   Hash `json:"hash"`
	Length int  `json:"length"`
}

// HashName returns the same hash for names that differ only in case, accents on Latin
// letters, spaces and punctuation.
func HashName(name string) NameHash {
	folded, _ := foldWords(name)
	return NameHash{Hash: hashContent(nameContext, folded), Length: len(folded)}
}

// NameMatcher finds names in texts as whole words: jane_doe is in "Jane Doe's file" and
// in "jane.doe@example.org", but not in "Jane Doerr".
type NameMatcher struct {
	names, exceptions nameSet
}

// NewNameMatcher returns a matcher of some names.
func NewNameMatcher(names ...NameHash) *NameMatcher {
	m := new(NameMatcher)
	for _, name := range names {
		m.names.add(name)
	}
	return m
}

// Except makes the matcher ignore a name where it is a part of this longer one.
func (m *NameMatcher) Except(longer NameHash) { m.exceptions.add(longer) }

// escapes are those of URLs, and those of JSON whose letters would join the next word.
var escapes = regexp.MustCompile(`%[[:xdigit:]]{2}|\\[bfnrt]|\\u00[01][[:xdigit:]]`)

// Mentions reports whether a text has one of the names, as it stands or unescaped.
func (m *NameMatcher) Mentions(text string) bool {
	if text == "" || m.names.longest == 0 {
		return false
	}
	if m.mentions(text) {
		return true
	}
	return strings.ContainsAny(text, `%\`) && m.mentions(escapes.ReplaceAllStringFunc(text, func(escape string) string {
		if plain, err := url.PathUnescape(escape); err == nil && plain != escape {
			return plain
		}
		return " "
	}))
}

func (m *NameMatcher) mentions(text string) bool {
	folded, words := foldWords(text)
	found := m.names.find(folded, words)
	if len(found) == 0 {
		return false
	}
	excepted := m.exceptions.find(folded, words)
	for _, name := range found {
		for len(excepted) > 0 && excepted[0].end <= name.start {
			excepted = excepted[1:]
		}
		if !slices.ContainsFunc(excepted, name.within) {
			return true
		}
	}
	return false
}

// wordSpan is one or more words of a folded text.
type wordSpan struct{ start, end int }

func (s wordSpan) within(longer wordSpan) bool {
	return s != longer && longer.start <= s.start && s.end <= longer.end
}

type nameSet struct {
	byLength map[int]map[Hash]bool
	longest  int
}

func (s *nameSet) add(name NameHash) {
	if s.byLength == nil {
		s.byLength = map[int]map[Hash]bool{}
	}
	if s.byLength[name.Length] == nil {
		s.byLength[name.Length] = map[Hash]bool{}
	}
	s.byLength[name.Length][name.Hash] = true
	s.longest = max(s.longest, name.Length)
}

// find returns the runs of words that are in the set, ordered by their start.
func (s *nameSet) find(folded []byte, words []wordSpan) (found []wordSpan) {
	for i, first := range words {
		for _, last := range words[i:] {
			run := folded[first.start:last.end]
			if len(run) > s.longest {
				break
			}
			if hashes := s.byLength[len(run)]; hashes != nil && hashes[hashContent(nameContext, run)] {
				found = append(found, wordSpan{first.start, last.end})
			}
		}
	}
	return found
}

// foldWords joins the words of a text in lower case and without accents. A space stays
// between two digits, so that 1-11 differs from 11-1.
func foldWords(text string) (folded []byte, words []wordSpan) {
	folded = make([]byte, 0, len(text))
	inWord, previous := false, rune(0)
	for _, r := range norm.NFKC.String(text) {
		mark, alone := false, false
		if r >= utf8.RuneSelf {
			if unicode.Is(unicode.Latin, r) {
				r, _ = utf8.DecodeRuneInString(norm.NFD.String(string(r)))
			}
			mark = unicode.IsMark(r)
			// No space marks the end of a name in these scripts, so each character is a word.
			alone = unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul,
				unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.So)
		}
		switch {
		case mark && unicode.Is(unicode.Latin, previous):
			continue
		case !mark && !alone && !unicode.IsLetter(r) && !unicode.IsDigit(r):
			inWord = false
			continue
		case !inWord || alone:
			if unicode.IsDigit(previous) && unicode.IsDigit(r) {
				folded = append(folded, ' ')
			}
			words = append(words, wordSpan{start: len(folded)})
		}
		folded = utf8.AppendRune(folded, unicode.ToLower(unicode.ToUpper(r)))
		words[len(words)-1].end = len(folded)
		inWord, previous = !alone, r
	}
	return folded, words
}
