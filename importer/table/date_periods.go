package table

import (
	"regexp"
	"strings"
	"time"
)

// These patterns expect lower case.
var (
	plainYear = regexp.MustCompile(`^((?:1[5-9]|2[01])\d\d)(?:[.,]0+|年)?$`)
	quarter   = regexp.MustCompile(`^(?:(\d{4})[- ]?q([1-4])|q([1-4])[-/ ]?(\d{4}))$`)
	yearSpan  = regexp.MustCompile(`^\d\d(\d\d)[-/](\d\d)$`)
)

var (
	monthLayouts = []string{
		"2006-1", "2006/1", "2006m1", "2006年1月", "1/2006", "1-2006", "01.2006",
		"Jan 2006", "January 2006", "Jan-2006", "January-2006", "Jan. 2006", "January, 2006", "Jan2006", "2006 Jan", "2006 January", "2006-Jan",
	}
	// These could also be days or plain numbers, so they need the format Month.
	doubtfulMonthLayouts = []string{"200601", "2006.01", "Jan-06", "Jan 06", "1/06"}
)

// parsePeriod reads a year, a quarter or a month as its first moment.
func parsePeriod(text string, format DateFormat, zone *time.Location) (time.Time, bool) {
	if format == UnixSeconds || format == UnixMillis || format == ExcelSerial || len(text) > len("September, 2006") {
		return time.Time{}, false
	}
	text = strings.Replace(strings.ToLower(text), "sept ", "sep ", 1)
	if year := plainYear.FindStringSubmatch(text); year != nil {
		return time.Date(atoi(year[1]), 1, 1, 0, 0, 0, 0, zone), true
	}
	if q := quarter.FindStringSubmatch(text); q != nil {
		return time.Date(atoi(q[1]+q[4]), time.Month(3*atoi(q[2]+q[3])-2), 1, 0, 0, 0, 0, zone), true
	}
	layouts := [][]string{monthLayouts}
	if format == Month {
		layouts = append(layouts, doubtfulMonthLayouts)
	}
	for _, some := range layouts {
		for _, layout := range some {
			if month, err := time.ParseInLocation(layout, text, zone); err == nil {
				return month, true
			}
		}
	}
	return time.Time{}, false
}

// spansYears reports whether a text can be a season or a financial year, as in 2012-13.
func spansYears(text string) bool {
	years := yearSpan.FindStringSubmatch(text)
	return years != nil && (atoi(years[1])+1)%100 == atoi(years[2])
}

// IsPeriod reports whether a text is a year, a quarter or a month.
func IsPeriod(text string, format DateFormat) bool {
	_, ok := parsePeriod(text, format, time.UTC)
	return ok
}
