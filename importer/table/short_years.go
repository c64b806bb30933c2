package table

import (
	"strconv"
	"strings"
)

// ShortYears says in which century a year of two digits lies. The zero value gives 1969 to 2068.
type ShortYears string

// The choices.
const (
	PastYears   ShortYears = "past"   // up to this year
	FutureYears ShortYears = "future" // up to 50 years ahead
)

// HasShortYear reports whether a date that was read as being in a year gives only the last two digits of that.
func HasShortYear(text string, year int) bool {
	return year >= 1969 && year <= 2068 && !strings.Contains(text, strconv.Itoa(year)) && !bareNumber.MatchString(text)
}

// Place returns the year that ends in the same two digits as another, and lies where the choice says.
func (s ShortYears) Place(year, thisYear int) int {
	latest := thisYear
	switch s {
	case "":
		return year
	case FutureYears:
		latest += 50
	}
	return latest - ((latest-year)%100+100)%100
}
