package expiry_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/index/expiry"
)

// A capital letter stands for another spelling of the small one, which only answers know to be the same value.
func TestTheRunOfTheCurrentValueKeepsItsStartInAnySpelling(t *testing.T) {
	check := func(t rapid.TB, words []string) {
		claims := history(strings.Join(words, " "))
		kept := strings.Fields(left(claims, planOf(expiry.Question{}, claims)))

		for _, value := range strings.ToLower(words[len(words)-1]) {
			start := len(words) - 1
			for start > 0 && strings.ContainsRune(strings.ToLower(words[start-1]), value) {
				start--
			}

			before := max(start-1, 0)
			if kept[start] != words[start] || kept[before] != words[before] {
				t.Fatalf("the run of %c begins at %d in\n%s, of which is left\n%s", value, start, words, kept)
			}
		}
	}

	check(t, strings.Fields("c c b a A a A a A ab a"))
	rapid.Check(t, func(t *rapid.T) {
		reading := rapid.SampledFrom([]string{"a", "A", "b", "B", "c", "ab", "Ab", "aB", "ac", "bc"})
		check(t, rapid.SliceOfN(reading, 1, 30).Draw(t, "readings"))
	})
}
