package search

import (
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAlikeNamesOnlyTheCandidatesThatMayRepeatOne(t *testing.T) {
	s := newStore(t, claim("a", "note", "The WiFi is off."), claim("b", "note", "the wifi is off!"),
		claim("c", "note", "Your wifi is still off."), claim("d", "note", "The WiFi is on."), claim("e", "other", "The WiFi is off."))
	snapshot := s.start(Config{}).current()
	view, err := s.db.View()
	check(t, err)
	defer view.Close()
	found, err := snapshot.Search(view, Query{Text: "wifi", Filter: Filter{Predicate: "note"}, Depth: 10})
	check(t, err)
	alike := snapshot.Alike(found.Candidates)
	own := slices.IndexFunc(found.Candidates, func(c Candidate) bool { return c.Question == assertion.Question{Subject: "a", Predicate: "note"} })
	for _, c := range []struct {
		with       func(int, string) ([]int, error)
		text, want string
	}{
		{alike.WithValue, "The WiFi is off.", "ab"},
		{alike.WithWords, "WiFi off", "abc"},
		{alike.WithWords, "unindexed off", "abc"},
		{alike.WithValue, "unindexed", "abcd"},
	} {
		ranks, err := c.with(own, c.text)
		check(t, err)
		var subjects []string
		for _, rank := range ranks {
			subjects = append(subjects, found.Candidates[rank].Subject)
		}
		slices.Sort(subjects)
		if got := strings.Join(subjects, ""); got != c.want {
			t.Errorf("%q gives %s, want %s", c.text, got, c.want)
		}
	}
}
