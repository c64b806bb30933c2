package series_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/text/series"
)

func TestAnswer(t *testing.T) {
	// A question mark marks a tied value.
	for _, c := range []struct{ values, more, want string }{
		{"", "", ""},
		{"a", "", "a"},
		{"a|b|not c", "", "a, b, not c"},
		{"a|b", "3 more", "a, b and 3 more"},
		{"a?|b?", "", "a or b"},
		{"a?|b?|c?", "", "a, b or c"},
		{"a?|b?", "3 more", "a, b or 3 more"},
		{"a?|b?|not a?", "", "a, b or not a"},
		{"a?|not a?", "", "a or not a"},
		{"a?|b|c|not a?", "", "b, c; a or not a"},
		{"a?|b?|not a?|not b?", "", "a or not a; b or not b"},
		{"a|b?|c?|d?", "", "a; b, c or d"},
		{"a|b?", "", "a, b"},
		{"a|b?|c?", "2 more", "a, b, c and 2 more"},
	} {
		var values []series.Value
		for word := range strings.FieldsFuncSeq(c.values, func(r rune) bool { return r == '|' }) {
			text, tied := strings.CutSuffix(word, "?")
			values = append(values, series.Value{Text: text, Tied: tied, Denied: strings.HasPrefix(text, "not ")})
		}
		if got := series.Answer(values, c.more); got != c.want {
			t.Errorf("%s, %q: got %q, want %q", c.values, c.more, got, c.want)
		}
	}
}
