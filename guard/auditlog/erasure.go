package auditlog

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// KeptQuery is the query string of a read as the audit keeps it. A search by value, recall or context loses its
// words: they are often a message that is stored only afterwards, so no erasure of it could find them here.
func KeptQuery(path, rawQuery string) string {
	if path != "/v1/search" {
		return rawQuery
	}
	values, _ := url.ParseQuery(rawQuery) // the pairs that can be read are enough
	if !slices.Contains([]string{"value", "recall", "context"}, values.Get("by")) || !values.Has("q") {
		return rawQuery
	}
	values.Del("q")
	return values.Encode()
}

// ErasureRedactor blanks what was asked in audit records that mention an erased name or cite
// an erased claim, the parts of an erased name in what was searched for, and the address of an
// erased person who asked. The time and the hashes of the claims stay.
func ErasureRedactor(erasures []*assertion.Erasure) Redactor {
	var names, words []assertion.NameHash
	claims := map[assertion.Hash]bool{}
	for _, e := range erasures {
		names, words = append(names, e.Names...), append(words, e.Words...)
		for _, claim := range e.Claims {
			claims[claim] = true
		}
	}
	matcher, parts := assertion.NewNameMatcher(names...), assertion.NewNameMatcher(words...)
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
		if matcher.MentionsPerson(record.KeyID) {
			record.KeyID, changed = assertion.ErasedText, true
		}
		if query, found := withoutParts(record.Query, parts); found {
			record.Query, changed = query, true
		}
		if query := KeptQuery(record.Path, record.Query); query != record.Query { // version 0.3 kept all of it
			record.Query, changed = query, true
		}
		if changed {
			data, _ = json.Marshal(record) // texts, numbers and hashes always encode
		}
		return data
	}
}

// nameParameters are those in which a reader gives a subject or searches for one.
var nameParameters = []string{"subject", "subject_prefix", "after_subject", "name", "prefix", "q"}

// asksFor reports whether a query has one of the names in the place of a subject. That finds
// those which are too short to be searched for.
func asksFor(rawQuery string, names *assertion.NameMatcher) bool {
	values, _ := url.ParseQuery(rawQuery) // the pairs that can be read are enough
	return slices.ContainsFunc(nameParameters, func(parameter string) bool {
		return slices.ContainsFunc(values[parameter], names.Is)
	})
}

// withoutParts blanks the parts of names in the words of a search, and a subject that is such
// a part. The rest stays, because Jane Smith may share a word with the erased Jane Doe.
func withoutParts(rawQuery string, parts *assertion.NameMatcher) (_ string, found bool) {
	values, _ := url.ParseQuery(rawQuery)
	for _, parameter := range nameParameters {
		for i, value := range values[parameter] {
			texts, isPart := []string{value}, parts.Is
			if parameter == "q" {
				texts, isPart = strings.Fields(value), parts.Mentions
			}
			for j, text := range texts {
				if text != assertion.ErasedText && isPart(text) {
					texts[j], found = assertion.ErasedText, true
					values[parameter][i] = strings.Join(texts, " ")
				}
			}
		}
	}
	return values.Encode(), found
}
