package rows

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// withoutPlaceholders returns what a record of a source has for the predicates of "code" or "equal", in the form in which it is compared.
// A placeholder is left out, unless the source's mapping says itself what is missing in that column.
func (m *Matching) withoutPlaceholders(s *source, t texts, predicates []string) []string {
	known := make(texts, len(predicates))
	for _, predicate := range predicates {
		for _, text := range t[predicate] {
			if s.ownMissing[predicate] || !m.isPlaceholder(predicate, text) && !m.isPlaceholder(predicate, m.canonical(predicate, text)) {
				known[predicate] = append(known[predicate], text)
			}
		}
	}
	return m.equated(known, predicates)
}

// isPlaceholder reports whether a text such as N/A stands for a missing value. More marks count in a shared code than in answers.
func (m *Matching) isPlaceholder(predicate, text string) bool {
	if slices.Contains(m.code, predicate) {
		return measure.IsMissing(text, measure.InSharedCodes)
	}
	return m.readers[predicate].Unknown(assertion.Text(text))
}

// codes returns what a record of a source has for each predicate of "code".
func (m *Matching) codes(s *source, t texts) []string { return m.withoutPlaceholders(s, t, m.code) }

// mustEqual returns what it has for each predicate of "equal".
func (m *Matching) mustEqual(s *source, t texts) []string {
	return m.withoutPlaceholders(s, t, m.equal)
}

// isCode reports whether a predicate is compared as a code, and not by its words.
func (m *Matching) isCode(predicate string) bool {
	return slices.Contains(m.code, predicate) && !slices.Contains(m.by, predicate)
}
