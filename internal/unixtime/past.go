package unixtime

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// PastForms lists what ParsePast reads, for help and errors.
const PastForms = "an age (90m, 8h, 7d), today, yesterday, a date (2026-01-31), RFC 3339 or unix seconds"

// ParsePast reads how far to look back from now. Days begin in the time zone of now.
func ParsePast(text string, now time.Time) (uint64, error) {
	if seconds, err := Parse(text); err == nil {
		return seconds, nil
	}
	at, ok := past(text, now)
	if !ok {
		return 0, fmt.Errorf("%.40q is no time: give %s", text, PastForms)
	}
	return uint64(max(at.Unix(), 0)), nil
}

func past(text string, now time.Time) (time.Time, bool) {
	midnight := time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, now.Location())
	switch text {
	case "now":
		return now, true
	case "today":
		return midnight, true
	case "yesterday":
		return midnight.AddDate(0, 0, -1), true
	}
	if count, ok := strings.CutSuffix(text, "d"); ok {
		days, err := strconv.ParseUint(count, 10, 16)
		return now.AddDate(0, 0, -int(days)), err == nil
	}
	if age, err := time.ParseDuration(text); err == nil {
		return now.Add(-age), age >= 0
	}
	date, err := time.ParseInLocation(time.DateOnly, text, now.Location())
	return date, err == nil
}
