package table

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// DateFormat says how to read dates that can be read in several ways. Dates that
// cannot, such as ISO 8601, are read under every format, including the empty one.
type DateFormat string

// The date formats.
const (
	DayFirst    DateFormat = "dmy"
	MonthFirst  DateFormat = "mdy"
	YearFirst   DateFormat = "ymd"
	Month       DateFormat = "month"
	Year        DateFormat = "year"
	UnixSeconds DateFormat = "unix"
	UnixMillis  DateFormat = "unix-ms"
	ExcelSerial DateFormat = "excel"
)

// DateFormats lists the date formats.
func DateFormats() []DateFormat {
	return []DateFormat{DayFirst, MonthFirst, YearFirst, Month, Year, UnixSeconds, UnixMillis, ExcelSerial}
}

const localTimeLayout = "2006-01-02T15:04:05.999999999"

// These patterns expect lower case.
var (
	bareNumber  = regexp.MustCompile(`^(-?\d+)(?:[.,]\d+)?$`)
	numericDate = regexp.MustCompile(`^(\d{1,4})[-/.年] ?(\d{1,2})[-/.月] ?(\d{1,4})[.日]?$`)
	timeOfDay   = regexp.MustCompile(`(?:t|,? (?:at )?)(\d{1,2}):(\d\d)(?::(\d\d)(?:[.,]\d+)?)? ?(?:([ap])\.?m\.?)?` +
		` ?(z|utc|gmt)?(?:([+-])([01]?\d):?([0-5]\d)?)?(?: utc)?$`)
	weekday       = regexp.MustCompile(`^(mon|tue|wed|thu|fri|sat|sun)[a-z]*,? `)
	ordinalSuffix = regexp.MustCompile(`(\d)(st|nd|rd|th)\b`)
	punctuation   = regexp.MustCompile(`[-/., ]+`)
)

// programLayouts are how programs write times. None takes a zone's abbreviation in
// place of an offset: CST is several zones.
var programLayouts = []string{
	time.RFC3339, time.DateOnly, time.DateTime, "20060102T150405Z0700", "20060102T150405", "20060102 15:04:05",
	time.ANSIC, "Mon Jan _2 15:04:05 -0700 2006",
	"Mon Jan _2 15:04:05 2006 -0700", // git
	"02/Jan/2006:15:04:05 -0700",     // web server logs
	"02Jan2006:15:04:05",             // SAS
}

// namedOffset matches an offset with the zone's name that Go, JavaScript and Java add.
var namedOffset = regexp.MustCompile(`(:\d\d(?:\.\d+)? ?(?:GMT)?(?:Z|[+-]\d\d:?\d\d))(?: [A-Z]{3,5}| \(.+\)|\[.+\])$`)

var namedMonthLayouts = []string{
	"2 Jan 2006", "2 January 2006", "Jan 2 2006", "January 2 2006", "2006 Jan 2", "2 Jan 06", "2Jan2006",
}

// ParseTime reads a date with an optional time of day, or a year, quarter or month as its
// first moment. zone applies if the text names none.
func ParseTime(text string, format DateFormat, zone *time.Location) (time.Time, error) {
	if moment, ok := parseTime(text, format, zone); ok {
		return moment, nil
	}
	return time.Time{}, fmt.Errorf("%s is not a clear date: write it as 2024-01-31 or 2024-01, in RFC 3339 or in unix seconds, "+
		"or see --date-format", Quote(text))
}

func parseTime(text string, format DateFormat, zone *time.Location) (time.Time, bool) {
	if len(text) > 100 {
		return time.Time{}, false
	}
	if moment, ok := parsePeriod(text, format, zone); ok {
		return moment, true
	}
	if match := bareNumber.FindStringSubmatch(text); match != nil {
		return parseNumericTime(text, match[1], format, zone)
	}
	if len(text) > len("2006-01-02T15:04:05Z") && !isDigits(text[len(text)-1:]) {
		text = namedOffset.ReplaceAllString(text, "$1")
	}
	withOffset := strings.Replace(text, " UTC ", " +0000 ", 1) // as date(1) prints it
	for _, layout := range programLayouts {
		if moment, err := time.ParseInLocation(layout, withOffset, zone); err == nil {
			return moment, true
		}
	}
	text = strings.ToLower(strings.Join(strings.Fields(text), " "))
	clock := timeOfDay.FindStringSubmatch(text)
	if clock == nil {
		day, ok := parseDay(text, format)
		return inZone(day, zone), ok
	}
	day, ok := parseDay(strings.TrimSuffix(text, clock[0]), format)
	hour, minute, second := atoi(clock[1]), atoi(clock[2]), atoi(clock[3])
	half, utc, sign := clock[4], clock[5], clock[6]
	ok = ok && hour < 24 && minute < 60 && second < 60 && (half == "" || hour <= 12)
	switch half {
	case "a":
		hour %= 12
	case "p":
		hour = hour%12 + 12
	}
	if utc != "" || sign != "" {
		zone = time.FixedZone("", atoi(sign+clock[7])*3600+atoi(sign+clock[8])*60)
	}
	return time.Date(day.Year(), day.Month(), day.Day(), hour, minute, second, 0, zone), ok
}

