package table

import (
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestTimesAtTheEdgesOfEachFormat(t *testing.T) {
	zone := time.FixedZone("", 2*3600)
	for _, c := range []struct {
		format     DateFormat
		text, want string
	}{
		{"", "3 Feb 2024 23:59:59", "2024-02-03T21:59:59Z"},
		{"", "3 Feb 2024 24:00", ""},
		{"", "3 Feb 2024 10:60", ""},
		{"", "3 Feb 2024 10:00:60", ""},
		{"", "30 Feb 2024 10:00", ""},
		{"", "3 Feb 2024 at 12:30 p.m.", "2024-02-03T10:30:00Z"},
		{"", "3 Feb 2024 11:30 am", "2024-02-03T09:30:00Z"},
		{"", "3 Feb 2024 13:30 pm", ""},
		{"", "3 Feb 2024 10:00 +05:45", "2024-02-03T04:15:00Z"},
		{"", "3 Feb 2024 10:00 -05:45", "2024-02-03T15:45:00Z"},
		{"", "Tuesday, 3rd Sept 2024", "2024-09-02T22:00:00Z"},
		{"", "3" + strings.Repeat(" ", 91) + "Feb 2024", "2024-02-02T22:00:00Z"},
		{"", "3" + strings.Repeat(" ", 92) + "Feb 2024", ""},
		{"", "September, 2024", "2024-08-31T22:00:00Z"},
		{"", "2024 Q3", "2024-06-30T22:00:00Z"},
		{"", "1499", ""},
		{Year, "1499", "1498-12-31T22:00:00Z"},
		{Year, "0999", ""},
		{Year, "1000", "0999-12-31T22:00:00Z"},
		{Year, "14990", ""},
		{DayFirst, "04/03/2024", "2024-03-03T22:00:00Z"},
		{DayFirst, "4.3.24 7:05", "2024-03-04T05:05:00Z"},
		{DayFirst, "04032024", "2024-03-03T22:00:00Z"},
		{DayFirst, "2024/03/04", "2024-03-03T22:00:00Z"},
		{DayFirst, "20240304070509", "2024-03-04T05:05:09Z"},
		{MonthFirst, "04/03/2024", "2024-04-02T22:00:00Z"},
		{MonthFirst, "04032024", "2024-04-02T22:00:00Z"},
		{MonthFirst, "202403040705", "2024-03-04T05:05:00Z"},
		{YearFirst, "24/03/04", "2024-03-03T22:00:00Z"},
		{"", "190001010000", "1899-12-31T22:00:00Z"},
		{"", "189912310000", "1976-01-08T01:25:10Z"},
		{"", "209912310000", "2099-12-30T22:00:00Z"},
		{"", "210001010000", "1976-08-27T13:36:50Z"},
		{"", "21000101000000", "2099-12-31T22:00:00Z"},
		{"", "-100000000", "1966-10-31T14:13:20Z"},
		{"", "17069670000", ""},
		{"", "1706967000000001", "2024-02-03T13:30:00.000001Z"},
		{"", "99999999999999999999", ""},
		{UnixSeconds, "20240203", "1970-08-23T06:16:43Z"},
		{UnixMillis, "2024", "1970-01-01T00:00:02.024Z"},
		{ExcelSerial, "2024", "1905-07-15T22:00:00Z"},
		{ExcelSerial, "45325,75", "2024-02-03T16:00:00Z"},
		{ExcelSerial, "2958465", "9999-12-30T22:00:00Z"},
		{ExcelSerial, "2958466", ""},
		{ExcelSerial, "-1", ""},
	} {
		got := ""
		if moment, err := ParseTime(c.text, c.format, zone); err == nil {
			got = moment.UTC().Format(time.RFC3339Nano)
		}
		same(t, c.text+" as "+string(c.format), got, c.want)
	}
	_, err := ParseTime("soon", "", zone)
	same(t, "the error", message(err), `"soon" is not a clear date: write it as 2024-01-31 or 2024-01, in RFC 3339 or in unix seconds, or see --date-format`)
}

func TestAWrittenTimeIsReadBack(t *testing.T) {
	layouts := map[DateFormat][]string{
		"":         {time.RFC3339, time.RFC1123Z, time.RubyDate, "January 2, 2006 3:04:05 PM -07:00", "2006/1/2 15:04:05 -0700"},
		DayFirst:   {"2.1.2006 15:04:05 -0700", time.RFC3339},
		MonthFirst: {"01/02/06 3:04:05pm -0700", time.RFC3339},
		YearFirst:  {"06-01-02 15:04:05 -0700", time.RFC3339},
	}
	rapid.Check(t, func(r *rapid.T) {
		zone := time.FixedZone("", 900*rapid.IntRange(-48, 56).Draw(r, "offset in quarters of an hour"))
		want := time.Unix(rapid.Int64Range(0, 3e9).Draw(r, "seconds"), 0).In(zone)
		format := rapid.SampledFrom([]DateFormat{"", DayFirst, MonthFirst, YearFirst}).Draw(r, "format")
		text := want.Format(rapid.SampledFrom(layouts[format]).Draw(r, "layout"))
		if got, err := ParseTime(text, format, time.UTC); err != nil || !got.Equal(want) {
			r.Fatalf("%s is read as %v, %v", text, got, err)
		}
	})
}

func TestASurveyOfDatesNamesItsEvidence(t *testing.T) {
	const number = ` may be a month, a year, a spreadsheet's day number or unix seconds: write dates as 2024-01-31, or choose --date-format month, year, excel, unix, dmy or mdy`
	for dates, want := range map[string]string{
		"":                             "",
		"soon":                         "",
		"7 2024-01-01":                 "",
		"7 13/01/2024":                 "dmy",
		"2024-01-01 7 8":               `"7" in line 2` + number,
		"soon 7":                       `"7" in line 2` + number,
		"2012-13":                      "",
		"1998-01 1999-00":              `"1999-00" in line 2 looks like a span of two years, so that 2011-12 would be no month: write dates as 2024-01-31, or choose --date-format month`,
		"2009-10 2010-11":              `"2009-10" in line 1 is ambiguous, every date may be a month or a span of two years: write dates as 2024-01-31, or choose --date-format month`,
		"01/01/2024 02/02/2024":        "dmy",
		"01/02/2024 02/13/2024":        "mdy",
		"99/01/02":                     "ymd",
		"01.02.2024 03.04.2024":        "dmy",
		"02.13.24 02.12.24":            "mdy",
		"01/01/2024 01/02/2024":        `"01/02/2024" in line 2 is ambiguous, the order of day and month is unknown: choose --date-format dmy or mdy`,
		"01/02/03 01.02.03":            `"01/02/03" in line 1 is ambiguous, the order of day and month is unknown: choose --date-format dmy or mdy or ymd`,
		"1/1/2024 13/1/2024 1/13/2024": `"1/13/2024" in line 3 and "13/1/2024" in line 2 have day and month in different orders: choose --date-format dmy or mdy`,
	} {
		var survey DateSurvey
		for i, date := range strings.Fields(dates) {
			survey.Add(i+1, date)
		}
		format, err := survey.Format()
		same(t, dates, string(format)+message(err), want)
	}
}
