package unixtime

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Forms lists what Parse reads, for help and errors.
const Forms = `2024, 2024-06, 2024-06-30, yesterday, "3 days ago", 8h, RFC 3339 or unix seconds`

// ParameterForms lists what ParseParameter reads.
const ParameterForms = "unix seconds (@1769817600), a year, a month (2026-01), a date (2026-01-31), or RFC 3339 as in 2026-01-31T00:00:00Z"

// ErrUnknownForm refuses a text that does not resemble a time.
var ErrUnknownForm = errors.New("is no time")

// Parse reads a time as a person types it. A number of four digits is a year, and @ makes any number unix seconds.
// The words today, yesterday and tomorrow mean the dates in the time zone of now.
func Parse(text string, now time.Time) (Span, error) {
	s, err := parse(strings.Join(strings.Fields(text), " "), now)
	s.text, s.now = text, now
	return s, err
}

// ParseParameter reads a time that a program has sent. Digits are a year or a day where Parse takes them for one, and
// any other number is unix seconds. No time is relative.
func ParseParameter(text string, now time.Time) (Span, error) {
	s, ok := yearOrDay(text)
	if !ok {
		s, ok = seconds(strings.TrimPrefix(text, "@"))
	}
	if !ok {
		s, ok = written(text, standardLayouts)
	}
	if !ok {
		return s, fmt.Errorf("%.40q %w", text, ErrUnknownForm)
	}
	s.text, s.now = text, now
	return s, nil
}

// Parameter writes unix seconds so that ParseParameter cannot take them for a year or a day.
func Parameter(seconds uint64) string { return "@" + strconv.FormatUint(seconds, 10) }

var (
	onlyDigits = regexp.MustCompile(`^\d+$`)
	// yearLast is a date whose order of day and month differs between countries.
	yearLast = regexp.MustCompile(`^(\d\d?)[-/.](\d\d?)[-/.](\d{4})$`)
)

func parse(text string, now time.Time) (Span, error) {
	if onlyDigits.MatchString(text) {
		return number(text)
	}
	if parts := yearLast.FindStringSubmatch(text); parts != nil {
		return eitherOrder(text, parts[1], parts[2], parts[3])
	}
	if s, ok := seconds(strings.TrimPrefix(text, "@")); ok {
		return s, nil
	}
	if s, ok := written(text, standardLayouts); ok {
		return s, nil
	}
	if s, ok := written(text, otherLayouts); ok {
		return s, nil
	}
	if err := refuseCapitalM(text); err != nil {
		return Span{}, err
	}
	if s, ok := relative(strings.ToLower(text), now); ok {
		return s, nil
	}
	return Span{}, fmt.Errorf("%.40q %w: write it like %s", text, ErrUnknownForm, Forms)
}

func seconds(digits string) (Span, bool) {
	n, err := strconv.ParseUint(digits, 10, 63)
	return Span{first: int64(n)}, err == nil
}

// yearOrDay reads four digits as a year, and eight as a day of the last or this century.
func yearOrDay(digits string) (Span, bool) {
	if s, ok := written(digits, []layout{{"2006", year}}); ok {
		return s, true
	}
	return compact(digits, layout{"20060102", day})
}

// compact reads digits that begin with a year of the last or this century.
func compact(digits string, layouts ...layout) (Span, bool) {
	if !strings.HasPrefix(digits, "19") && !strings.HasPrefix(digits, "20") {
		return Span{}, false
	}
	return written(digits, layouts)
}

// number reads digits, which may be a year, a date without hyphens or unix seconds.
func number(digits string) (Span, error) {
	if s, ok := yearOrDay(digits); ok {
		return s, nil
	}
	if s, ok := compact(digits, layout{"200601021504", clockTime}, layout{"20060102150405", clockTime}); ok {
		return s, nil
	}
	// As seconds, these would lie in the early 1970s. A round number such as 86400 is no date.
	mayBeDate := len(digits) == 8 || len(digits) > 4 && len(digits) < 8 && !strings.HasSuffix(digits, "00")
	s, fits := seconds(digits)
	switch {
	case mayBeDate:
		example := "2024-06-30"
		if month, err := time.Parse("200601", digits); err == nil {
			example = month.Format("2006-01")
		}
		return s, fmt.Errorf("%s may be a date or unix seconds: write a date like %s, or @%[1]s for seconds", digits, example)
	case len(digits) == 13 && digits[0] == '1':
		return s, fmt.Errorf("%s looks like milliseconds: write %s, which is in seconds", digits, digits[:10])
	case !fits:
		return s, fmt.Errorf("%.40q %w: it has too many digits", digits, ErrUnknownForm)
	}
	return s, nil
}

// eitherOrder reads a date that ends with its year, if only one order of day and month is possible.
func eitherOrder(text, a, b, inYear string) (Span, error) {
	layouts := []layout{{"2006 1 2", day}}
	dayFirst, mayBeDayFirst := written(inYear+" "+b+" "+a, layouts)
	monthFirst, mayBeMonthFirst := written(inYear+" "+a+" "+b, layouts)
	switch {
	case mayBeDayFirst && mayBeMonthFirst && dayFirst.first != monthFirst.first:
		return Span{}, fmt.Errorf("%q does not show the order of day and month: write %s or %s", text, dayFirst, monthFirst)
	case mayBeDayFirst:
		return dayFirst, nil
	case mayBeMonthFirst:
		return monthFirst, nil
	}
	return Span{}, fmt.Errorf("%q %w: there is no such day", text, ErrUnknownForm)
}

// layout is a format of the package time, and how long a time in it lasts.
type layout struct {
	format string
	unit   unit
}

var (
	standardLayouts = []layout{{time.RFC3339, moment}, {time.DateOnly, day}, {"2006-01", month}}
	otherLayouts    = []layout{
		{"2006-01-02 15:04:05Z07:00", moment}, {"2006-01-02T15:04Z07:00", moment}, {"2006-01-02T15:04:05Z0700", moment},
		{"2006-01-02 15:04:05 -0700", moment}, {"2006-01-02 15:04:05 UTC", moment}, {"2006-01-02 15:04 UTC", moment},
		{"2 Jan 2006, 15:04:05 UTC", moment}, // as the console prints a time
		{"2006-01-02T15:04:05", clockTime}, {"2006-01-02T15:04", clockTime}, {time.DateTime, clockTime}, {"2006-01-02 15:04", clockTime},
		{"2006-1-2", day}, {"2006/1/2", day}, {"2006.1.2", day},
		{"2 Jan 2006", day}, {"2 January 2006", day}, {"Jan 2 2006", day}, {"January 2 2006", day}, {"Jan 2, 2006", day}, {"January 2, 2006", day},
		{"2006-1", month}, {"2006/1", month}, {"1/2006", month}, {"Jan 2006", month}, {"January 2006", month},
	}
)

// written reads a text in the first layout that fits. It cuts off a fraction of a second.
func written(text string, layouts []layout) (Span, bool) {
	for _, l := range layouts {
		if t, err := time.Parse(l.format, text); err == nil {
			return Span{first: t.Unix(), unit: l.unit}, true
		}
	}
	return Span{}, false
}
