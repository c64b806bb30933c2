package rows

import (
	"slices"

	"github.com/stemedb/stemedb/lens/measure"
)

// codes returns what a record of a source has for each predicate of "code", in the form in which codes are compared.
// A placeholder such as TBD is left out, unless the source's mapping says itself what is missing in that column.
func (m *Matching) codes(s *source, t texts) []string {
	isPlaceholder := func(text string) bool { return measure.IsMissing(text, measure.InSharedCodes) }

	codes := make(texts, len(m.code))
	for _, predicate := range m.code {
		for _, text := range t[predicate] {
			if s.ownMissing[predicate] || !isPlaceholder(text) && !isPlaceholder(m.canonical(predicate, text)) {
				codes[predicate] = append(codes[predicate], text)
			}
		}
	}
	return m.equated(codes, m.code)
}

// isCode reports whether a predicate is compared as a code, and not by its words.
func (m *Matching) isCode(predicate string) bool {
	return slices.Contains(m.code, predicate) && !slices.Contains(m.by, predicate)
}
