package unixtime

import (
	"errors"
	"strings"
	"testing"
	"time"
)

// now is in a time zone in which a new day has begun, while in UTC it is still 9 March.
var now = time.Date(2026, 3, 10, 1, 30, 0, 0, time.FixedZone("east", 2*3600))

const present = "2026-03-09T23:30:00Z"

func utc(seconds uint64) string { return time.Unix(int64(seconds), 0).UTC().Format(time.RFC3339) }

func TestTheFormsThatPeopleType(t *testing.T) {
	for want, texts := range map[string][]string{
		"2020":                 {"2020", " 2020 "},
		"1856":                 {"1856"},
		"2020-12":              {"2020-12", "2020/12", "12/2020", "Dec 2020", "december 2020"},
		"2020-12-08":           {"2020-12-08", "2020-12-8", "20201208", "2020/12/08", "8 Dec 2020", "December 8, 2020"},
		"2020-12-25":           {"25/12/2020", "12/25/2020", "25.12.2020"},
		"2020-04-04":           {"04/04/2020"},
		"2020-12-08T14:30:00Z": {"2020-12-08T14:30:00.9Z", "2020-12-08T15:30:00+01:00", "2020-12-08 14:30", "8 Dec 2020, 14:30:00 UTC", "202012081430", "1607437800", "@1607437800"},
		"1970-01-01T00:00:00Z": {"0"},
		"1970-01-01T00:01:40Z": {"100"},
		"1970-01-01T00:33:40Z": {"@2020"},
		"1970-01-02T00:00:00Z": {"86400"},
		present:                {"now", "0s"},
		"2026-03-10":           {"today", "Today"},
		"2026-03-09":           {"yesterday"},
		"2026-03-11":           {"tomorrow"},
		"2026-03-09T22:00:00Z": {"1h30m", "90m", "90 minutes ago"},
		"2026-03-06T23:30:00Z": {"3d", "3 days ago", "3 days", "3d ago", "72h"},
		"2026-03-02T23:30:00Z": {"a week ago", "last week", "1w"},
		"2026-02-09T23:30:00Z": {"1 month ago"},
		"2024-03-09T23:30:00Z": {"2 years ago"},
		"2026-03-11T23:30:00Z": {"in 2 days"},
	} {
		for _, text := range texts {
			if got, err := Parse(text, now); err != nil || got.String() != want {
				t.Errorf("%q is %s (%v), want %s", text, got, err, want)
			}
		}
	}
	if got, _ := Parse("a month ago", time.Date(2026, 3, 31, 0, 0, 0, 0, time.UTC)); got.String() != "2026-02-28T00:00:00Z" {
		t.Errorf("a month before 31 March is %s", got)
	}
}

func TestARefusalShowsTheRightSpelling(t *testing.T) {
	for text, want := range map[string]string{
		"03/04/2020": "write 2020-04-03 or 2020-03-04", "202012": "like 2020-12, or @202012", "08122020": "@08122020", "20201340": "@20201340",
		"44173": "@44173", "1607437800000": "write 1607437800,", "31/31/2020": "no such day", "99999999999999999999": "too many digits",
		"": Forms, "soon": Forms, "-1": Forms, "-8h": Forms, "d": Forms, "1.5": Forms, "1.5d": Forms, "2026-02-30": Forms, "03/04/20": Forms, "in 3 days ago": Forms,
	} {
		if got, err := Parse(text, now); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q is %s (%v), want an error with %q", text, got, err, want)
		}
	}
}

