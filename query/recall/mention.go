package recall

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
)

const (
	// shortValue is the length up to which a value, such as 2 or no, occurs in many passages by chance.
	shortValue = 2
	// shortName is the length up to which a part of a name, such as Dr or New, does not stand for the whole.
	shortName = 3
	// groupDigits is how many digits follow a separator of thousands.
	groupDigits = 3
	// codeDigits is the number of digits from which a value seldom occurs for another reason.
	codeDigits = 4
)

// personal are the words by which a sentence speaks of the user.
var personal = []string{" i ", " my ", " we ", " our ", " you ", " your "}

// bareAnswers are values that reveal nothing without their question.
var bareAnswers = []string{" yes ", " true ", " false ", " none "}

// numberWords leave out "one", which is mostly no number.
var numberWords = map[string]string{
	"2": "two", "3": "three", "4": "four", "5": "five", "6": "six", "7": "seven",
	"8": "eight", "9": "nine", "10": "ten", "11": "eleven", "12": "twelve",
}

// mention holds the words by which a sentence would name a value.
type mention struct {
	// phrases are the value as it is stored, and then other ways to write it.
	phrases []string
	// numberWord is the word for a small number.
	numberWord string
	// parts are the words of a longer name that may stand for it, as Corolla does for Toyota Corolla.
	parts []string
}

func mentionOf(value assertion.ObjectValue, predicate, scope string) mention {
	if _, isBoolean := value.Boolean(); isBoolean { // is_vegan = true is put as "vegan"
		words := substance(predicate)
		return mention{phrases: []string{phraseOf(strings.Join(words[max(len(words)-1, 0):], ""))}}
	}
	text := display.Value(value)
	if name, isReference := value.Reference(); isReference {
		text = strings.TrimPrefix(name, scope)
	}
	words := wordsOf(text)
	if len(words) == 2 && len(words[0]) > shortValue && !strings.ContainsFunc(words[0], unicode.IsLetter) {
		text = words[0] // "640 euros" may be put as €640
	}
	m := mention{phrases: []string{phraseOf(text)}, numberWord: numberWords[text]}
	for _, spelling := range otherSpellings(text) {
		m.phrases = append(m.phrases, phraseOf(spelling))
	}
	if len(words) > 1 && !slices.ContainsFunc(words, func(word string) bool { return !nameOrNumber(word) }) {
		m.parts = slices.DeleteFunc(words, func(word string) bool {
			return len(word) <= shortName || !strings.ContainsFunc(word, unicode.IsLetter)
		})
	}
	return m
}

// otherSpellings returns how people write a date, a time or a large number that a model has stored in its standard form.
func otherSpellings(text string) (spellings []string) {
	if date, err := time.Parse(time.DateOnly, text); err == nil {
		for _, day := range []string{strconv.Itoa(date.Day()), ordinal(date.Day())} {
			for _, month := range []string{date.Format("January"), date.Format("Jan")} {
				spellings = append(spellings, day+" "+month, day+" of "+month, month+" "+day)
			}
		}
		return spellings
	}
	if clock, err := time.Parse("15:04", text); err == nil {
		return []string{strings.TrimPrefix(text, "0"), clock.Format("3:04 pm"), clock.Format("3:04pm")}
	}
	if _, err := strconv.ParseUint(text, 10, 64); err != nil || len(text) <= groupDigits {
		return nil
	}
	for at := len(text) - groupDigits; at > 0; at -= groupDigits {
		text = text[:at] + "," + text[at:]
	}
	return []string{text}
}

func ordinal(day int) string {
	switch day {
	case 1, 21, 31:
		return strconv.Itoa(day) + "st"
	case 2, 22:
		return strconv.Itoa(day) + "nd"
	case 3, 23:
		return strconv.Itoa(day) + "rd"
	}
	return strconv.Itoa(day) + "th"
}

// hasPhrase reports whether one of the phrases occurs in what was said.
func (m mention) hasPhrase(said string) bool {
	return slices.ContainsFunc(m.phrases, func(phrase string) bool { return strings.Contains(said, phrase) })
}

// namedIn reports whether what was said has the whole value. A short one counts only in a sentence about
// the user or the question, and the word for a number only beside a word of the predicate.
func (m mention) namedIn(said, subject, predicate string) bool {
	if m.numberWord != "" && strings.Contains(said, " "+m.numberWord+" ") && vocabularyOf(predicate).occursIn(said) {
		return true
	}
	size := len(strings.TrimSpace(m.phrases[0]))
	if size == 0 || !m.hasPhrase(said) {
		return false
	}
	if size > shortValue {
		return true
	}
	isPersonal := slices.ContainsFunc(personal, func(word string) bool { return strings.Contains(said, word) })
	return isPersonal || vocabularyOf(subject, predicate).occursIn(said)
}

// Names reports whether a passage has the value of a claim word for word, or as people write a date or a number. A short
// value or a bare answer counts beside a word of the predicate, and a short one also in a reply to a message about it.
func Names(said, claim *assertion.Claim, isReply bool) bool {
	p := passage{Claim: said}
	words := phraseOf(withoutSpeaker(said.Object.String()))
	m := mentionOf(claim.Object, claim.Predicate, p.scope())

	size := len(strings.TrimSpace(m.phrases[0]))
	distinctive := (isReply || size > shortValue) && !slices.Contains(bareAnswers, m.phrases[0])
	return size > 0 && m.hasPhrase(words) && (distinctive || vocabularyOf(claim.Predicate).occursIn(words))
}

// Restates is Names for a passage that must be about the claim: it also has a word of the predicate, unless the value
// is a code, such as a PIN or a phone number.
func Restates(said, claim *assertion.Claim) bool {
	digits := 0
	for _, r := range display.Value(claim.Object) {
		if unicode.IsDigit(r) {
			digits++
		}
	}

	words := phraseOf(withoutSpeaker(said.Object.String()))
	return Names(said, claim, false) && (digits >= codeDigits || vocabularyOf(claim.Predicate).occursIn(words))
}

// partsIn returns the parts of the name that are among some words, with their capitals.
func (m mention) partsIn(words []string) (found []string) {
	for _, part := range m.parts {
		if slices.Contains(words, part) {
			found = append(found, part)
		}
	}
	return found
}
