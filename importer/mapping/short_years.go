package mapping

import (
	"fmt"
	"regexp"
	"strconv"

	"github.com/stemedb/stemedb/importer/table"
)

// maxYearsAhead is how far in the future a year of two digits is believed to be without asking.
const maxYearsAhead = 15

var isoYear = regexp.MustCompile(`\d{4}`)

// shortYearIn returns the year of a date in the form of ISO 8601 if it was written with two digits, and else 0.
func shortYearIn(iso, written string) int {
	year, _ := strconv.Atoi(isoYear.FindString(iso)) // a text without a year gives 0
	if !table.HasShortYear(written, year) {
		return 0
	}
	return year
}

// checkYears fails if a row has a date whose year of two digits would lie far ahead, as that of a birth on 4/15/55.
func (p *Plan) checkYears(row *MappedRow) error {
	thisYear := p.mapper.thisYear()
	doubt := func(column, written string, year int, past, future table.Way) error {
		past.Effect = fmt.Sprintf("read it as %d, and no such year as a future one", table.PastYears.Place(year, thisYear))
		future.Effect = fmt.Sprintf("read it as %d, and such years as up to 50 years ahead", table.FutureYears.Place(year, thisYear))
		return &table.Ambiguity{
			Problem: fmt.Sprintf("%s: column %s: %s would be in %d", positionOf(row), table.Name(column), table.Quote(written), year),
			Ways:    []table.Way{past, future},
		}
	}

	for i := range row.Claims {
		u := &row.Claims[i]
		c := u.typedBy
		if c.dates == nil || c.shortYears != "" {
			continue
		}
		iso, _ := u.Claim.Object.Text()
		if year := shortYearIn(iso, u.cell); year > thisYear+maxYearsAhead {
			return doubt(c.Name, u.cell, year, table.ColumnWay("", c.Name, "short_years", "past"), table.ColumnWay("", c.Name, "short_years", "future"))
		}
	}

	for _, f := range []field{p.validFrom, p.validUntil} {
		written := p.boundText(row.Row, f)
		if written == "" || p.Mapping().ShortYears != "" {
			continue
		}
		moment, err := table.ParseTime(written, p.dateFormat, p.mapper.zone)
		if year := moment.Year(); err == nil && year > thisYear+maxYearsAhead && table.HasShortYear(written, year) {
			return doubt(f.name, written, year,
				table.Way{Flag: "--short-years past", Key: "short_years: past"}, table.Way{Flag: "--short-years future", Key: "short_years: future"})
		}
	}
	return nil
}