func TestEachUseChoosesItsSecond(t *testing.T) {
	for _, tc := range []struct{ text, timestamp, start, localStart, end, asOf string }{
		{"2024", "2024-01-01T00:00:00Z", "2024-01-01T00:00:00Z", "2023-12-31T22:00:00Z", "2024-12-31T23:59:59Z", "2024-12-31T23:59:59Z"},
		{"2024-02", "2024-02-01T00:00:00Z", "2024-02-01T00:00:00Z", "2024-01-31T22:00:00Z", "2024-02-29T23:59:59Z", "2024-02-29T23:59:59Z"},
		{"2024-02-29", "2024-02-29T00:00:00Z", "2024-02-29T00:00:00Z", "2024-02-28T22:00:00Z", "2024-02-29T23:59:59Z", "2024-02-29T23:59:59Z"},
		{"2026", "2026-01-01T00:00:00Z", "2026-01-01T00:00:00Z", "2025-12-31T22:00:00Z", present, present},
		{"2026-03", "2026-03-01T00:00:00Z", "2026-03-01T00:00:00Z", "2026-02-28T22:00:00Z", present, present},
		{"2031", "2031-01-01T00:00:00Z", "2031-01-01T00:00:00Z", "2030-12-31T22:00:00Z", present, "2031-12-31T23:59:59Z"},
		{"2026-03-10", present, "2026-03-10T00:00:00Z", "2026-03-09T22:00:00Z", present, "2026-03-10T23:59:59Z"},
		{"today", present, "2026-03-09T22:00:00Z", "2026-03-09T22:00:00Z", present, present},
		{"yesterday", "2026-03-09T00:00:00Z", "2026-03-08T22:00:00Z", "2026-03-08T22:00:00Z", present, present},
		{"now", present, present, present, present, present},
		{"2031-01-01T08:00:00Z", "2031-01-01T08:00:00Z", "2031-01-01T08:00:00Z", "2031-01-01T08:00:00Z", "2031-01-01T08:00:00Z", "2031-01-01T08:00:00Z"},
	} {
		s, err := Parse(tc.text, now)
		timestamp, stampErr := s.Timestamp()
		end, open, endErr := s.End()
		asOf, asOfErr := s.AsOf()
		if err := errors.Join(err, stampErr, endErr, asOfErr); err != nil {
			t.Fatal(err)
		}
		got := [...]string{utc(timestamp), utc(s.Start()), utc(s.LocalStart()), utc(end), utc(asOf)}
		if want := [...]string{tc.timestamp, tc.start, tc.localStart, tc.end, tc.asOf}; got != want || open != (tc.end == present) {
			t.Errorf("%q gives %v, present: %v; want %v", tc.text, got, open, want)
		}
	}
}

func TestOnlyAStartMayLieBefore1970(t *testing.T) {
	for _, text := range []string{"1953", "1000", "1912-04-15", "1969-12-31T23:59:59Z", "60000d"} {
		for _, choose := range []func(Span) (uint64, error){Span.Timestamp, Span.LocalTimestamp, Span.AsOf} {
			if got, err := Read(text, now, choose); !errors.Is(err, ErrBefore1970) {
				t.Errorf("%q was read as %d (%v)", text, got, err)
			}
		}
		if s, err := Parse(text, now); err != nil || s.Start() != 0 || s.LocalStart() != 0 {
			t.Errorf("%q starts at %d (%v)", text, s.Start(), err)
		}
	}
}

func TestAParameterIsAYearADayOrSeconds(t *testing.T) {
	for text, want := range map[string]string{
		"2024": "2024", "20201208": "2020-12-08", "20201308": "1970-08-22T19:28:28Z", "1607437800": "2020-12-08T14:30:00Z", "0": "1970-01-01T00:00:00Z",
		Parameter(2024): "1970-01-01T00:33:44Z", Parameter(20201208): "1970-08-22T19:26:48Z", "@60": "1970-01-01T00:01:00Z",
		"2024-06": "2024-06", "2024-06-30": "2024-06-30", "2011-12-01T01:00:00+01:00": "2011-12-01T00:00:00Z",
		"yesterday": "", "3d": "", "": "", "-1": "", "9223372036854775808": "",
	} {
		if got, err := ParseParameter(text, now); (err != nil) != (want == "") || err == nil && got.String() != want {
			t.Errorf("%q is %s (%v), want %q", text, got, err, want)
		}
	}
}

func TestParseBound(t *testing.T) {
	for text, want := range map[string]string{
		"1066": "1066", "0800": "0800", "2024-06": "2024-06", "2011-12-01T01:00:00+01:00": "2011-12-01T01:00:00+01:00",
		"Dec 2020": "2020-12", "tomorrow": "2026-03-11", "1607437800": "2020-12-08T14:30:00Z",
		"800": "", "soon": "", "@99999999999999": "",
	} {
		if got, err := ParseBound(text, now); got != want || (err != nil) != (want == "") {
			t.Errorf("%q is %q (%v), want %q", text, got, err, want)
		}
	}
}

