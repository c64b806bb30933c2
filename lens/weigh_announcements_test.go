package lens_test

import (
	"strings"
	"testing"
	"time"
)

func TestRestatingAValueDoesNotCancelAnAnnouncement(t *testing.T) {
	begins := "from=" + time.Unix(int64(story(t, "a 5d: 1")[0].Timestamp), 0).UTC().Format(time.RFC3339)
	for _, fields := range []string{"", changes} {
		for _, c := range []struct{ claims, today, before string }{
			{"a 30d: 100|a 20d FROM: 120|a 10d: 100", "120; single_source", "100; single_source"},
			{"a 30d: 100|a 20d FROM: 120|a 10d: 105|a 9d: 120", "120; single_source", "120; single_source"},
			{"a 20d FROM: 120|a 15d FROM: 130|a 10d: 100", "130; single_source", "100; single_source"},
			// What is said after the start, or with a period of its own, replaces the announcement.
			{"a 20d FROM: 120|a 10d: 100|a 2d: 100", "100; single_source", "100; single_source"},
			{"a 20d FROM: 120|a 15d until=2999: 110|a 10d: 100", "100; single_source", "100; single_source"},
			{"a 30d: 100|a 20d from=2999: 120|a 10d: 100", "100; single_source", "100; single_source"},
		} {
			today, before := todayAndBefore(t, "skeptic", described(t, fields), strings.ReplaceAll(c.claims, "FROM", begins))
			if today != c.today || before != c.before {
				t.Errorf("%s {%s}: %q and before %q, want %q and %q", c.claims, fields, today, before, c.today, c.before)
			}
		}
	}
}
