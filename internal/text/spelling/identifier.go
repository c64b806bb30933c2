package spelling

import (
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

var (
	// location matches a web address or a path, which may have spaces in it.
	location = regexp.MustCompile(`://|\\|^(?:~|\.\.?|[A-Za-z]:)?/|\S\.[a-z][a-z0-9]{1,4}$`)
	// dotted matches the name of a host or a file, but no abbreviation such as U.S.
	dotted = regexp.MustCompile(`[\pL\pN]\.\pL[\pL\pN]`)
	// idLike matches a word with a digit, with two capitals inside, or with a namespace and a separator.
	idLike = regexp.MustCompile(`\d|[a-z][A-Z].*[a-z][A-Z]|:.*[_-]`)
	// shortID matches a short word that has a digit, and a separator or two letters.
	shortID = regexp.MustCompile(`\d.*[_-]|[_-].*\d|\d.*\pL.*\pL|\pL.*\d.*\pL|\pL.*\pL.*\d`)
	// innerCapital matches a word whose case is no mere habit of writing.
	innerCapital = regexp.MustCompile(`^[^@]*[a-z]\d*[A-Z][^@]*$`)
)

// isAddress reports whether a word is an email address, a handle, a host, a file or a path.
func isAddress(word string) bool {
	return strings.ContainsAny(word, "@/") || strings.Contains(word, ".") && dotted.MatchString(unicode15.ForRegexp(word))
}

// isIdentifier reports whether a word is an address or an id. A short number with at most one letter, such as
// B12, is part of a name.
func isIdentifier(word string) bool {
	return isAddress(word) || len(word) > shortSubject && idLike.MatchString(word) || len(word) <= shortSubject && shortID.MatchString(unicode15.ForRegexp(word))
}

// HasIdentifier reports whether a name without its scope is or has an address, a path or an id. One
// that differs in a single mark, or in case, then stands for something else.
func HasIdentifier(name string) bool {
	return location.MatchString(name) || slices.ContainsFunc(strings.Split(name, " "), isIdentifier)
}

// Identifiers returns those in a name and its scope, or "". An erasure takes two names with the same Loose key
// for two people if both have some, and they differ. It would rather erase too much, so capitals count only
// inside an id. Blocks hold a hash of the result.
func Identifiers(name string) string {
	words := []string{name}
	if !strings.Contains(name, "://") {
		words = strings.FieldsFunc(name, func(r rune) bool { return r == ' ' || r == '/' })
	}
	words = slices.DeleteFunc(words, func(word string) bool { return !isIdentifier(word) })
	for i, word := range words {
		if !innerCapital.MatchString(word) {
			words[i] = unicode15.Lower(word)
		}
	}
	return strings.Join(words, " ")
}
