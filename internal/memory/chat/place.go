package chat

import (
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// PlaceOf returns the id of the text and the number that the subject of a passage names.
func PlaceOf(subject string) (text string, number int, ok bool) {
	if !assertion.IsPassageSubject(subject) {
		return "", 0, false
	}
	place := subject[strings.LastIndex(subject, "text:")+len("text:"):]
	text, digits, _ := strings.Cut(place, "#")
	number, err := strconv.Atoi(digits)
	return text, number, err == nil
}

// ScopeOf returns the scope that the subject of a passage begins with.
func ScopeOf(subject string) string { return subject[:max(0, strings.LastIndex(subject, "text:"))] }

// InMessageAt reports whether a passage is of the text that a subject names, and either has that
// subject or belongs to the same message as the passage there.
func InMessageAt(passage *assertion.Assertion, subject string) bool {
	text, number, ok := PlaceOf(subject)
	if !ok || assertion.TextID(passage.SourceHash) != text {
		return false
	}
	if passage.Subject == subject {
		return true
	}
	mark, marked := MarkOf(passage)
	return marked && mark.First <= number && number <= mark.Last
}
