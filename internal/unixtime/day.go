package unixtime

import "time"

// Day is a bare date, as far as it has passed. Its times are unix seconds.
type Day struct {
	// Start is its first second in UTC. End is its last one, or the present if that is sooner.
	Start, End uint64
	// Open says that the day is not over, so that End is the present. This includes future days.
	Open bool
}

// ParseDay reads a date from 1970 on, such as 2026-01-31.
func ParseDay(text string, now time.Time) (d Day, ok bool) {
	start, err := time.Parse(time.DateOnly, text)
	if err != nil || start.Unix() < 0 {
		return d, false
	}
	end, present := start.AddDate(0, 0, 1).Unix()-1, max(now.Unix(), 0)
	return Day{Start: uint64(start.Unix()), End: uint64(min(end, present)), Open: end >= present}, true
}

// AsOf is the time for which a question about the day is answered. It is End, except that a day that
// has not begun keeps its last second, so that the periods of that day apply.
func (d Day) AsOf() uint64 {
	if d.Start > d.End {
		return d.Start + 24*60*60 - 1
	}
	return d.End
}

// ParseAsOf is ParseEnd for the time of an answer, which may lie in the future.
func ParseAsOf(text string, now time.Time) (uint64, error) {
	if day, ok := ParseDay(text, now); ok {
		return day.AsOf(), nil
	}
	seconds, _, err := ParseEnd(text, now)
	return seconds, err
}

// ParseEnd reads the time up to which something counts, in the forms of ParseMoment. A date, today
// and yesterday mean the End of that Day. Present says that the text names no time that is over.
func ParseEnd(text string, now time.Time) (seconds uint64, present bool, err error) {
	switch text {
	case "now", "today":
		return uint64(max(now.Unix(), 0)), true, nil
	case "yesterday":
		text = now.AddDate(0, 0, -1).Format(time.DateOnly)
	}
	if day, ok := ParseDay(text, now); ok {
		return day.End, day.Open, nil
	}
	seconds, err = ParseMoment(text, now)
	return seconds, false, err
}
