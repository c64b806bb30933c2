package unixtime

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var daysFromToday = map[string]int{"yesterday": -1, "today": 0, "tomorrow": 1}

// relative reads a time in lower case that depends on the present. A length alone, such as 8h, is an age.
func relative(text string, now time.Time) (Span, bool) {
	if days, ok := daysFromToday[text]; ok {
		date := time.Date(now.Year(), now.Month(), now.Day()+days, 0, 0, 0, 0, time.UTC)
		return Span{first: date.Unix(), unit: day, named: text}, true
	}
	if text == "now" {
		return Span{first: now.Unix(), named: text}, true
	}
	direction, length := -1, strings.TrimSuffix(text, " ago")
	if ahead, ok := strings.CutPrefix(text, "in "); ok {
		direction, length = 1, ahead
	} else if one, ok := strings.CutPrefix(text, "last "); ok {
		length = "1 " + one
	}
	at, ok := shift(now, length, direction)
	return Span{first: at.Unix()}, ok
}

// ParseLength reads how long something lasts, such as 90m, 7d or "6 months". Months and years are counted back from now.
func ParseLength(text string, now time.Time) (time.Duration, error) {
	if err := refuseCapitalM(text); err != nil {
		return 0, err
	}
	now = now.UTC() // where every day has 24 hours
	begin, ok := shift(now, strings.ToLower(strings.TrimSpace(text)), -1)
	if !ok {
		return 0, fmt.Errorf(`%.40q is no length of time: write it like 90m, 12h, 30d or "6 months"`, text)
	}
	return now.Sub(begin), nil
}

var capitalM = regexp.MustCompile(`(\d+)M\b`)

// refuseCapitalM refuses a length such as 6M, which many programs read as months, while 6m is minutes.
func refuseCapitalM(text string) error {
	parts := capitalM.FindStringSubmatch(text)
	if parts == nil {
		return nil
	}
	return fmt.Errorf("%.40q may be months or minutes: write %smo or %[2]smin", text, parts[1])
}

var counted = regexp.MustCompile(`^(?:(\d{1,5}) ?|an? |one )([a-z]+)$`)

// shift moves a time forwards (1) or backwards (-1) by a length.
func shift(t time.Time, length string, direction int) (time.Time, bool) {
	if d, err := time.ParseDuration(length); err == nil {
		return t.Add(time.Duration(direction) * d), d >= 0
	}
	parts := counted.FindStringSubmatch(length)
	if parts == nil {
		return t, false
	}
	n := direction
	if count, err := strconv.Atoi(parts[1]); err == nil { // and not a word for one
		n *= count
	}
	switch parts[2] {
	case "s", "sec", "secs", "second", "seconds":
		return t.Add(time.Duration(n) * time.Second), true
	case "min", "mins", "minute", "minutes":
		return t.Add(time.Duration(n) * time.Minute), true
	case "h", "hour", "hours":
		return t.Add(time.Duration(n) * time.Hour), true
	case "d", "day", "days":
		return t.AddDate(0, 0, n), true
	case "w", "week", "weeks":
		return t.AddDate(0, 0, 7*n), true
	case "mo", "month", "months":
		return addMonths(t, n), true
	case "y", "year", "years":
		return addMonths(t, 12*n), true
	}
	return t, false
}

var unitWords = map[string]string{"s": "second", "m": "minute", "min": "minute", "h": "hour", "d": "day", "w": "week", "mo": "month", "y": "year"}

// spellOut writes a length such as 30d as "30 days". It leaves any other form as it is.
func spellOut(length string) string {
	parts := counted.FindStringSubmatch(length)
	if parts == nil || parts[1] == "" || unitWords[parts[2]] == "" {
		return length
	}

	words := parts[1] + " " + unitWords[parts[2]]
	if parts[1] != "1" {
		words += "s"
	}
	return words
}

// addMonths stays within the month that it reaches: a month before 31 March is the last day of February.
func addMonths(t time.Time, months int) time.Time {
	moved := t.AddDate(0, months, 0)
	if moved.Day() != t.Day() {
		return moved.AddDate(0, 0, -moved.Day())
	}
	return moved
}
