package unixtime

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// PastForms lists what ParsePast reads, for help and errors.
const PastForms = "an age (90m, 8h, 7d), today, yesterday, a date (2026-01-31), RFC 3339 or unix seconds"

// ErrBefore1970 refuses a time that unix seconds cannot express.
var ErrBefore1970 = errors.New("is before 1970, the earliest time that StemeDB can store or be asked about")

// ParseMoment reads a time in one of PastForms. Days begin in the time zone of now.
func ParseMoment(text string, now time.Time) (uint64, error) {
	if seconds, err := Parse(text); err == nil {
		return seconds, nil
	}
	at, ok := past(text, now)
	if !ok {
		return 0, fmt.Errorf("%.40q is no time: give %s", text, PastForms)
	}
	if at.Unix() < 0 {
		return 0, fmt.Errorf("%.40q %w", text, ErrBefore1970)
	}
	return uint64(at.Unix()), nil
}

// ParsePast reads how far to look back from now. Nothing is older than 1970, so an earlier time
// means the same. Use ParseMoment for a time that is stored or answered for.
func ParsePast(text string, now time.Time) (uint64, error) {
	seconds, err := ParseMoment(text, now)
	if errors.Is(err, ErrBefore1970) {
		return 0, nil
	}
	return seconds, err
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
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at, true
	}
	date, err := time.ParseInLocation(time.DateOnly, text, now.Location())
	return date, err == nil
}
