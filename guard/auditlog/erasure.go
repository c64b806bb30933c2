package auditlog

import (
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// KeptQuery is the query string of a read as the audit keeps it. A search by value, recall or context loses its
// words: they are often a whole message, which must not reach the copy for a log collector.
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

// Erased says what a cluster has erased, and what it still has.
type Erased struct {
	// Erasures are the parts of all erasures.
	Erasures []*assertion.Erasure
	// Index and At are the log index and the Unix time of the last one. A read is earlier if either says so,
	// because an audit may have outlived the log that its indexes refer to.
	Index, At uint64
	// Routes are the patterns of the API's paths, such as /v1/subjects/{name}.
	Routes []string
	// HasClaims reports whether any claim has a subject, or a predicate. The other half of the question is empty.
	HasClaims func(assertion.Question) bool
}

// ErasureRedactor removes all that a reader has worded from the records of earlier reads, since nobody can tell
// which of it is about what was erased. A later record loses only what has an erased name, or a word of one.
// A subject and a predicate that have claims always stay. So do the route, the time and the hashes of the
// claims, and who asked, unless that is an erased person.
func ErasureRedactor(erased Erased) Redactor {
	var names, words []assertion.NameHash
	for _, e := range erased.Erasures {
		names = append(names, e.Names...)
		words = append(words, e.Words...)
	}
	r := redactor{Erased: erased, names: assertion.NewNameMatcher(names...), namesAndWords: assertion.NewNameMatcher(slices.Concat(names, words)...)}
	return r.redact
}

type redactor struct {
	Erased
	names, namesAndWords *assertion.NameMatcher
}

// generatedID is the form of the request ids that a node makes. A client may put any words into its own.
var generatedID = regexp.MustCompile(`^[0-9a-f]{32}$`)

func (r redactor) redact(data []byte) []byte {
	var record v1.AuditRecord
	readable := json.Unmarshal(data, &record) == nil // what cannot be read is not kept
	earlier := record.Index < r.Index || record.AskedAt < r.At
	kept := record
	kept.Path = r.path(record.Path, earlier)
	kept.Query = r.query(record.Query, earlier)
	if !generatedID.MatchString(record.RequestID) && !r.keeps("", record.RequestID, earlier) {
		kept.RequestID = assertion.ErasedText
	}
	if r.names.MentionsPerson(record.KeyID) {
		kept.KeyID = assertion.ErasedText
	}
	if readable && kept.Path == record.Path && kept.Query == record.Query && kept.RequestID == record.RequestID && kept.KeyID == record.KeyID {
		return data
	}
	data, _ = json.Marshal(kept) // texts, numbers and hashes always encode
	return data
}

// keeps reports whether a parameter stays.
func (r redactor) keeps(name, value string, earlier bool) bool {
	switch {
	case !earlier && !r.hasErasedName(name, value):
		return true
	case value == "":
		return false
	case name == "subject":
		return r.HasClaims(assertion.Question{Subject: value})
	case name == "predicate":
		return r.HasClaims(assertion.Question{Predicate: value})
	}
	return false
}

// hasErasedName finds a name that is too short to be searched for only in the place of a subject.
func (r redactor) hasErasedName(parameter, value string) bool {
	return r.namesAndWords.Mentions(value) || parameter == "subject" && r.namesAndWords.Is(value)
}

// query leaves out whole parameters, because a reader can make up their names too, and marks that at the end.
func (r redactor) query(rawQuery string, earlier bool) string {
	pairs := strings.FieldsFunc(rawQuery, func(c rune) bool { return c == '&' })
	var kept []string
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		if plain, err := url.QueryUnescape(value); err == nil {
			value = plain
		}
		if r.keeps(name, value, earlier) {
			kept = append(kept, pair)
		}
	}
	if len(kept) == len(pairs) {
		return rawQuery
	}
	return strings.Join(append(kept, assertion.ErasedText), "&")
}

// path treats the variable part of a path as a subject, and returns the pattern of the route if that cannot stay.
func (r redactor) path(path string, earlier bool) string {
	if slices.Contains(r.Routes, path) {
		return path
	}
	pattern := assertion.ErasedText
	variable := path
	for _, route := range r.Routes {
		before, rest, varies := strings.Cut(route, "{")
		_, after, _ := strings.Cut(rest, "}")
		part, begins := strings.CutPrefix(path, before)
		part, ends := strings.CutSuffix(part, after)
		if varies && begins && ends && len(part) < len(variable) {
			pattern = route
			variable = part
		}
	}
	if r.keeps("subject", variable, earlier) {
		return path
	}
	return pattern
}
