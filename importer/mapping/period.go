package mapping

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// bound is the beginning or the end of the time for which a claim holds. The zero value is none.
type bound struct {
	text string // as source_metadata has it
	at   time.Time
}

// bareYear also matches years that no timestamp could have, such as 800 and 1066.
var bareYear = regexp.MustCompile(`^(\d{3,4})(?:\.0+)?$`)

// parseBound reads a bound like a timestamp, except that it may lie before 1970 or in the future.
func (c *Mapper) parseBound(text string, format table.DateFormat) (bound, error) {
	moment, err := table.ParseTime(text, format, c.zone)
	if match := bareYear.FindStringSubmatch(text); match != nil && format != table.ExcelSerial {
		year, _ := strconv.Atoi(match[1]) // the pattern has checked it
		moment, err = time.Date(year, 1, 1, 0, 0, 0, 0, c.zone), nil
	}
	if err != nil {
		return bound{}, err
	}
	if year := moment.Year(); table.HasShortYear(text, year) {
		moment = moment.AddDate(c.mapping.ShortYears.Place(year, c.thisYear())-year, 0, 0)
	}
	moment = moment.UTC().Truncate(time.Second)
	if moment.Year() < 1 || moment.Year() > 9999 {
		return bound{}, fmt.Errorf("%s is not within the years 1 to 9999", table.Quote(text))
	}
	for _, layout := range []string{"2006", "2006-01"} { // these keep their precision
		if written, err := time.Parse(layout, text); err == nil && written.Equal(moment) {
			return bound{text, moment}, nil
		}
	}
	return boundAt(moment), nil
}

// boundAt returns the bound at a moment in UTC.
func boundAt(moment time.Time) bound {
	if moment.Equal(moment.Truncate(24 * time.Hour)) {
		return bound{moment.Format(time.DateOnly), moment}
	}
	return bound{moment.Format(time.RFC3339), moment}
}

// readFixedPeriod reads the bounds that the mapping gives for all rows.
func (c *Mapper) readFixedPeriod() (err error) {
	if c.from, err = c.fixedBound(&c.mapping.ValidFrom, unixtime.ParseBound); err != nil {
		return fmt.Errorf("--valid-from: %w", err)
	}
	if c.until, err = c.fixedBound(&c.mapping.ValidUntil, unixtime.ParseEnd); err != nil {
		return fmt.Errorf("--valid-until: %w", err)
	}
	return checkPeriod(c.from, c.until)
}

// fixedBound reads a bound of the mapping in the way in which fixedTimestamp reads its time.
func (c *Mapper) fixedBound(given *string, parse unixtime.BoundParser) (bound, error) {
	text := table.CleanName(*given)
	if text == "" {
		return bound{}, nil
	}
	b, asCell := c.parseBound(text, c.formatOf(text))
	if asCell == nil {
		return b, nil
	}
	resolved, err := parse(text, c.present())
	if errors.Is(err, unixtime.ErrUnknownForm) {
		return b, asCell
	} else if err != nil {
		return b, err
	}
	*given = resolved
	return c.parseBound(resolved, "")
}

func checkPeriod(from, until bound) error {
	if from.text != "" && until.text != "" && !from.at.Before(until.at) {
		return fmt.Errorf("valid_until (%s) must be later than valid_from (%s), because the end of a period is excluded", until.text, from.text)
	}
	return nil
}

// boundText is the text in a column of bounds, or "" if the cell leaves the period open.
func (p *Plan) boundText(row table.Row, f field) string {
	if f.name == "" {
		return ""
	}
	text := table.CleanName(row.Cell(f.index).Text)
	endless := f == p.validFrom && text == "-infinity" || f == p.validUntil && text == "infinity" // as PostgreSQL writes it
	if endless || text == table.SQLNull || table.LooksMissing(text) || slices.Contains(p.mapper.mapping.Missing, text) {
		return ""
	}
	return text
}

