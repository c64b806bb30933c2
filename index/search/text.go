package search

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/snowballstem"
	"github.com/blevesearch/snowballstem/english"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// plainLetters spells the lower-case letters that Unicode does not decompose.
var plainLetters = strings.NewReplacer(
	"ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l", "đ", "d", "ð", "d", "þ", "th", "ı", "i", "ς", "σ")

// stopWords carry the grammar of a question in English, Korean or Arabic. They are indexed, since
// they occur in names, but do not select hits by themselves.
var stopWords = func() map[string]bool {
	english := strings.Fields(`a about an and any anything are as at be been by can could did do does
		for from had has have he her him his how i if in into is it its know known many me much my of on or our please s
		she should so tell than that the their them there these they this those to was we were what when where
		which who whom whose why will with would you your`)
	set := map[string]bool{}
	for _, word := range slices.Concat(english, koreanParticles, arabicStopWords()) {
		set[word] = true
	}
	return set
}()

// tokenize splits a text into words without accents, keeping their case. A decimal number is one
// token, and so is a run of characters in a script that is written without spaces.
func tokenize(text string) (tokens []string) {
	tokens = slices.Grow(tokens, min(len(text)/2, strings.Count(text, " ")+1))
	// Most words are only ASCII letters and digits between spaces, and so are tokens as they stand.
	start := 0
	for i := 0; i <= len(text); i++ {
		switch {
		case i == len(text) || text[i] == ' ':
			if start < i {
				tokens = append(tokens, text[start:i])
			}
			start = i + 1
		case 'a' <= text[i]|0x20 && text[i]|0x20 <= 'z', '0' <= text[i] && text[i] <= '9':
		case text[i] >= utf8.RuneSelf:
			return appendTokens(tokens, text[start:])
		default:
			word, _, _ := strings.Cut(text[start:], " ")
			tokens = appendTokens(tokens, word)
			i = start + len(word)
			start = i + 1
		}
	}
	return tokens
}

// appendTokens applies the rules of tokenize to each character of a text.
func appendTokens(tokens []string, text string) []string {
	ascii := !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
	var runes []rune
	if ascii {
		runes = []rune(text)
	} else {
		runes = decomposed(text)
	}
	token := make([]rune, 0, 32)
	written := spaced // the script of the token
	end := func(at int) {
		switch {
		case len(token) == 0:
		case ascii: // saves a copy
			tokens = append(tokens, text[at-len(token):at])
		case !slices.ContainsFunc(token, unusual):
			tokens = append(tokens, string(token))
		default:
			tokens = append(tokens, unicode15.NFC(string(token)))
		}
		token = token[:0]
	}
	for i, r := range runes {
		switch {
		case (r == '\u3099' || r == '\u309a') && len(token) > 0: // these marks tell パ from バ and ハ
			token = append(token, r)
		case unusual(r) && unicode15.In(r, unicode.Inherited, unicode.Cf): // accents and joiners
		case unusual(r) && unicode15.Is(unicode.So, r):
			end(i)
			tokens = append(tokens, string(r))
		case commonScript(r) != spaced, unicode15.IsLetter(r), unicode15.IsNumber(r), unicode15.IsMark(r),
			r == '.' && i > 0 && i+1 < len(runes) && unicode15.IsDigit(runes[i-1]) && unicode15.IsDigit(runes[i+1]):
			if s := scriptOf(r); s != written {
				end(i)
				written = s
			}
			token = append(token, r)
		case (r == '+' || r == '#') && written == spaced && len(token) > 0 && len(token) < 3 && unicode15.IsLetter(token[0]) &&
			(i+1 == len(runes) || scriptOf(runes[i+1]) != spaced || !unicode15.In(runes[i+1], unicode.Letter, unicode.Number)): // C++ and C# are not C
			token = append(token, r)
		default:
			end(i)
		}
	}
	end(len(runes))
	return tokens
}

