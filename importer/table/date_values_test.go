package table

import (
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

func TestDatesInISOForm(t *testing.T) {
	american, german := DateReader{Order: MonthFirst}, DateReader{Format: DayFirst, Order: DayFirst}
	for reader, dates := range map[DateReader]map[string]string{
		{}: {
			"02/01/2020": "", "02/02/2020": "2020-02-02", "5 March 2024": "2024-03-05", "2024/3/5": "2024-03-05", "20240305": "2024-03-05",
			"March 2024": "2024-03", "3/2024": "2024-03", "2 Jan 06": "", "1950": "", "2024Q1": "", "1880s": "", "44 BC": "", "unknown": "",
			"2024-03-05 14:30": "", "45000": "", "1700000000": "", "1950.0": "",
		},
		american: {
			"02/01/2020": "2020-02-01", "2 1 2020": "2020-02-01", "Sat, 2/1/2020": "2020-02-01", "about 2/1/2020": "about 2020-02-01",
			"2/1/2020 2:30 PM": "2020-02-01T14:30:00", "2/1/2020 00:00": "2020-02-01", "2/1/2020 14:30 +01:00": "2020-02-01T14:30:00+01:00",
			"02/01/20": "", "02/30/2020": "", "2/1/2020 - 3/1/2020": "", "02012020": "",
			"21/11/2023": `"21/11/2023" has the day first, but the other dates have the month first: correct it`,
		},
		german: {
			"05.03.2024": "2024-03-05", "5. 3. 2024": "2024-03-05", "05.03.24": "2024-03-05", "05032024": "2024-03-05", "20101112": "2010-11-12",
			"02-Jan-20": "2020-01-02", "1950": "",
		},
		{Format: YearFirst}:                     {"24/03/05": "2024-03-05"},
		{Format: Month}:                         {"202403": "2024-03", "Mar-24": "2024-03"},
		{Format: ExcelSerial}:                   {"45000": "2023-03-15", "1950": "1905-05-03", "March 2024": "2024-03"},
		{Format: UnixSeconds, KeepsYears: true}: {"1700000000": "2023-11-14T22:13:20", "1950": "", "20240305": "2024-03-05"},
	} {
		for text, want := range dates {
			if want == "" {
				want = text
			}
			got, err := reader.ISO(text)
			same(t, text, got+message(err), want)
		}
	}
}

func TestAColumnIsReadInTheOrderThatItProves(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		order := rapid.SampledFrom([]DateFormat{DayFirst, MonthFirst}).Draw(t, "order")
		layout := rapid.SampledFrom([]string{"02/01/2006", "2.1.2006", "02-01-2006"}).Draw(t, "layout")
		if order == MonthFirst {
			layout = strings.NewReplacer("2006", "2006", "2", "1", "1", "2").Replace(layout)
		}
		var survey OrderSurvey
		var days []time.Time
		var want DateFormat
		for _, n := range rapid.SliceOf(rapid.IntRange(0, 80_000)).Draw(t, "days") {
			day := time.Date(1850, 1, 1+n, 0, 0, 0, 0, time.UTC)
			days = append(days, day)
			survey.Add(len(days), day.Format(layout))
			if day.Day() > 12 {
				want = order
			}
		}
		if proven, err := survey.Proven(); proven != want || err != nil {
			t.Fatalf("the dates prove %q (%v), want %q", proven, err, want)
		}
		for _, day := range days {
			if got, err := (DateReader{Order: order}).ISO(day.Format(layout)); got != day.Format(time.DateOnly) {
				t.Fatalf("%s is read as %s (%v)", day.Format(layout), got, err)
			}
		}
	})
}

func TestAValueMayHaveEveryOffsetThatATimestampMayHave(t *testing.T) {
	dates := &assertion.Schema{Type: assertion.TypeDate}
	for _, offset := range []string{
		"Z", "z", " UTC", " gmt", "+00", "-05", "+5", "+0530", "+05:30", " +0100", " -03:30", " GMT+2", " UTC-04:00", " +0000 UTC", " +0100 CET",
		" GMT+0100 (Central European Time)", "+01:00[Europe/Berlin]", "Z[UTC]",
	} {
		for _, clock := range []string{"T14:30:05", " 14:30:05.123456", " 14:30:05,5", " 9:30"} {
			text := "2024-03-09" + clock + offset
			moment, err := ParseTime(text, "", time.UTC)
			if err != nil {
				continue
			}
			got := measure.NewReader(dates).Read(assertion.Text(text))
			same(t, text, got, measure.Reading{Type: assertion.TypeDate, Low: float64(moment.Unix()), High: float64(moment.Unix())})
		}
	}
	same(t, "a zone's name alone", measure.NewReader(dates).Fits(assertion.Text("2024-03-09 14:30:05 CST")), false)
	same(t, "the rules of 0.9", measure.NewVersion9Reader(dates).Fits(assertion.Text("2024-03-09 14:30:05+01")), false)
}
