package recall

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/query/find"
)

// stemRunes is how many letters two words must share to be taken for forms of one.
const stemRunes = 4

// fillers add nothing to what a sentence states. Negations and words such as "on" and "off" do.
var fillers = strings.Fields(`a about again also am an and any are as at be been by can did do does for had has have
	i in is it its just m me my now of our please re s so still that the this to ve was we were what with you your`)

// sentence matches one sentence with its closing punctuation. A full stop within a number or a name ends none.
var sentence = regexp.MustCompile(`(?s)\S.*?([.!?؟]+(\s+|$)|[。！？]+|\n|$)`)

// wordsOf returns the words of a text as they are written. In scripts without spaces, each letter is a word.
func wordsOf(text string) []string {
	var spaced strings.Builder
	for _, r := range text {
		switch {
		case r >= utf8.RuneSelf && unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai):
			spaced.WriteString(" " + string(r) + " ")
		case unicode.In(r, unicode.L, unicode.M, unicode.N, unicode.So):
			spaced.WriteRune(r)
		default:
			spaced.WriteByte(' ')
		}
	}
	return strings.Fields(spaced.String())
}

// phraseOf returns the words of a text in lower case, each between spaces, so that one phrase contains
// another only as whole words.
func phraseOf(text string) string {
	return " " + strings.ToLower(strings.Join(wordsOf(text), " ")) + " "
}

// substance returns the words of a text without the fillers.
func substance(text string) []string {
	return slices.DeleteFunc(wordsOf(text), func(word string) bool { return slices.Contains(fillers, strings.ToLower(word)) })
}

// nameOrNumber reports whether a word begins with a capital or has a digit.
func nameOrNumber(word string) bool {
	first, _ := utf8.DecodeRuneInString(word)
	return unicode.IsUpper(first) || strings.ContainsFunc(word, unicode.IsDigit)
}

// vocabulary is a set of words, whatever their case and their endings.
type vocabulary map[string]bool

func vocabularyOf(texts ...string) vocabulary {
	v := vocabulary{}
	for _, text := range texts {
		for _, word := range substance(text) {
			v[stem(word)] = true
		}
	}
	return v
}

// askedFor returns the words of a query, or of the parts that matter in a long one.
func askedFor(text string) vocabulary { return vocabularyOf(search.Gist(text)) }

func (v vocabulary) has(word string) bool { return v[stem(word)] }

func (v vocabulary) includes(other vocabulary) bool {
	for word := range other {
		if !v[word] {
			return false
		}
	}
	return true
}

func (v vocabulary) occursIn(text string) bool { return slices.ContainsFunc(substance(text), v.has) }

func stem(word string) string {
	runes := []rune(strings.ToLower(word))
	if len(runes) <= stemRunes || strings.ContainsFunc(word, unicode.IsDigit) {
		return string(runes)
	}
	return string(runes[:stemRunes])
}

// withoutSpeaker returns what was said in a passage.
func withoutSpeaker(passage string) string { return passage[len(find.Speaker(passage)):] }

// onlyAsks reports whether every sentence of a passage ends in a question mark.
func onlyAsks(passage string) bool {
	// Splitting a passage into sentences costs more than reading it, and is rarely needed.
	if !endsInQuestionMark(passage) {
		return false
	}
	if !strings.ContainsAny(passage, ".!。！\n") {
		return true
	}
	sentences := sentence.FindAllString(withoutSpeaker(passage), -1)
	return len(sentences) > 0 && !slices.ContainsFunc(sentences, func(s string) bool { return !endsInQuestionMark(s) })
}

// relativeClause matches the beginning of a statement that looks like a question, such as "When I was young".
var relativeClause = regexp.MustCompile(`(?i)^(who|what|when|where|which|why|how) (i|we|you|he|she|they|it|my|our|a|an|the)\b`)

// onlyRequests is like onlyAsks, but also counts sentences without a question mark, such as "Remind me of the code."
func onlyRequests(passage string) bool {
	sentences := sentence.FindAllString(withoutSpeaker(passage), -1)
	return len(sentences) > 0 && !slices.ContainsFunc(sentences, func(s string) bool {
		beginning, _, _ := strings.Cut(s, ",")
		return !endsInQuestionMark(s) && (!find.Asks(beginning) || relativeClause.MatchString(s))
	})
}

func endsInQuestionMark(text string) bool {
	last, _ := utf8.DecodeLastRuneInString(strings.TrimSpace(text))
	return strings.ContainsRune("?？؟", last)
}

// questionsIn returns a passage without the sentences that ask nothing.
func questionsIn(passage string) string {
	sentences := sentence.FindAllString(withoutSpeaker(passage), -1)
	asking := slices.DeleteFunc(sentences, func(s string) bool { return !find.Asks(s) })
	return find.Speaker(passage) + strings.TrimSpace(strings.Join(asking, ""))
}
