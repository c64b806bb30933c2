package search

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestMeaningBeatsAChanceWordButNotSeveralOrAName(t *testing.T) {
	// Some models give even unrelated texts a high cosine.
	for _, unrelated := range []float64{0, 0.7} {
		note := func(name, text string, closeness float64) assertion.Entry {
			cosine := unrelated + closeness*(1-unrelated)
			return claim(name, "p", text, float32(cosine), float32(math.Sqrt(1-cosine*cosine)))
		}
		entries := []assertion.Entry{
			note("a", "I work as a nurse", 0.5), note("b", "the nightly backup job failed", 0.1), note("c", "hello", 0.28),
			note("d", "a job well done", 0.15), note("ERR-4021", "disk", 0),
		}
		for i := range 100 {
			entries = append(entries, note(fmt.Sprint("other", i), "weather", 0))
		}
		r := newStore(t, entries...).start(Config{})
		for text, want := range map[string][]string{
			"What is my job?":                          {"a/p", "d/p", "b/p", "c/p"},
			"Why did the nightly backup fail?":         {"b/p", "a/p", "c/p"},
			"ERR-4021":                                 {"ERR-4021/p", "a/p", "c/p"},
			"fail nightly" + strings.Repeat(" zq", 60): {"a/p", "c/p", "b/p"},
		} {
			got := r.names(Query{Text: text, Vector: []float32{1, 0}, MinSimilarity: unrelated + 0.2*(1-unrelated)})
			if !slices.Equal(got, want) {
				t.Errorf("with unrelated texts at %v, %q finds %q, want %q", unrelated, text, got, want)
			}
		}
		view, err := r.db.View()
		check(t, err)
		for least, unmatched := range map[float64]int{0.2: 0, 0.99: 1} {
			got, err := r.current().Search(view, Query{Text: "profession", Vector: []float32{1, 0}, MinSimilarity: least, ByValue: true, Depth: 5})
			check(t, err)
			if len(got.Unmatched) != unmatched {
				t.Errorf("a recall by meaning finds %d, and misses the words %q", got.Total, got.Unmatched)
			}
		}
		check(t, view.Close())
	}
}
