package auditlog

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// ErasureRedactor blanks what was asked in audit records that mention an erased name or cite
// an erased claim. Who asked, when, and the hashes of the claims stay.
func ErasureRedactor(erasures []*assertion.Erasure) Redactor {
	var names []assertion.NameHash
	claims := map[assertion.Hash]bool{}
	for _, e := range erasures {
		names = append(names, e.Names...)
		for _, claim := range e.Claims {
			claims[claim] = true
		}
	}
	matcher := assertion.NewNameMatcher(names...)
	return func(data []byte) []byte {
		var record v1.AuditRecord
		changed := json.Unmarshal(data, &record) != nil // what cannot be read is not kept
		if slices.ContainsFunc(record.Claims, func(h assertion.Hash) bool { return claims[h] }) || asksFor(record.Query, matcher) {
			record.Query, changed = assertion.ErasedText, true
		}
		if subject, ok := strings.CutPrefix(record.Path, "/v1/subjects/"); ok && matcher.Is(subject) {
			record.Path, changed = assertion.ErasedText, true
		}
		for _, text := range []*string{&record.Path, &record.Query, &record.RequestID} {
			if matcher.Mentions(*text) {
				*text, changed = assertion.ErasedText, true
			}
		}
		if changed {
			data, _ = json.Marshal(record) // texts, numbers and hashes always encode
		}
		return data
	}
}

// asksFor reports whether a query has one of the names in the place of a subject. That finds
// those which are too short to be searched for.
func asksFor(rawQuery string, names *assertion.NameMatcher) bool {
	values, _ := url.ParseQuery(rawQuery) // the pairs that can be read are enough
	return slices.ContainsFunc([]string{"subject", "after_subject", "name", "prefix", "q"}, func(parameter string) bool {
		return slices.ContainsFunc(values[parameter], names.Is)
	})
}
