package search

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// All terms share one dictionary, and their first byte says what they are: a small batch
// then builds one automaton instead of one for each field. A change of the terms or of the
// text analysis needs a new formatVersion.
const (
	termSubject    = "0" // the exact subject
	termPath       = "1" // each prefix of the subject that ends in a path separator
	termPredicate  = "2" // the exact predicate
	termDescribed  = "3" // the name of the predicate's description
	termSource     = "4"
	termAgent      = "5"
	termClass      = "6"
	termCommitted  = "7" // when a claim was stored
	termVocabulary = "8" // a word before stemming, for the correction of typing errors
	termStated     = "9" // the timestamp of a claim
	termValue      = "=" // the fold of a value
	termNumber     = "#" // predicate, then an exact number or time
	termLow        = "[" // predicate, then the lower end of a range
	termHigh       = "]" // predicate, then its upper end

	flagPartial    = "!p" // not all claims were read
	flagAllValues  = "!w" // it is partial, but the sums have supplied all values. Earlier versions neither set nor need it.
	flagRecounting = "!r" // it may be incomplete, since it was read while the store had no sums because of a change of keys
	flagJoined     = "!j" // the question has other names
	flagDisputable = "!d" // its status may be other than Unanimous
	flagSettled    = "!s"
	flagAgentName  = "!a" // it is the name that a signing key has given itself
	flagVectors    = "!v" // it has vectors or an embedding
	flagUnembedded = "!u" // it waits for its embedding
	flagSupplement = "!+" // it is no question, but a supplement to one or its summary (supplements.go)
	flagRefused    = "!x" // the embedding service refused its text
	// Documents that version 0.10 has written lack these two at first (unit_flags.go).
	flagAmount = "!m" // a number among its values has a unit, or counts something
	flagNoUnit = "!n" // one has no unit, or only the word for what it counts

	pathSeparators = ":/"
	maxTermBytes   = 128
)

// field is a kind of text by which a question is found.
type field struct {
	name string
	// stems begins the terms of its words, keys those of whole texts; "" if it has none.
	stems, keys string
	weight      float64
	// shared marks texts that belong to no one subject, which a scoped key may not read.
	shared bool
}

var (
	fieldSubject        = &field{name: "subject", stems: "s", keys: "S", weight: 1}
	fieldAlias          = &field{name: "alias", stems: "a", keys: "A", weight: 0.95, shared: true}
	fieldPredicate      = &field{name: "predicate", stems: "p", keys: "P", weight: 1}
	fieldPredicateAlias = &field{name: "alias", stems: "o", keys: "O", weight: 0.95}
	fieldValue          = &field{name: "value", stems: "v", keys: "V", weight: 0.65}
	fieldDescription    = &field{name: "description", stems: "d", weight: 0.6}
	fieldCitation       = &field{name: "source", stems: "c", weight: 0.3}
	fieldTitle          = &field{name: "source", stems: "t", weight: 0.3, shared: true}

	allFields = []*field{
		fieldSubject, fieldAlias, fieldPredicate, fieldPredicateAlias, fieldValue, fieldDescription, fieldCitation, fieldTitle,
	}
)

// fieldText is one text of a question.
type fieldText struct {
	field *field
	text  string
}

// knownWords remembers the terms of up to maxKnownWords tokens of each field, because stemming is most
// of the work of analysing a text.
type knownWords map[*field]map[string][]string

const maxKnownWords = 10_000

func (p fieldText) appendTerms(terms []string, words knownWords) []string {
	tokens := tokenize(p.text)
	if p.field.keys != "" && len(tokens) > 0 {
		terms = append(terms, p.field.keys+bounded(nameKey(tokens)))
	}
	switch p.field {
	case fieldSubject:
		terms = append(terms, termSubject+p.text)
	case fieldPredicate:
		terms = append(terms, termPredicate+p.text)
	}
	if words[p.field] == nil {
		words[p.field] = map[string][]string{}
	}
	known := words[p.field]
	for _, token := range tokens {
		before := len(terms)
		if n := scriptOfToken(token).gramSize(); n > 0 {
			terms = p.field.appendGrams(p.field.appendGrams(terms, token, n), token, n-1)
		} else if of, ok := known[token]; ok {
			terms = append(terms, of...)
		} else {
			terms = p.field.appendWords(terms, token)
			if len(known) < maxKnownWords && len(token) <= maxCompound && alphabetic(token) {
				known[strings.Clone(token)] = slices.Clone(terms[before:]) // the token may be part of a long text
			}
		}
	}
	return terms
}

func (f *field) appendGrams(terms []string, run string, n int) []string {
	for _, gram := range grams(run, n) {
		terms = append(terms, f.stems+bounded(gram))
	}
	return terms
}

func (f *field) appendWords(terms []string, token string) []string {
	for _, word := range append(compoundParts(token), token) {
		word = fold(word)
		terms = append(terms, f.stems+bounded(stem(word)))
		for _, form := range storedForms(word) {
			terms = append(terms, f.stems+bounded(form))
		}
		if allowedEdits(word) > 0 && alphabetic(word) && !stopWords[word] {
			terms = append(terms, termVocabulary+word)
		}
	}
	return terms
}

// bounded replaces the end of a long text by a hash.
func bounded(text string) string {
	if len(text) <= maxTermBytes {
		return text
	}
	sum := blake3.Sum256([]byte(text))
	return text[:maxTermBytes/4] + string(sum[:8])
}

func sortableUint(n uint64) string {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], n)
	return string(b[:])
}

// numberTerm sorts as the number does, among the terms of one kind and predicate.
func numberTerm(kind, predicate string, n float64) string {
	bits := math.Float64bits(math.Abs(n)) | 1<<63
	if n < 0 {
		bits = ^bits
	}
	return kind + predicate + "\x00" + sortableUint(bits)
}

// sourceTerm is shorter than the hash, since nearly every claim may have a source of its own.
func sourceTerm(source assertion.Hash) string {
	return termSource + sortableUint(hashOf(string(source[:])))
}
