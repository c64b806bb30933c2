package search

import (
	"strings"
	"testing"
)

func TestTheGistOfALongMessageIsWhatItAsks(t *testing.T) {
	pasted := strings.Repeat("The stairs will be painted. ", 20)
	for text, want := range map[string]string{
		"Hello. What is my job?":                    "Hello. What is my job?",
		pasted + "What is my job? Thanks.":          "What is my job? ",
		"Answer this. " + pasted + "Keep it short.": "Answer this. Keep it short.",
		strings.Repeat("a ", 500):                   strings.Repeat("a ", 125) + "\n\n" + strings.Repeat("a ", 125),
	} {
		if got := Gist(text); got != want {
			t.Errorf("the gist of %.30q is %q", text, got)
		}
	}
}
