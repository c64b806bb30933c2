package table

import (
	"fmt"
	"regexp"
	"strings"
	"time"
)

// This file reads dates that are values. Unlike timestamps, they keep their precision: a year stays a year.

var (
	isoDate = regexp.MustCompile(`^\d{4}-\d\d(-\d\d([T ].*)?)?$`)
	// dayAndMonthInDigits may have a weekday or a word such as "about" before it, and a time after it.
	dayAndMonthInDigits = regexp.MustCompile(`^([^\d+-]*)(\d\d?)[-/., ]+(\d\d?)(?:[-/., ]+(\d{4})|[-/.](\d\d))\.?(\D.*)?$`)
	fourDigits          = regexp.MustCompile(`\d{4}`)
	twoDigitYear        = regexp.MustCompile(`[-/. ]\d\d( |$)`)
)

// IsOrder reports whether the format is DayFirst or MonthFirst.
func (f DateFormat) IsOrder() bool { return f == DayFirst || f == MonthFirst }

// Opposite returns the other order of day and month.
func (f DateFormat) Opposite() DateFormat {
	if f == DayFirst {
		return MonthFirst
	}
	return DayFirst
}

// InWords names an order of day and month.
func (f DateFormat) InWords() string {
	if f == DayFirst {
		return "day first"
	}
	return "month first"
}

// digitDate is a date whose day and month are digits in an unknown order.
type digitDate struct {
	before, after       string
	first, second, year int
	shortYear           bool
}

func splitDigitDate(text string) (d digitDate, ok bool) {
	const longest = 100
	if len(text) > longest {
		return d, false
	}
	parts := dayAndMonthInDigits.FindStringSubmatch(text)
	if parts == nil {
		return d, false
	}
	d = digitDate{before: parts[1], after: parts[6], first: atoi(parts[2]), second: atoi(parts[3]), year: atoi(parts[4]), shortYear: parts[5] != ""}
	if d.shortYear {
		year, _ := time.Parse("06", parts[5]) // any two digits are one
		d.year = year.Year()
	}
	return d, true
}

// in returns the day that the date is in one order, if there is such a day.
func (d digitDate) in(order DateFormat) (time.Time, bool) {
	day, month := d.first, time.Month(d.second)
	if order == MonthFirst {
		day, month = d.second, time.Month(d.first)
	}
	date := time.Date(d.year, month, day, 0, 0, 0, 0, time.UTC)
	return date, date.Day() == day && date.Month() == month
}

// OrderSurvey finds what some dates prove about the order of day and month. The zero value is ready for use.
type OrderSurvey struct {
	// Format is the one that was given, if any. Without it, a date with a year of two digits proves nothing.
	Format DateFormat

	dayFirst, monthFirst tally
	ambiguous            tally
	shortYears           tally
}

// Add takes in one cell.
func (s *OrderSurvey) Add(line int, text string) {
	if isoDate.MatchString(text) {
		return
	}
	if s.shortYears.count == 0 && !fourDigits.MatchString(text) && twoDigitYear.MatchString(text) {
		s.shortYears.add(line, text)
	}
	d, ok := splitDigitDate(text)
	if !ok || d.first == d.second || d.shortYear && !s.Format.IsOrder() {
		return
	}
	_, dayFirst := d.in(DayFirst)
	_, monthFirst := d.in(MonthFirst)
	switch {
	case dayFirst && monthFirst:
		s.ambiguous.add(line, text)
	case dayFirst:
		s.dayFirst.add(line, text)
	case monthFirst:
		s.monthFirst.add(line, text)
	}
}

// Proofs counts the dates that only one order can read, and quotes the first with its line.
func (s *OrderSurvey) Proofs(order DateFormat) (count int, example string) {
	if order == DayFirst {
		return s.dayFirst.count, s.dayFirst.example()
	}
	return s.monthFirst.count, s.monthFirst.example()
}

// Proven returns the order that the dates prove, or "" if they prove none. It fails if they prove both.
func (s *OrderSurvey) Proven() (DateFormat, error) {
	switch {
	case s.dayFirst.count > 0 && s.monthFirst.count > 0:
		return "", fmt.Errorf("%s and %s have day and month in different orders: correct the file, or choose --date-format dmy or mdy",
			s.dayFirst.example(), s.monthFirst.example())
	case s.dayFirst.count > 0:
		return DayFirst, nil
	case s.monthFirst.count > 0:
		return MonthFirst, nil
	}
	return "", nil
}

