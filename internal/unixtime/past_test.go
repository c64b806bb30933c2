package unixtime

import (
	"testing"
	"time"
)

func TestParsePast(t *testing.T) {
	now := time.Date(2026, 3, 10, 1, 30, 0, 0, time.FixedZone("east", 2*3600))
	for text, want := range map[string]string{
		"today":                "2026-03-09T22:00:00Z",
		"yesterday":            "2026-03-08T22:00:00Z",
		"1h30m":                "2026-03-09T22:00:00Z",
		"7d":                   "2026-03-02T23:30:00Z",
		"60000d":               "1970-01-01T00:00:00Z",
		"2026-02-01":           "2026-01-31T22:00:00Z",
		"2026-02-01T08:00:00Z": "2026-02-01T08:00:00Z",
		"60":                   "1970-01-01T00:01:00Z",
	} {
		seconds, err := ParsePast(text, now)
		if got := time.Unix(int64(seconds), 0).UTC().Format(time.RFC3339); err != nil || got != want {
			t.Errorf("%q is %s (%v), want %s", text, got, err, want)
		}
	}
	for _, text := range []string{"", "-8h", "d", "1.5d", "01/02/2026", "2026-02-30"} {
		if got, err := ParsePast(text, now); err == nil {
			t.Errorf("%q was read as %d", text, got)
		}
	}
}
