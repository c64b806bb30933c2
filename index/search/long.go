package search

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/RoaringBitmap/roaring/v2"
)

// A long message says what it wants at its end or at its beginning, and the rest is mostly something
// that was pasted in. So the sentences at its ends select the results, and its other words add little.
const (
	// maxShortBytes is up to where a text of few words is searched for as it is. Of a longer message,
	// so many bytes are read at either end.
	maxShortBytes = 8000
	sentenceWords = 20
	otherWords    = 32
	// closingSentences is how far from the end a question may stand, as before a greeting.
	closingSentences = 5
	// openingDamping applies to the first sentence if there is such a question.
	openingDamping = 0.7
	// maxWordBytes is where a word is cut that is reported as unmatched.
	maxWordBytes = 48
)

var sentenceEnd = regexp.MustCompile(`[.!?]+["'”’)]*\s|[。！？؟]|\n\s*\n`)

// ends returns the sentences at the ends of a long message. question is "" if it is the last one, or
// if there is none near the end, which asks then tells.
func ends(text string) (first, question, last string, asks bool) {
	var sentences []string
	start := 0
	for _, end := range append(sentenceEnd.FindAllStringIndex(text, -1), []int{0, len(text)}) {
		if sentence := text[start:end[1]]; len(tokenize(sentence)) > 0 {
			sentences = append(sentences, sentence)
		}
		start = end[1]
	}
	if len(sentences) == 0 {
		return "", "", "", false
	}
	first, last = sentences[0], sentences[len(sentences)-1]
	for _, sentence := range sentences[max(len(sentences)-closingSentences, 0):] {
		if strings.ContainsAny(sentence, "?？؟") {
			question, asks = sentence, true
		}
	}
	if question == last {
		question = ""
	}
	return first, question, last, asks
}

// withoutMiddle keeps at most so many bytes at either end of a text.
func withoutMiddle(text string, most int) string {
	if len(text) <= 2*most {
		return text
	}
	return strings.ToValidUTF8(text[:most]+"\n\n"+text[len(text)-most:], "")
}

// Gist is the part of a text whose meaning is searched for: all of a short one, and otherwise its
// closing question, or its first and last sentence.
func Gist(text string) string {
	const sentenceBytes = 250
	text = withoutMiddle(text, maxShortBytes)
	if len(text) <= 4*sentenceBytes && len(tokenize(text)) <= maxWords {
		return text
	}
	first, question, last, asks := ends(text)
	if asks || first == last {
		return withoutMiddle(cmp.Or(question, last, text), sentenceBytes)
	}
	return withoutMiddle(first, sentenceBytes) + withoutMiddle(last, sentenceBytes)
}

// chooseWords makes the words of a long message.
func (m *matcher) chooseWords(whole string) {
	text := withoutMiddle(whole, maxShortBytes)
	first, question, last, asks := ends(text)
	m.words = nil
	for _, sentence := range []string{question, last} {
		words := m.wordsOf(sentence, tokenize(sentence))
		m.words = append(m.words, words[max(len(words)-sentenceWords, 0):]...)
	}
	opening := m.wordsOf(first, tokenize(first))
	for _, w := range opening[:min(len(opening), sentenceWords)] {
		m.words = append(m.words, w)
		if asks {
			w.damping = openingDamping
		}
	}
	taken, frequency := map[string]bool{}, map[*word]uint64{}
	for _, w := range m.words {
		taken[w.text] = true
	}
	others := slices.DeleteFunc(m.wordsOf(text, distinct(tokenize(text))), func(w *word) bool {
		if !w.stop && !taken[w.text] {
			taken[w.text], frequency[w] = true, m.frequency(w.text)
		}
		return frequency[w] == 0
	})
	slices.SortStableFunc(others, func(a, b *word) int { return cmp.Compare(frequency[a], frequency[b]) })
	m.tooLong, others = len(whole) > 2*maxShortBytes || len(others) > otherWords, others[:min(len(others), otherWords)]
	for _, w := range others { // together they weigh as much as one word at most
		w.run, w.damping = "", 1-1/float64(max(len(others), 4))
	}
	m.words = append(m.words, others...)
	if len(m.words) == 0 { // it matches nothing, unlike a query without text
		m.words = []*word{{text: truncate(text, maxWordBytes), docs: roaring.New()}}
	}
}

// frequency is how often a word is stored within the scope.
func (m *matcher) frequency(text string) (n uint64) {
	root := bounded(stem(text))
	for _, f := range m.fields {
		n += m.snapshot.with(f.stems + root).AndCardinality(m.scope)
	}
	return n
}
