package unixtime

import (
	"errors"
	"testing"
	"time"
)

func TestParseEnd(t *testing.T) {
	now := time.Date(2026, 3, 10, 14, 30, 0, 0, time.FixedZone("east", 2*3600))
	const present = "2026-03-10T12:30:00Z"
	for text, want := range map[string]string{
		"2024-02-29":           "2024-02-29T23:59:59Z",
		"yesterday":            "2026-03-09T23:59:59Z",
		"2026-03-10":           present,
		"2031-01-01":           present,
		"today":                present,
		"10d":                  "2026-02-28T12:30:00Z",
		"2031-01-01T08:00:00Z": "2031-01-01T08:00:00Z",
	} {
		seconds, open, err := ParseEnd(text, now)
		if got := time.Unix(int64(seconds), 0).UTC().Format(time.RFC3339); err != nil || got != want || open != (want == present) {
			t.Errorf("%q is %s, present: %v (%v); want %s", text, got, open, err, want)
		}
	}
	for _, text := range []string{"1912-04-15", "1969-12-31T23:59:59Z", "60000d"} {
		if got, _, err := ParseEnd(text, now); !errors.Is(err, ErrBefore1970) {
			t.Errorf("%q was read as %d (%v)", text, got, err)
		}
	}
	if got, _, err := ParseEnd("2026-02-30", now); err == nil {
		t.Errorf("a day that does not exist was read as %d", got)
	}
}

func TestOnlyTheTimeOfAnAnswerKeepsAFutureDay(t *testing.T) {
	now := time.Date(2026, 3, 10, 0, 0, 0, 0, time.UTC)
	for text, want := range map[string]string{
		"2026-03-09": "2026-03-09T23:59:59Z",
		"2026-03-10": "2026-03-10T00:00:00Z",
		"today":      "2026-03-10T00:00:00Z",
		"2026-03-11": "2026-03-11T23:59:59Z",
	} {
		seconds, err := ParseAsOf(text, now)
		if got := time.Unix(int64(seconds), 0).UTC().Format(time.RFC3339); err != nil || got != want {
			t.Errorf("%q is %s (%v), want %s", text, got, err, want)
		}
	}
}