// unusual reports whether a character has to be looked up in Unicode's tables.
func unusual(r rune) bool { return r >= utf8.RuneSelf && commonScript(r) == spaced }

// decomposed returns a text in the form NFKD, except that Korean syllables stay whole.
func decomposed(text string) []rune {
	runes := make([]rune, 0, utf8.RuneCountInString(text))
	for text != "" {
		end := strings.IndexFunc(text, func(r rune) bool { return commonScript(r) != spaced })
		if end < 0 {
			end = len(text)
		}
		if end > 0 {
			for _, r := range unicode15.NFKD(text[:end]) {
				runes = append(runes, r)
			}
		}
		text = text[end:]
		if text != "" {
			r, size := utf8.DecodeRuneInString(text)
			runes, text = append(runes, r), text[size:]
		}
	}
	return runes
}

// maxCompound is the length above which a token is taken for a hash or an encoding.
const maxCompound = 31

// compoundParts splits a token such as maxHTTPRetries or 500mg; nil if it is one word.
func compoundParts(token string) (parts []string) {
	if len(token) > maxCompound && strings.ContainsFunc(token, unicode15.IsDigit) {
		return nil
	}
	runes, start := []rune(token), 0
	for i := 1; i < len(runes); i++ {
		before, r := runes[i-1], runes[i]
		endsAcronym := unicode15.IsUpper(before) && i+2 < len(runes) && unicode15.IsLower(runes[i+1])
		if unicode15.IsUpper(r) && (unicode15.IsLower(before) || endsAcronym) ||
			unicode15.IsLetter(before) && unicode15.IsDigit(r) || unicode15.IsDigit(before) && unicode15.IsLetter(r) {
			parts, start = append(parts, string(runes[start:i])), i
		}
	}
	if parts == nil {
		return nil
	}
	return append(parts, string(runes[start:]))
}

// fold removes the case of a token.
func fold(token string) string {
	token = unicode15.Lower(token)
	if utf8.RuneCountInString(token) == len(token) {
		return token
	}
	return plainLetters.Replace(token)
}

// nameKey is what is left of a name without case, accents and separators.
func nameKey(tokens []string) string { return fold(strings.Join(tokens, "")) }

// stem reduces a folded word by the English Snowball stemmer, or by the Arabic one.
func stem(word string) string {
	switch s := scriptOfToken(word); {
	case s == arabic:
		return arabicStem(word)
	case s != spaced, len(word) > maxCompound, !alphabetic(word):
		return word
	}
	env := snowballstem.NewEnv(word)
	english.Stem(env)
	return env.Current()
}

// relatives returns the stems that differ from a word's by an ending that the stemmer leaves
// on short words: own and owner, treat and treatment, expire and expiry.
func relatives(word string) (stems []string) {
	const shortest = 3
	root := stem(word)
	if len(root) < shortest || !alphabetic(word) {
		return nil
	}
	for _, ending := range []string{"er", "or", "ment", "ion", "i"} {
		if base, ok := strings.CutSuffix(root, ending); ok && len(base) >= shortest {
			stems = append(stems, base, base+"e")
		} else {
			stems = append(stems, strings.TrimSuffix(root, "e")+ending)
		}
	}
	return stems
}

func alphabetic(word string) bool { return !strings.ContainsFunc(word, unicode15.IsNumber) }

// allowedEdits is how many typing errors a word or name key may contain. Numbers are
// never corrected, nor is a script without spaces, in which another order is another word.
func allowedEdits(word string) int {
	switch n := utf8.RuneCountInString(word); {
	case n < 3, len(word) > maxTermBytes, !strings.ContainsFunc(word, unicode15.IsLetter), scriptOfToken(word).gramSize() > 0:
		return 0
	case n < 8, n > maxCompound: // the automaton for two edits of a long text is slow to build
		return 1
	}
	return 2
}

// truncate cuts a text to at most limit bytes, between two characters.
func truncate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "")
}
