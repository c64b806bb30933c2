package spelling

import (
	"net/url"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// shortSubject is the length in characters up to which case tells subjects apart, as in CO and Co.
const shortSubject = 5

var (
	webAddress = regexp.MustCompile(`(?i)://|^www\.\S+$|^([\w-]+\.)+([a-z]{2,}/\S*|com|org|net|edu|gov|io)$`)
	doi        = regexp.MustCompile(`(?i)^(?:doi:? ?|((?:https?://)?(?:dx\.|www\.)?doi\.org/))?(10\.\d{4,9}(?:\.\d+)*(?:/|%2f)\S+)$`)
)

// Same is equal for names that differ only in letter case or in the choice among space, _ and -.
// Addresses and evident paths stay as they are. What stands before a slash may be a mere scope.
func Same(name string) string {
	if webAddress.MatchString(name) {
		return name
	}
	return plainExcept(name, func(word string) bool { return isAddress(word[strings.LastIndexByte(word, '/')+1:]) })
}

// SameSubject is Same for subjects, in which ids stay as they are too. So does their scope: the given prefix,
// and whatever stands before the first slash. So does the rest, if it is short.
func SameSubject(name, prefix string) string {
	rest, inScope := strings.CutPrefix(name, prefix)
	if !inScope || location.MatchString(rest) || !strings.Contains(rest, " ") && isIdentifier(rest) {
		return name
	}
	return afterScope(name, prefix, func(rest string) string { return plainExcept(rest, isIdentifier) })
}

// SameInMemory is SameSubject in the scope of a memory, where the case of a short name's first letter does not
// matter either: a model writes user in one sentence and User in the next. CO is still not Co.
func SameInMemory(name, scope string) string {
	same := SameSubject(name, scope)
	rest, inScope := strings.CutPrefix(same, scope)
	if !inScope || rest == "" || utf8.RuneCountInString(rest) > shortSubject || HasIdentifier(rest) {
		return same
	}
	first, size := utf8.DecodeRuneInString(rest)
	return scope + string(lower(first)) + rest[size:]
}

func afterScope(name, prefix string, same func(string) string) string {
	scope := max(len(prefix), strings.IndexByte(name, '/')+1)
	if webAddress.MatchString(name) || utf8.RuneCountInString(name[scope:]) <= shortSubject {
		return name
	}
	return name[:scope] + same(name[scope:])
}

// Blocked returns the names of a question as erasures hash them. It is part of the log's format, so
// it keeps the rule of version 0.3, for which only web addresses were exact.
func Blocked(subject, predicate string) (string, string) {
	same := func(name string) string {
		if webAddress.MatchString(name) {
			return name
		}
		return plain(name)
	}
	return afterScope(subject, "", same), same(predicate)
}

func plain(name string) string {
	return strings.Map(func(r rune) rune {
		if r == '-' || strings.ContainsRune(blanks, r) {
			return ' '
		}
		return lower(r)
	}, name)
}

func plainExcept(name string, exact func(word string) bool) string {
	if location.MatchString(name) {
		return name
	}
	words := strings.Split(name, " ")
	for i, word := range words {
		if !exact(word) {
			words[i] = plain(word)
		}
	}
	return strings.Join(words, " ")
}

// SameSource is Same for sources, in which ids stay as they are too. It is equal for all ways to write one DOI.
func SameSource(name string) string {
	if id, ok := DOI(name); ok {
		return doiAddress + id
	}
	return plainExcept(name, isIdentifier)
}

const doiAddress = "https://doi.org/"

// DOI returns the DOI that a source is, in lower case. The source may be the bare DOI, have doi:
// in front, or be its address at doi.org.
func DOI(source string) (string, bool) {
	id, ok := writtenDOI(source)
	return unicode15.Lower(id), ok
}

func writtenDOI(source string) (string, bool) {
	match := doi.FindStringSubmatch(strings.TrimSpace(source))
	if match == nil {
		return "", false
	}
	id := match[2]
	if unescaped, err := url.PathUnescape(id); match[1] != "" && err == nil {
		id = unescaped
	}
	return id, true
}

// DOIForms returns the usual ways to write the DOI that a source is, or nil if it is none.
func DOIForms(source string) (forms []string) {
	id, ok := writtenDOI(source)
	if !ok {
		return nil
	}
	for _, id := range []string{id, unicode15.Lower(id), unicode15.Upper(id)} {
		for _, front := range []string{"", doiAddress, "doi:", "DOI:", "http://doi.org/", "https://dx.doi.org/", "http://dx.doi.org/"} {
			forms = append(forms, front+id)
		}
	}
	return forms
}
