package measure

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// The calendar repeats after 400 years.
const (
	cycleYears   = 400
	cycleSeconds = 146097 * daySeconds
	daySeconds   = 24 * 60 * 60
)

// readAnyDate reads what readDate does, and also years with a sign, an era or three digits,
// decades, and the zeros that Wikidata writes for an unknown month or day. 44 BC is the year -44.
func readAnyDate(s, order string) (low, high float64, ok bool) {
	s, sign, hasEra := cutEra(s)
	signed := len(s) > 1 && !hasEra && (s[0] == '-' || s[0] == '+')
	if signed {
		if s[0] == '-' {
			sign = -1
		}
		s = s[1:]
	}
	if digits, isDecade := strings.CutSuffix(strings.Replace(s, "'s", "s", 1), "0s"); isDecade && len(digits) > 1 && natural(digits, 3) > 0 {
		first, years := natural(digits, 3)*10, 10
		if first%100 == 0 && first < 2000 { // the 1800s are a century
			years = 100
		}
		a, b := sign*first, sign*(first+years-1)
		low, _, _ = dateInYear("", min(a, b), "", order)
		_, high, ok = dateInYear("", max(a, b), "", order)
		return low, high, ok
	}
	leading := len(s) - len(strings.TrimLeft(s, "0123456789"))
	trailing := len(s) - len(strings.TrimRight(s, "0123456789"))
	switch {
	case leading == len(s) && (signed || hasEra || leading == 3), leading > 2 && leading < len(s) && s[leading] == '-':
		return dateInYear("", sign*natural(s[:leading], 6), s[leading:], order)
	case signed:
		return 0, 0, false
	case hasEra || trailing == 3 && strings.Contains(s, " "):
		return dateInYear(s[:len(s)-trailing], sign*natural(s[len(s)-trailing:], 4), "", order)
	}
	return readDate(s, order)
}

// cutEra takes BC, AD and the like off a date. The sign is that of its year.
func cutEra(s string) (rest string, sign int, found bool) {
	if rest, found = cutWord(s, "AD "); found {
		return rest, 1, true
	}
	if i := strings.LastIndexByte(s, ' '); i > 0 && !isDigit(s, i+1) {
		switch unicode15.Upper(strings.ReplaceAll(s[i+1:], ".", "")) {
		case "BC", "BCE":
			return s[:i], -1, true
		case "AD", "CE":
			return s[:i], 1, true
		}
	}
	return s, 1, false
}

// dateInYear reads a date from its year and the texts around it. readDate is given a year of
// four digits that has the same calendar.
func dateInYear(before string, year int, after, order string) (low, high float64, ok bool) {
	if day := strings.TrimSuffix(after, "T00:00:00Z"); len(day) == len("-00-00") {
		after = strings.TrimSuffix(strings.TrimSuffix(day, "-00"), "-00")
	}
	like := 2000 + year%cycleYears
	low, high, ok = readDate(before+strconv.Itoa(like)+after, order)
	shift := float64(int64((year-like)/cycleYears) * cycleSeconds)
	return low + shift, high + shift, ok && year != 0
}

// dateShape matches the ways to write a date that are not also those of versions and codes:
// with the name of a month, or with the usual separators and widths.
var dateShape = regexp.MustCompile(`^(?:[+-]?\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.0+)?)?(?:Z|[+-][\d:]+)?)?` +
	`|\d{4}/\d\d?/\d\d?|\d\d?/\d\d?/\d{4}|\d\d-\d\d-\d{4}|\d\d\.\d\d\.\d{4}|.*[A-Za-z]{3}.*\d{4}.*|\d{4}.*[A-Za-z]{3}.*)$`)

// readCompleteDate reads a day or a time that can mean nothing else.
func readCompleteDate(s, order string) (low, high float64, ok bool) {
	digits := 0
	for i := range len(s) {
		if isDigit(s, i) {
			digits++
		}
	}
	if digits < 5 || len(s) < 8 || len(s) > 40 || !dateShape.MatchString(s) {
		return 0, 0, false
	}
	low, high, ok = readAnyDate(s, order)
	return low, high, ok && high-low < daySeconds
}