func parseDay(text string, format DateFormat) (time.Time, bool) {
	text = weekday.ReplaceAllString(text, "")
	layouts := namedMonthLayouts
	if parts := numericDate.FindStringSubmatch(text); parts != nil {
		text = strings.Join(parts[1:], " ")
		switch {
		case len(parts[1]) == 4:
			layouts = []string{"2006 1 2"}
		case format == DayFirst:
			layouts = []string{"2 1 2006", "2 1 06"}
		case format == MonthFirst:
			layouts = []string{"1 2 2006", "1 2 06"}
		case format == YearFirst:
			layouts = []string{"06 1 2"}
		}
	} else {
		text = punctuation.ReplaceAllString(ordinalSuffix.ReplaceAllString(text, "$1"), " ")
		text = strings.Replace(text, "sept ", "sep ", 1)
	}
	for _, layout := range layouts {
		if day, err := time.Parse(layout, text); err == nil {
			return day, true
		}
	}
	return time.Time{}, false
}

// parseNumericTime goes by the number of digits unless the format says otherwise.
func parseNumericTime(text, whole string, format DateFormat, zone *time.Location) (time.Time, bool) {
	count, err := strconv.ParseInt(whole, 10, 64)
	if err != nil {
		return time.Time{}, false
	}
	const compact = "20060102150405"
	layout, digits := "", len(strings.TrimPrefix(whole, "-"))
	switch {
	case format == UnixSeconds:
		return time.Unix(count, 0), true
	case format == UnixMillis:
		return time.UnixMilli(count), true
	case format == ExcelSerial:
		days, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
		moment, ok := serialTime(days, false)
		return inZone(moment, zone), ok && err == nil
	case format == DayFirst && digits == 8:
		layout = "02012006"
	case format == MonthFirst && digits == 8:
		layout = "01022006"
	case digits == 8 || digits == 12 || digits == 14 || digits == 4 && format == Year:
		layout = compact[:digits]
	}
	moment, err := time.ParseInLocation(layout, whole, zone)
	// Twelve digits are unix milliseconds unless they give a likely year.
	if year := moment.Year(); err == nil && year >= 1000 && (digits != 12 || year >= 1900 && year < 2100) {
		return moment, true
	}
	switch digits {
	case 9, 10:
		return time.Unix(count, 0), true
	case 12, 13:
		return time.UnixMilli(count), true
	case 15, 16:
		return time.UnixMicro(count), true
	case 18, 19:
		return time.Unix(0, count), true
	}
	return time.Time{}, false
}

func inZone(t time.Time, zone *time.Location) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), 0, zone)
}

// atoi reads digits that a pattern has matched; none are 0.
func atoi(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

var (
	dateOrders = [...]DateFormat{DayFirst, MonthFirst, YearFirst}
	dottedDate = regexp.MustCompile(`^\d+\.`)
)

// DateSurvey finds the format of a column of dates. The zero value is ready for use.
type DateSurvey struct {
	certain    int
	numbers    tally                  // too small to be told apart: months, serials, seconds
	spans      tally                  // such as 2012-13, beside which 2011-12 is no month
	ambiguous  tally                  // dates that differ between orders
	against    [len(dateOrders)]tally // dates that only other orders can read
	seasons    tally                  // such as 2011-12, which is a month or a span
	season     string                 // the latest of them
	twoSeasons bool
	ordered    bool
	undotted   bool
}

// Add takes in one cell.
func (s *DateSurvey) Add(line int, text string) {
	if _, ok := parseTime(text, "", time.UTC); ok {
		s.certain++
		if spansYears(text) {
			s.seasons.add(line, text)
			s.season, s.twoSeasons = text, s.twoSeasons || s.season != "" && s.season != text
		}
		return
	}
	if spansYears(text) {
		s.spans.add(line, text)
	}
	if bareNumber.MatchString(text) {
		s.numbers.add(line, text)
		return
	}
	var readings []int64
	var failed []int
	for i, order := range dateOrders {
		if moment, ok := parseTime(text, order, time.UTC); ok {
			readings = append(readings, moment.Unix())
		} else {
			failed = append(failed, i)
		}
	}
	if len(readings) == 0 {
		return
	}
	s.certain++
	s.ordered, s.undotted = true, s.undotted || !dottedDate.MatchString(text)
	for _, i := range failed {
		s.against[i].add(line, text)
	}
	if len(slices.Compact(readings)) > 1 {
		s.ambiguous.add(line, text)
	}
}

// Format returns the one format that fits all cells, or an error if there is doubt.
func (s *DateSurvey) Format() (DateFormat, error) {
	if s.numbers.count > s.certain {
		return "", fmt.Errorf("%s may be a month, a year, a spreadsheet's day number or unix seconds: write dates as 2024-01-31, "+
			"or choose --date-format month, year, excel, unix, dmy or mdy", s.numbers.example())
	}
	if s.spans.count > 0 && s.certain > 0 {
		return "", fmt.Errorf("%s looks like a span of two years, so that 2011-12 would be no month: write dates as 2024-01-31, "+
			"or choose --date-format month", s.spans.example())
	}
	if s.twoSeasons && s.seasons.count == s.certain {
		return "", fmt.Errorf("%s is ambiguous, every date may be a month or a span of two years: write dates as 2024-01-31, "+
			"or choose --date-format month", s.seasons.example())
	}
	var fitting []string
	for i, order := range dateOrders {
		if s.against[i].count == 0 {
			fitting = append(fitting, string(order))
		}
	}
	switch {
	case !s.ordered:
		return "", nil
	case len(fitting) == 0:
		return "", fmt.Errorf("%s and %s have day and month in different orders: choose --date-format dmy or mdy",
			s.against[0].example(), s.against[1].example())
	case len(fitting) == 1, s.ambiguous.count == 0, !s.undotted && fitting[0] == string(DayFirst):
		return DateFormat(fitting[0]), nil
	}
	return "", fmt.Errorf("%s is ambiguous, the order of day and month is unknown: choose --date-format %s",
		s.ambiguous.example(), strings.Join(fitting, " or "))
}
