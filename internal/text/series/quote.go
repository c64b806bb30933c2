package series

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// confusable matches the marks and words that give a series its structure.
var confusable = regexp.MustCompile(`(?i)[,;"\pC]|(^|\s)(or|and)(\s|$)|^(not\s|\d+ more$|[(\s]|$)|\s$`)

// Item returns a text as one of several. It is quoted only if its end could otherwise be mistaken.
func Item(text string) string {
	if confusable.MatchString(unicode15.ForRegexp(text)) || strings.Count(text, "(") != strings.Count(text, ")") {
		return unicode15.Quote(text)
	}
	return text
}

// Statement is Item for the words of a value that may be denied. The "not" of a denial stays outside the quotes.
func Statement(words string, denied bool) string {
	if denied {
		return "not " + Item(strings.TrimPrefix(words, "not "))
	}
	return Item(words)
}

// Cell joins the values of a list in one cell of a file. Only semicolons part them there, so a comma needs no quotes.
func Cell(texts []string) string {
	items := slices.Clone(texts)
	for i, text := range items {
		if strings.Contains(text, ";") || strings.HasPrefix(text, `"`) {
			items[i] = `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
		}
	}
	return strings.Join(items, "; ")
}

// Decided lists the values of a decision. words writes one value.
func Decided(values []assertion.DecidedValue, words func(assertion.ObjectValue) string) string {
	if len(values) == 1 {
		return assertion.DecidedText(values, words)
	}
	return assertion.DecidedText(values, func(v assertion.ObjectValue) string { return Item(words(v)) })
}

// maxQuoted is how many characters of a text a sentence quotes.
const maxQuoted = 80

// Quote puts a text in quotes for a sentence, and cuts it if it is long.
func Quote(text string) string {
	if utf8.RuneCountInString(text) > maxQuoted {
		return unicode15.Quote(fmt.Sprintf("%.*s", maxQuoted, text)) + "…"
	}
	return unicode15.Quote(text)
}
