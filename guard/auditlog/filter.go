package auditlog

import (
	"net/url"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// Filter selects reads. The zero value selects all, and a gap passes every filter.
type Filter struct {
	// Readers are the ids of API keys and persons.
	Readers []string `json:"readers,omitempty"`
	// Subjects are the names of a subject, or a prefix that ends in *.
	Subjects []string `json:"subjects,omitempty"`
	// Claims are those on the Subjects. MoreClaims says that they are not all.
	Claims     []assertion.Hash `json:"claims,omitempty"`
	MoreClaims bool             `json:"more_claims,omitempty"`
	// Outsiders are the API keys whose prefix has always kept them from the Subjects.
	Outsiders []string `json:"outsiders,omitempty"`
}

type matcher struct {
	Filter
	claims map[assertion.Hash]bool
}

func newMatcher(f Filter) matcher {
	m := matcher{f, map[assertion.Hash]bool{}}
	for _, claim := range f.Claims {
		m.claims[claim] = true
	}
	return m
}

// mark reports whether a read passes, and notes in it if it only may have covered the subject.
func (m matcher) mark(read *v1.AuditRecord) bool {
	if read.Gap != nil {
		return true
	}
	if len(m.Readers) > 0 && !slices.ContainsFunc(m.Readers, func(id string) bool { return strings.EqualFold(id, read.KeyID) }) {
		return false
	}
	if len(m.Subjects) == 0 || slices.ContainsFunc(read.Claims, func(claim assertion.Hash) bool { return m.claims[claim] }) {
		return true
	}

	asked := askedFor(read)
	if m.anySubject(asked, Covers) {
		return true
	}

	citesPart := sendsMoreThanItCites(read) || len(read.Claims) >= v1.MaxAuditedClaims || m.MoreClaims && len(read.Claims) > 0
	inReach := len(asked) == 0 || m.anySubject(asked, Overlap)
	read.MayCover = (citesPart && inReach || read.FollowedReferences) && !slices.Contains(m.Outsiders, read.KeyID)
	return read.MayCover
}

func (m matcher) anySubject(asked []string, related func(subject, asked string) bool) bool {
	return slices.ContainsFunc(m.Subjects, func(subject string) bool {
		return slices.ContainsFunc(asked, func(name string) bool { return related(subject, name) })
	})
}

// sendsMoreThanItCites reports whether a read may have shown values whose claims its record lacks. A stream is
// recorded before it ends, and groups, previews and impacts show values without their claims.
func sendsMoreThanItCites(read *v1.AuditRecord) bool {
	params, _ := url.ParseQuery(read.Query) // the pairs that can be read are enough
	switch read.Path {
	case "/v1/table", "/v1/export", "/v1/watch", "/v1/log/records":
		return true
	case "/v1/verdicts":
		return params.Has("by") || params.Has("where") || params.Has(assertion.ErasedText)
	case "/v1/decisions/report":
		return params.Get("preview") != "false" || params.Has("prefer")
	}
	return strings.HasPrefix(read.Path, "/v1/sources/") && strings.HasSuffix(read.Path, "/impact")
}

// askedFor returns the subjects and prefixes that a request has named.
func askedFor(read *v1.AuditRecord) (names []string) {
	for _, route := range []string{"/v1/subjects/", "/v1/concepts/"} {
		if name, found := strings.CutPrefix(read.Path, route); found {
			return []string{unicode15.NFC(name)}
		}
	}
	if strings.HasPrefix(read.Path, "/v1/audit/") { // a search for who has read it
		return nil
	}

	params, _ := url.ParseQuery(read.Query) // the pairs that can be read are enough
	for _, name := range params["entity"] {
		names = append(names, unicode15.NFC(strings.TrimSpace(name)))
	}

	subject := unicode15.NFC(params.Get("subject"))
	switch {
	case len(names) > 0 || subject == "":
		return names
	case read.Path == "/v1/table" && params.Get("exact") != "true", read.Path == "/v1/find", read.Path == "/v1/verdicts": // these take it for a prefix
		return []string{strings.TrimSuffix(subject, "*") + "*"}
	}
	return []string{subject}
}

// Covers reports whether a pattern is a name, or ends in * and has a prefix of it.
func Covers(pattern, name string) bool {
	prefix, isPrefix := strings.CutSuffix(pattern, "*")
	return name == pattern || isPrefix && strings.HasPrefix(name, prefix)
}

// Overlap reports whether some name fits two patterns.
func Overlap(a, b string) bool { return Covers(a, b) || Covers(b, a) }
