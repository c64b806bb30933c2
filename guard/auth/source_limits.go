package auth

import (
	"fmt"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/series"
)

// maxShownSources is how many of a key's sources a refusal names. A batch may get a thousand refusals.
const maxShownSources = 10

// The fields that refusals of SourceLimits name.
const (
	FieldSource = "source_hash"
	FieldClass  = "source_class"
)

// SourceLimits say which sources a limited API key speaks for, and up to which class. Refusals have the code
// out_of_scope. Where they name a source, they take it as words of a sentence, such as a name in quotes.
type SourceLimits struct {
	key    *assertion.APIKey
	listed map[assertion.Hash]bool
}

// SourceLimitsOf returns the limits of a key, or nil if it has none.
func SourceLimitsOf(key *assertion.APIKey) *SourceLimits {
	if !key.Limited() {
		return nil
	}

	l := &SourceLimits{key: key, listed: map[assertion.Hash]bool{}}
	for _, name := range key.ListedSources() {
		l.listed[assertion.SourceNamed(name)] = true
		l.listed[assertion.SourceNamed(assertion.MatchesOf+name)] = true // where a job notes how it has matched the source's records
	}
	return l
}

// Lists reports whether a source is on the key's list, or Learn has found it under a prefix. A key without limits lists none.
func (l *SourceLimits) Lists(source assertion.Hash) bool { return l != nil && l.listed[source] }

// Learn lists the source that has a name, if a prefix of the key covers that. The hash is made from the name, so no
// name can stand for another source.
func (l *SourceLimits) Learn(name string) {
	if l.hasPrefixOf(name) {
		l.listed[blake3.Sum256([]byte(name))] = true
	}
}

// Covers is Lists for a caller who can look up the name of a source. It changes nothing, so it is safe for concurrent use.
func (l *SourceLimits) Covers(source assertion.Hash, nameOf func(assertion.Hash) string) bool {
	if l == nil || l.listed[source] || !l.key.SourcePrefixes {
		return l.Lists(source)
	}

	name := nameOf(source)
	return l.hasPrefixOf(name) && blake3.Sum256([]byte(name)) == source
}

func (l *SourceLimits) hasPrefixOf(name string) bool {
	return l.key.HasPrefixOf(strings.TrimPrefix(name, assertion.MatchesOf))
}

// MayCite reports whether a source is on the key's list, or the key has none.
func (l *SourceLimits) MayCite(source assertion.Hash) bool {
	return l.key.Sources == nil || l.listed[source]
}

// CheckClass refuses a class above the key's. what is that which has the class, such as "this claim".
func (l *SourceLimits) CheckClass(what string, class assertion.SourceClass) error {
	highest := l.key.MaxClass
	if highest == nil || class.Tier() >= highest.Tier() {
		return nil
	}
	return fault.OutOfScope(FieldClass, fmt.Sprintf("%s may use no class above %s, and %s has the class %s", l.holder(), highest, what, class),
		fmt.Sprintf("use the class %s or a weaker one, or ask an administrator to raise the key's limit", highest))
}

// RefuseCitation is the refusal of something that cites a source which MayCite does not allow.
func (l *SourceLimits) RefuseCitation(what, source string) error {
	fix := "check the spelling, or ask an administrator to add the source to the key"
	if l.key.SourcePrefixes {
		fix = "give the source by its name, since a hash alone matches no prefix; " + fix
	} else if strings.Contains(l.sourcesText(), `*"`) {
		fix = "the * is literal in this key; to make it a prefix, an administrator sets the list again with stemectl keys update KEY --source 'PREFIX*'"
	}
	return fault.OutOfScope(FieldSource, fmt.Sprintf("%s may cite only %s, and %s cites %s", l.holder(), l.sourcesText(), what, source), fix)
}

// RefuseUnlisted is the refusal of what only a key that lists a source may do with it. action has the
// source in it, as in `record an edition of "FDA label"`.
func (l *SourceLimits) RefuseUnlisted(action string) error {
	allowed := "lists no source"
	if l.key.Sources != nil {
		allowed = "lists only " + l.sourcesText()
	}
	return fault.OutOfScope(FieldSource, fmt.Sprintf("%s %s, so it may not %s", l.holder(), allowed, action),
		"use another key, or ask an administrator to add the source to this one")
}

func (l *SourceLimits) holder() string {
	switch {
	case l.key.Name != "":
		return "the API key " + series.Quote(l.key.Name)
	case l.key.ID != "":
		return "the API key " + l.key.ID
	}
	return "the API key"
}

func (l *SourceLimits) sourcesText() string {
	return alternatives(l.key.ListedSources(), maxShownSources)
}

// DescribeSourceLimits says what a key may cite, as in `may cite only "FDA label", in any class`. It names all of its sources.
func DescribeSourceLimits(key *assertion.APIKey) string {
	sources := "any source"
	if key.Sources != nil {
		sources = "only " + alternatives(*key.Sources, assertion.MaxKeySources) + ","
	}

	if key.MaxClass == nil {
		return "may cite " + sources + " in any class"
	}
	return "may cite " + sources + " in classes up to " + key.MaxClass.String()
}

func alternatives(names []string, most int) string {
	var words []string
	for _, name := range names[:min(len(names), most)] {
		words = append(words, series.Quote(name))
	}
	if len(names) > most {
		words = append(words, fmt.Sprintf("%d more", len(names)-most))
	}
	return series.Join(words, "or")
}