// surveyBounds lets a survey see the dates that bound a row.
func (p *Plan) surveyBounds(row table.Row, survey *table.DateSurvey) {
	for _, f := range []field{p.validFrom, p.validUntil} {
		if text := p.boundText(row, f); text != "" && !bareYear.MatchString(text) {
			survey.Add(row.Line, text)
		}
	}
}

// adoptBoundsFormat takes the order of day and month from the bounds, unless the timestamps have shown it.
func (p *Plan) adoptBoundsFormat(survey *table.DateSurvey) error {
	format, err := survey.Format()
	switch {
	case p.dateFormat == "" && err != nil:
		return fmt.Errorf("the dates of valid_from and valid_until: %w", err)
	case p.dateFormat == "":
		p.dateFormat = format
	case format != "" && format != p.dateFormat:
		return errors.New("valid_from and valid_until have day and month in another order than the timestamps: choose --date-format dmy or mdy")
	}
	return nil
}

// readPeriod returns the source_metadata that say when a row's claims hold, or refuses the row.
func (p *Plan) readPeriod(row *MappedRow) json.RawMessage {
	read := func(f field, fixed bound) bound {
		switch {
		case f.name == "":
			return fixed
		case p.boundText(row.Row, f) == "" && (row.Cell(f.index).Problem == "" || row.Cell(f.index).Trimmed() != ""):
			return bound{}
		}
		return readField(row, f, bound{}, func(text string) (bound, error) { return p.mapper.parseBound(text, p.dateFormat) })
	}
	from, until := read(p.validFrom, p.mapper.from), read(p.validUntil, p.mapper.until)
	if len(row.Refusals) > 0 || from.text+until.text == "" {
		return nil
	}
	if written := p.boundText(row.Row, p.validUntil); written != "" {
		until = p.afterLastDay(written, until)
	}
	if err := checkPeriod(from, until); err != nil {
		row.refuseRow(cmp.Or(p.validUntil.name, p.validFrom.name), err.Error())
		return nil
	}
	metadata, _ := json.Marshal(struct { // texts cannot fail
		From  string `json:"valid_from,omitempty"`
		Until string `json:"valid_until,omitempty"`
	}{from.text, until.text})
	return metadata
}

func (p *Plan) reportPeriod() (lines []string) {
	say := func(name string, f field, fixed bound, remark string) {
		if f.name != "" {
			lines = append(lines, fmt.Sprintf("%s: from the column %s, and open where that is empty%s", name, table.Name(f.name), remark))
		} else if fixed.text != "" {
			lines = append(lines, fmt.Sprintf("%s of all claims: %s%s", name, fixed.text, remark))
		}
	}
	say(assertion.MetaValidFrom, p.validFrom, p.mapper.from, "")
	end := "; the end is excluded"
	if p.lastDays {
		end = "; " + lastDaysCount
	}
	say(assertion.MetaValidUntil, p.validUntil, p.mapper.until, end)
	if p.validFrom.name+p.validUntil.name != "" && p.timestamp.name == "" && p.dateFormat != "" {
		lines = append(lines, "date format "+string(p.dateFormat))
	}
	return lines
}

// span is the time for which the values of a cell hold, in unix seconds.
type span struct {
	from, until int64
	cell        digest
	row         int
}

func spanOf(a *assertion.Assertion) span {
	q, s := a.Qualifiers(), span{from: math.MinInt64, until: math.MaxInt64}
	if q.From != nil {
		s.from = *q.From
	}
	if q.Until != nil {
		s.until = *q.Until
	}
	return s
}

func (s span) bounded() bool { return s.from != math.MinInt64 || s.until != math.MaxInt64 }

// overlap reports whether different cells hold at the same time. It sorts the spans. follows says whether
// a span takes over from one that has begun earlier.
func overlap(spans []span, follows func(earlier, later span) bool) bool {
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	last := span{until: math.MinInt64} // the one that ends last so far
	for _, s := range spans {
		takesOver := s.from > last.from && follows(last, s)
		if s.from < last.until && s.cell != last.cell && !takesOver {
			return true
		}
		if s.until > last.until || takesOver {
			last = s
		}
	}
	return false
}
