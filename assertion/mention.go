package assertion

import (
	"bytes"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

const (
	nameContext = "stemedb 2026 erased name v1"
	// longName is the folded length, in bytes, from which a name rarely occurs by chance.
	longName = 6
)

// NameHash recognises a name without holding it. Whoever guesses the name can confirm it.
type NameHash struct {
	// Hash and Length, in bytes, are those of the name's folded words.
	Hash   Hash `json:"hash"`
	Length int  `json:"length"`
}

// HashName returns the same hash for names that differ only in case, accents on Latin
// letters, spaces and punctuation. In a short name a gap between letters counts: Ina is not "in a".
func HashName(name string) NameHash {
	folded, words := foldWords(name)
	return NameHash{Hash: hashWords(folded, words), Length: len(folded)}
}

// HashWords returns the hashes of those words of a name that could identify somebody by
// themselves. A name of one word has none.
func HashWords(name string) (hashes []NameHash) {
	folded, words := foldWords(name)
	for i, word := range words {
		if len(words) > 1 && distinctive(folded[word.start:word.end]) {
			hashes = append(hashes, NameHash{Hash: hashWords(folded, words[i:i+1]), Length: word.end - word.start})
		}
	}
	return hashes
}

// hashWords hashes consecutive words of a folded text.
func hashWords(folded []byte, words []wordSpan) Hash {
	if len(words) == 0 {
		return Hash{}
	}
	if run := folded[words[0].start:words[len(words)-1].end]; len(words) == 1 || len(run) >= longName {
		return hashContent(nameContext, run)
	}
	var spaced []byte
	for _, word := range words {
		before, _ := utf8.DecodeLastRune(spaced)
		after, _ := utf8.DecodeRune(folded[word.start:])
		if len(spaced) > 0 && unicode15.IsDigit(before) == unicode15.IsDigit(after) { // P-7 is P7
			spaced = append(spaced, ' ')
		}
		spaced = append(spaced, folded[word.start:word.end]...)
	}
	return hashContent(nameContext, spaced)
}

// distinctive reports whether a text that has a folded name is likely to mean it. Erasing the
// subject 42 must not erase everything that says 42.
func distinctive(name []byte) bool {
	const shortestWord = 3
	return len(name) >= longName || utf8.RuneCount(name) >= shortestWord && bytes.ContainsFunc(name, unicode15.IsLetter)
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

// Excepting returns a matcher of the same names with only these exceptions. m stays as it is.
func (m *NameMatcher) Excepting(longer ...NameHash) *NameMatcher {
	return &NameMatcher{names: m.names, exceptions: NewNameMatcher(longer...).names}
}

// Is reports whether a whole text is one of the names, however short.
func (m *NameMatcher) Is(text string) bool {
	if m.names.longest == 0 {
		return false
	}
	name := HashName(text)
	return name.Length > 0 && m.names.byLength[name.Length][name.Hash]
}

// MentionsPerson reports whether an actor is the address of a person with one of the names. The
// domain alone does not count: erasing a company must not hide who of its staff did what.
func (m *NameMatcher) MentionsPerson(actor string) bool {
	local, _, isAddress := strings.Cut(actor, "@")
	return isAddress && local != "" && (m.Is(actor) || m.Mentions(local))
}

// escapes are those of URLs, and those of JSON whose letters would join the next word.
var escapes = regexp.MustCompile(`%[[:xdigit:]]{2}|\\[bfnrt]|\\u00[01][[:xdigit:]]`)

// Mentions reports whether a text has one of the names, as it stands or unescaped. It ignores
// names of one or two letters, and numbers of up to five digits.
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
		for more, last := range words[i:] {
			run := folded[first.start:last.end]
			if len(run) > s.longest {
				break
			}
			if hashes := s.byLength[len(run)]; hashes != nil && distinctive(run) && hashes[hashWords(folded, words[i:i+more+1])] {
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
	for _, r := range unicode15.NFKC(text) {
		mark, alone := false, false
		if r >= utf8.RuneSelf {
			if unicode15.Is(unicode.Latin, r) {
				r, _ = utf8.DecodeRuneInString(unicode15.NFD(string(r)))
			}
			mark = unicode15.IsMark(r)
			// No space marks the end of a name in these scripts, so each character is a word.
			alone = unicode15.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul,
				unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.So)
		}
		switch {
		case mark && unicode15.Is(unicode.Latin, previous):
			continue
		case !mark && !alone && !unicode15.IsLetter(r) && !unicode15.IsDigit(r):
			inWord = false
			continue
		case !inWord || alone:
			if unicode15.IsDigit(previous) && unicode15.IsDigit(r) {
				folded = append(folded, ' ')
			}
			words = append(words, wordSpan{start: len(folded)})
		}
		folded = utf8.AppendRune(folded, unicode15.ToLower(unicode15.ToUpper(r)))
		words[len(words)-1].end = len(folded)
		inWord, previous = !alone, r
	}
	return folded, words
}
