package spelling

import (
	"net/url"
	"regexp"
	"strings"
	"unicode/utf8"
)

// shortSubject is the length in characters up to which case tells subjects apart, as in CO and Co.
const shortSubject = 5

var (
	webAddress = regexp.MustCompile(`(?i)://|^www\.\S+$|^([\w-]+\.)+([a-z]{2,}/\S*|com|org|net|edu|gov|io)$`)
	doi        = regexp.MustCompile(`(?i)^(?:doi:? ?|((?:https?://)?(?:dx\.|www\.)?doi\.org/))?(10\.\d{4,9}(?:\.\d+)*(?:/|%2f)\S+)$`)
)

// Same is equal for names that differ only in letter case or in the choice among space, _ and -.
// A web address stays as it is.
func Same(name string) string {
	if webAddress.MatchString(name) {
		return name
	}
	return strings.Map(func(r rune) rune {
		if r == '-' || strings.ContainsRune(blanks, r) {
			return ' '
		}
		return lower(r)
	}, name)
}

// SameSubject is Same for subjects. Their scope stays as it is: the given prefix, and whatever
// stands before the first slash. So does the rest, if it is short.
func SameSubject(name, prefix string) string {
	if !strings.HasPrefix(name, prefix) || webAddress.MatchString(name) {
		return name
	}
	scope := max(len(prefix), strings.IndexByte(name, '/')+1)
	if utf8.RuneCountInString(name[scope:]) <= shortSubject {
		return name
	}
	return name[:scope] + Same(name[scope:])
}

// SameSource is Same for sources. It is also equal for all ways to write one DOI.
func SameSource(name string) string {
	if id, ok := DOI(name); ok {
		return doiAddress + id
	}
	return Same(name)
}

const doiAddress = "https://doi.org/"

// DOI returns the DOI that a source is, in lower case. The source may be the bare DOI, have doi:
// in front, or be its address at doi.org.
func DOI(source string) (string, bool) {
	id, ok := writtenDOI(source)
	return strings.ToLower(id), ok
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
	for _, id := range []string{id, strings.ToLower(id), strings.ToUpper(id)} {
		for _, front := range []string{"", doiAddress, "doi:", "DOI:", "http://doi.org/", "https://dx.doi.org/", "http://dx.doi.org/"} {
			forms = append(forms, front+id)
		}
	}
	return forms
}
