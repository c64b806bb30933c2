package health

import (
	"testing"
	"time"
)

func TestALinkIsCutAfterFailuresThatLast(t *testing.T) {
	// In a story, x is an attempt that fails after a second, o one that succeeds, P one that fails
	// after a pause of ten seconds, and a dot is a second without an attempt.
	for story, want := range map[string]bool{
		"":              false,
		"xxxxx":         false,
		"xxxxxx":        true,
		"xxxxxxo":       false,
		"xxxoxxx":       false,
		"Px":            false,
		"Pxx":           true,
		"xxxxxx.......": false,
	} {
		var links Links
		now := time.Unix(1e9, 0)
		for _, step := range story {
			began := now
			now = now.Add(time.Second)
			if step == 'P' {
				now = now.Add(9 * time.Second)
			}
			if step != '.' {
				links.Note("n2", step != 'o', began, now)
			}
		}
		if got := links.Cut(now); (len(got) == 1) != want {
			t.Errorf("%q: cut off from %v", story, got)
		}
	}
}
