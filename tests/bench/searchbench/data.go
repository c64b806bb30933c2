package searchbench

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// A subject has ten of a hundred predicates. Half of the values are numbers; the others
// are two of 50,000 words, and commonWord.
const (
	questionsPerSubject = 10
	vocabulary          = 50_000
	commonWord          = "approved"
)

var (
	signer   = claimtest.Key("searchbench")
	topics   = strings.Fields("nausea delivery storage licence failure support import battery network payment")
	measures = strings.Fields("rate status cost owner limit region delay policy count vendor")
)

// queries make a text that finds a question.
var queries = []struct {
	name string
	text func(question uint64) string
}{
	{"a name", subject},
	{"a name with a typing error", func(q uint64) string { return subject(q)[:3] + "x" + subject(q)[4:] }},
	{"a value", func(q uint64) string { return strings.TrimSuffix(value(q).String(), " "+commonWord) }},
	{"two words", func(q uint64) string { return subject(q) + " " + topic(q) }},
	{"a whole question", func(q uint64) string { return fmt.Sprintf("What is the %s of %s?", predicate(q), subject(q)) }},
	{"a word in half of all questions", func(uint64) string { return commonWord }},
}

func scatter(n uint64) uint64 { return rand.NewPCG(n, n).Uint64() }

// word is pronounceable, and different for each n below 80 to the power of its syllables.
func word(n uint64, syllables int) string {
	const consonants, vowels = "bcdfghklmnprstvz", "aeiou"
	var letters []byte
	for n *= 2_654_435_761; len(letters) < 2*syllables; n /= 80 {
		letters = append(letters, consonants[n%16], vowels[n%80/16])
	}
	return string(letters)
}

func subject(q uint64) string   { return word(q/questionsPerSubject, 5) }
func topic(q uint64) string     { return topics[scatter(q)%uint64(len(topics))] }
func predicate(q uint64) string { return topic(q) + "_" + measures[q%questionsPerSubject] }

func value(n uint64) assertion.ObjectValue {
	random := scatter(^n)
	if n%2 == 0 {
		return assertion.Number(float64(random%1_000_000) / 10)
	}
	return assertion.Text(word(random%vocabulary, 4) + " " + word(random>>32%vocabulary, 4) + " " + commonWord)
}

// claim gives a question the nth value.
func claim(question, n uint64) *assertion.Assertion {
	a := &assertion.Assertion{
		Subject: subject(question), Predicate: predicate(question), Object: value(n), Confidence: 0.5,
		SourceClass: assertion.Observational, SourceHash: assertion.Text(subject(n)).Key(), Timestamp: 1_700_000_000,
	}
	a.Sign(signer, a.Timestamp)
	return a
}