func TestALengthAloneIsNoEnd(t *testing.T) {
	for text, words := range map[string]string{"30d": "30 days", " 2  Weeks": "2 weeks", "1y": "1 year", "90m": "90 minutes", "1h30m": "1h30m", "a month": "a month"} {
		ahead, behind := "in "+words, words+" ago"
		_, ofClaim := ParseEnd(text, now)
		_, ofDecision := ParseDecisionEnd(text, now)
		for _, err := range []error{ofClaim, ofDecision} {
			if err == nil || !strings.HasSuffix(err.Error(), `write "`+ahead+`" or "`+behind+`"`) {
				t.Errorf("%q as an end: %v", text, err)
			}
		}

		age, err := ParseBound(text, now)
		if err != nil {
			t.Errorf("%q as a beginning: %v", text, err)
		}
		if end, err := ParseEnd(behind, now); end != age || err != nil {
			t.Errorf("%q is %s (%v), want %s", behind, end, err, age)
		}
		if end, err := ParseDecisionEnd(ahead, now); int64(end) <= now.Unix() || err != nil {
			t.Errorf("%q is %d (%v), which is not ahead", ahead, end, err)
		}
	}

	for _, text := range []string{"2027", "@0", "now", "last week", "tomorrow", "2 May 2027"} {
		if _, err := ParseEnd(text, now); err != nil {
			t.Errorf("%q as an end: %v", text, err)
		}
	}
}

func TestParseLength(t *testing.T) {
	const day = 24 * time.Hour
	for text, want := range map[string]time.Duration{"0": 0, "1500ms": 1500 * time.Millisecond, "720h": 30 * day, "30d": 30 * day, "2 weeks": 14 * day, "1y": 365 * day} {
		if got, err := ParseLength(text, now); err != nil || got != want {
			t.Errorf("%q is %v (%v), want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "90", "-90d", "-1h", "2024-06", "6M"} {
		if got, err := ParseLength(text, now); err == nil {
			t.Errorf("%q was read as %v", text, got)
		}
	}
}

func TestACapitalMIsNeitherMinutesNorMonths(t *testing.T) {
	for _, text := range []string{"6M", "6M ago", "in 6M"} {
		if got, err := Parse(text, now); err == nil || !strings.Contains(err.Error(), "write 6mo or 6min") {
			t.Errorf("%q was read as %v (%v)", text, got, err)
		}
	}
}

func TestResolvePeriod(t *testing.T) {
	for _, tc := range [][4]string{{"", "", "", ""}, {"2024", "2024", "@1704067200", "@1735689599"}, {"100", "2026", "@100", ""}} {
		if start, end, err := ResolvePeriod(tc[0], tc[1], now); err != nil || start != tc[2] || end != tc[3] {
			t.Errorf("%q to %q is %q to %q (%v)", tc[0], tc[1], start, end, err)
		}
	}
	if _, _, err := ResolvePeriod("2024", "soon", now); err == nil || !strings.HasPrefix(err.Error(), "until: ") {
		t.Errorf("the error does not name the wrong end: %v", err)
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range []string{"0", "18446744073709551615", "2020", "3 days ago", "2026-01-01T00:00:00.5+01:00", "-1", "9999-12-31T23:59:59Z"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		bound, err := ParseBound(text, now)
		if err != nil {
			return
		}
		first, err := Parse(text, now)
		again, againErr := Parse(bound, now)
		if err != nil || againErr != nil || first.first != again.first {
			t.Errorf("%q is %s (%v), and as the bound %q it is %s (%v)", text, first, err, bound, again, againErr)
		}
	})
}

func TestAPeriodIsComparedWithTheStateBeforeItsFirstDay(t *testing.T) {
	for text, want := range map[string]string{
		"2024":                 "2023-12-31T23:59:59Z",
		"2024-07":              "2024-06-30T23:59:59Z",
		"2024-07-02":           "2024-07-01T23:59:59Z",
		"2024-07-02T00:00:00Z": "2024-07-02T00:00:00Z",
		"1970":                 "1970-01-01T00:00:00Z",
	} {
		span, err := Parse(text, time.Unix(1_800_000_000, 0))
		if got := utc(span.Before()); err != nil || got != want {
			t.Errorf("%s: %s (%v), want %s", text, got, err, want)
		}
	}
}

func TestTheEndOfADecisionIsReadAndWritten(t *testing.T) {
	for typed, want := range map[string]string{
		"2090": " until 2090-01-01", "March 2090": " until 2090-03-01", "2090-03-01T12:00:00+02:00": " until 2090-03-01T10:00:00Z", "1969": "", "soon": "",
	} {
		end, err := ParseDecisionEnd(typed, now)
		if got := Until(end); got != want || (err == nil) != (want != "") {
			t.Errorf("%q gives %q and %v, want %q", typed, got, err, want)
		}
	}
}
