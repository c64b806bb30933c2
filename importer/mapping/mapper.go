package mapping

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // for machines and images without a zone database

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/unixtime"
	"github.com/stemedb/stemedb/lens/literal"
)

// Mapper is a mapping that has been checked and compiled.
type Mapper struct {
	mapping     Mapping
	null        *regexp.Regexp
	rules       []rule
	recipe      recipe
	class       assertion.SourceClass
	zone        *time.Location
	timestamp   uint64
	from, until bound
	now         uint64 // read once, so that every pass over a file refuses the same rows
}

// NewMapper checks a mapping. The error says which part is missing or wrong.
func NewMapper(m Mapping) (*Mapper, error) {
	err := m.validate()
	if err != nil {
		return nil, err
	}
	c := &Mapper{mapping: m, now: uint64(time.Now().Unix())}
	if m.NullPattern != "" {
		if c.null, err = regexp.Compile(m.NullPattern); err != nil {
			return nil, fmt.Errorf("null pattern: %w", err)
		}
	}
	for _, text := range m.Normalize {
		r, err := parseRule(text)
		if err != nil {
			return nil, err
		}
		c.rules = append(c.rules, r)
	}
	if c.recipe, err = compileRecipe(&m); err != nil {
		return nil, err
	}
	if c.class, err = literal.Class(cmp.Or(m.SourceClass, "Anecdotal")); err != nil {
		return nil, err
	}
	if c.zone, err = time.LoadLocation(m.Timezone); err != nil {
		return nil, fmt.Errorf("--timezone %q is unknown: use a name such as UTC or Europe/Berlin", m.Timezone)
	}
	if m.Timestamp != "" {
		if c.timestamp, err = c.fixedTimestamp(); err != nil {
			return nil, fmt.Errorf("--timestamp: %w", err)
		}
	}
	if err := c.readFixedPeriod(); err != nil {
		return nil, err
	}
	return c, nil
}

// fixedTimestamp reads the time for all rows like a cell, or else like the time in any other flag. In that case it
// writes the result into the mapping, because a word such as today will mean another time in the next run.
func (c *Mapper) fixedTimestamp() (uint64, error) {
	text := strings.TrimSpace(c.mapping.Timestamp)
	moment, asCell := table.ParseTime(text, c.formatOf(text), c.zone)
	if asCell == nil {
		return c.claimTime(text, moment)
	}
	span, err := unixtime.Parse(text, c.present())
	if errors.Is(err, unixtime.ErrUnknownForm) {
		return 0, asCell
	} else if err != nil {
		return 0, err
	}
	c.mapping.Timestamp = span.String()
	return c.claimTime(text, span.In(c.zone))
}

// formatOf returns the date format for a time that the mapping gives for all rows.
func (c *Mapper) formatOf(text string) table.DateFormat {
	var survey table.DateSurvey
	survey.Add(1, text)
	detected, _ := survey.Format() // if it is ambiguous, parsing fails
	return cmp.Or(c.mapping.DateFormat, detected)
}

// present is the time at which the import began, in the mapping's time zone.
func (c *Mapper) present() time.Time { return time.Unix(int64(c.now), 0).In(c.zone) }

func (c *Mapper) thisYear() int { return time.Unix(int64(c.now), 0).UTC().Year() }

func (c *Mapper) parseTimestamp(text string, format table.DateFormat) (uint64, error) {
	moment, err := table.ParseTime(text, format, c.zone)
	if err != nil {
		return 0, err
	}
	return c.claimTime(text, moment)
}

// claimTime refuses a moment at which no claim can have been made. text is how it was written.
func (c *Mapper) claimTime(text string, moment time.Time) (uint64, error) {
	var problem string
	switch claim := (assertion.Assertion{Timestamp: uint64(moment.Unix())}); {
	case moment.Unix() < 0:
		problem = "before 1970, the earliest time of a claim"
	case claim.CheckTimestamp(c.now) != nil:
		problem = "in the future"
	default:
		return claim.Timestamp, nil
	}
	return 0, fmt.Errorf("%s (%s) is %s: a timestamp says when the source made the claim; "+
		"when the fact holds belongs in valid_from: use --valid-from-column or --valid-from",
		table.Quote(text), moment.UTC().Format(time.RFC3339), problem)
}

// parseConfidence reads 0.9, 0,9 or 90%. Up to 1, a comma can only be a decimal mark.
func parseConfidence(text string) (float64, error) {
	number := strings.Replace(text, ",", ".", 1)
	if percent, ok := strings.CutSuffix(number, "%"); ok {
		number = strings.TrimSpace(percent) + "e-2"
	}
	if confidence, err := strconv.ParseFloat(number, 64); err == nil && confidence >= 0 && confidence <= 1 {
		return confidence, nil
	}
	return 0, fmt.Errorf("%s is not a confidence: write a number from 0 to 1", table.Quote(text))
}

// rule is a compiled normalisation.
type rule struct {
	pattern  *regexp.Regexp
	template string
}

// parseRule splits PATTERN=TEMPLATE at the last '=' that leaves a valid
// pattern.
func parseRule(text string) (rule, error) {
	pattern, template := text, ""
	if at := strings.LastIndexByte(text, '='); at > 0 {
		if _, err := regexp.Compile(text[:at]); err == nil {
			pattern, template = text[:at], text[at+1:]
		}
	}
	re, err := regexp.Compile(pattern)
	if err != nil {
		return rule{}, fmt.Errorf("normalisation %q: %w", text, err)
	}
	if template == "" {
		template = "${0}"
	}
	return rule{re, template}, nil
}

func (r rule) apply(value string) string {
	match := r.pattern.FindStringSubmatchIndex(value)
	if match == nil {
		return value
	}
	return string(r.pattern.ExpandString(nil, r.template, value, match))
}

// replaceError returns what a rule puts in place of a spreadsheet's error, or else the cell as it is. The rule must match the
// error from its beginning and take nothing out of it, or one that picks digits would make 0 of #DIV/0!.
func replaceError(cell table.Cell, rules []rule) table.Cell {
	for _, r := range rules {
		match := r.pattern.FindStringIndex(cell.Text)
		if match != nil && match[0] == 0 && !strings.Contains(r.template, "$") {
			return table.Cell{Text: r.template, Kind: table.Untyped}
		}
	}
	return cell
}
