package unixtime

import (
	"errors"
	"fmt"
	"time"
)

// ErrBefore1970 refuses a time that unix seconds cannot express.
var ErrBefore1970 = errors.New("is before 1970, the earliest time that StemeDB can store or be asked about")

// unit says how precisely a time was given.
type unit int

const (
	moment    unit = iota
	clockTime      // a time of day without a time zone
	day
	month
	year
)

// Span is a time that has been read: a single second, or a whole day, month or year. Its methods return unix seconds.
type Span struct {
	// first is the first second. If the text names no time zone, it is that in UTC.
	first int64
	unit  unit
	// named is the word that was given, such as today, or empty.
	named string
	text  string
	now   time.Time
}

// String writes the span as a year, a month, a date or RFC 3339, whichever keeps its precision.
func (s Span) String() string {
	format := time.RFC3339
	switch s.unit {
	case day:
		format = time.DateOnly
	case month:
		format = "2006-01"
	case year:
		format = "2006"
	}
	return time.Unix(s.first, 0).UTC().Format(format)
}

// In is the first moment of the span, for a text that was written in a time zone.
func (s Span) In(zone *time.Location) time.Time {
	t := time.Unix(s.first, 0).UTC()
	if s.unit == moment {
		return t
	}
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), 0, zone)
}

// Last is the last second of the span in UTC, wherever the present lies.
func (s Span) Last() int64 {
	t := time.Unix(s.first, 0).UTC()
	switch s.unit {
	case day:
		return t.AddDate(0, 0, 1).Unix() - 1
	case month:
		return t.AddDate(0, 1, 0).Unix() - 1
	case year:
		return t.AddDate(1, 0, 0).Unix() - 1
	}
	return s.first
}

// Timestamp is the time with which a record is dated: the start in UTC, in which dates are shown. East of
// Greenwich, that may still be ahead for a day that has begun, which then means now.
func (s Span) Timestamp() (uint64, error) {
	now := s.now.Unix()
	if s.unit >= day && s.first > now && s.In(s.now.Location()).Unix() <= now {
		return s.since1970(now)
	}
	return s.since1970(s.first)
}

// LocalTimestamp is the start in the time zone of now.
func (s Span) LocalTimestamp() (uint64, error) { return s.since1970(s.In(s.now.Location()).Unix()) }

// Start is the beginning of a period. A date begins in UTC, and today and yesterday begin at local midnight.
// Nothing is older than 1970, so an earlier time means the same.
func (s Span) Start() uint64 {
	if s.named != "" {
		return s.LocalStart()
	}
	return uint64(max(s.first, 0))
}

// Before is the time with whose state a period is compared. For a day, a month or a year, that is the second before
// its start, so that a claim which is dated with the first day counts as a change.
func (s Span) Before() uint64 {
	start := s.Start()
	if s.unit < day || start == 0 {
		return start
	}
	return start - 1
}

// LocalStart is Start for a use in which a date begins at local midnight too.
func (s Span) LocalStart() uint64 { return uint64(max(s.In(s.now.Location()).Unix(), 0)) }

// End is the time up to which something counts: the last second in UTC. If the span is now, or a day, month or
// year that is not over, End is now and present is true.
func (s Span) End() (seconds uint64, present bool, err error) {
	end, now := s.Last(), s.now.Unix()
	if s.named == "now" || s.named == "today" || s.unit >= day && end >= now {
		return uint64(max(now, 0)), true, nil
	}
	seconds, err = s.since1970(end)
	return seconds, false, err
}

// AsOf is the time for which a question is answered. It is End, except that a span that has not begun keeps its
// last second, so that the periods of validity of that time apply.
func (s Span) AsOf() (uint64, error) {
	if s.first > s.now.Unix() && s.named != "today" {
		return s.since1970(s.Last())
	}
	end, _, err := s.End()
	return end, err
}

func (s Span) since1970(seconds int64) (uint64, error) {
	switch {
	case seconds >= 0:
		return uint64(seconds), nil
	case s.unit == year:
		return 0, fmt.Errorf("the year %s %w; for unix seconds, write @%[1]s", s, ErrBefore1970)
	}
	return 0, fmt.Errorf("%.40q %w", s.text, ErrBefore1970)
}