// NeedsOrder reports whether any date has day and month in digits that differ.
func (s *OrderSurvey) NeedsOrder() bool {
	return s.ambiguous.count+s.dayFirst.count+s.monthFirst.count > 0
}

// Ambiguous quotes the first date that both orders can read, or returns "".
func (s *OrderSurvey) Ambiguous() string { return s.ambiguous.exampleIfAny() }

// ShortYear quotes the first date whose year has two digits, or returns "".
func (s *OrderSurvey) ShortYear() string { return s.shortYears.exampleIfAny() }

// DateReader rewrites the dates of one source in the form of ISO 8601.
type DateReader struct {
	// Format is the one that was given, if any. Only with it are years of two digits read, and numbers that count days or seconds.
	Format DateFormat
	// KeepsYears says that Format may be meant for other columns, so that 1950 and 20240305 count nothing.
	KeepsYears bool
	// Order is DayFirst or MonthFirst, or empty if it is unknown.
	Order DateFormat
}

// ISO returns a day, a month or a time in the form of ISO 8601, and any other text as it is. It fails
// for a date that only the opposite order can read.
func (r DateReader) ISO(text string) (string, error) {
	if isoDate.MatchString(text) {
		return text, nil
	}
	if bareNumber.MatchString(text) {
		return r.numberAsISO(text), nil
	}
	if d, ok := splitDigitDate(text); ok && (!d.shortYear || r.Format.IsOrder()) {
		return r.digitsAsISO(d, text)
	}
	lower := strings.ToLower(text)
	if r.Format == "" && !fourDigits.MatchString(text) || plainYear.MatchString(lower) || quarter.MatchString(lower) {
		return text, nil
	}
	format := r.Format
	if r.countsTime() { // which says nothing about words
		format = ""
	}
	if month, ok := parsePeriod(text, format, time.UTC); ok {
		return month.Format("2006-01"), nil
	}
	if moment, ok := parseTime(text, format, time.UTC); ok {
		return isoText(moment), nil
	}
	return text, nil
}

func (r DateReader) countsTime() bool {
	return r.Format == UnixSeconds || r.Format == UnixMillis || r.Format == ExcelSerial
}

func (r DateReader) digitsAsISO(d digitDate, text string) (string, error) {
	if r.Order == "" && d.first != d.second {
		return text, nil
	}
	day, ok := d.in(r.Order)
	if !ok {
		if _, opposite := d.in(r.Order.Opposite()); opposite {
			return "", fmt.Errorf("%s has the %s, but the other dates have the %s: correct it", Quote(text), r.Order.Opposite().InWords(), r.Order.InWords())
		}
		return text, nil
	}
	before := d.before
	if weekday.MatchString(strings.ToLower(before)) {
		before = ""
	}
	if d.after == "" {
		return before + day.Format(time.DateOnly), nil
	}
	if moment, ok := parseTime(before+day.Format(time.DateOnly)+d.after, "", time.UTC); ok {
		return isoText(moment), nil
	}
	return text, nil
}

func (r DateReader) numberAsISO(text string) string {
	compact, isCompact := compactDay(text, "20060102")
	if r.countsTime() && (!r.KeepsYears || !isCompact && len(text) > len("2006")) {
		if moment, ok := parseTime(text, r.Format, time.UTC); ok {
			return isoText(moment.UTC())
		}
		return text
	}
	if r.Format.IsOrder() {
		if day, ok := compactDay(text, map[DateFormat]string{DayFirst: "02012006", MonthFirst: "01022006"}[r.Format]); ok {
			return isoText(day)
		}
	}
	if isCompact {
		return isoText(compact)
	}
	if month, ok := parsePeriod(text, r.Format, time.UTC); ok && !plainYear.MatchString(text) {
		return month.Format("2006-01")
	}
	return text
}

// compactDay reads eight digits. The year must be a likely one, since 20101112 is not 20 October 1112.
func compactDay(text, layout string) (time.Time, bool) {
	day, err := time.Parse(layout, text)
	return day, err == nil && day.Year() >= 1300 && day.Year() < 2200
}

// isoText writes midnight as its day, and an offset only if the time has one.
func isoText(moment time.Time) string {
	hour, minute, second := moment.Clock()
	_, offset := moment.Zone()
	switch {
	case offset != 0:
		return moment.Format(time.RFC3339Nano)
	case hour+minute+second == 0:
		return moment.Format(time.DateOnly)
	}
	return moment.Format(localTimeLayout)
}
