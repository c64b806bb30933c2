package unixtime

import (
	"fmt"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// Read parses a text and chooses one of its seconds, as in Read(text, now, Span.AsOf).
func Read(text string, now time.Time, choose func(Span) (uint64, error)) (uint64, error) {
	s, err := Parse(text, now)
	if err != nil {
		return 0, err
	}
	return choose(s)
}

// ParseBound reads a bound of a period of validity, and returns it as the metadata of a claim must have it. A text
// that is in such a form stays as it is, so that it gives the same claim as ever.
func ParseBound(text string, now time.Time) (string, error) {
	if assertion.ValidityBound(text) != nil {
		return text, nil
	}
	digits := strings.TrimSpace(text)
	if len(digits) < 4 && onlyDigits.MatchString(digits) { // a bound may lie before 1970
		return "", fmt.Errorf("%s may be a year or unix seconds: write %04[1]s for the year, or @%[1]s for seconds", digits)
	}
	s, err := Parse(text, now)
	if err != nil {
		return "", err
	}
	if assertion.ValidityBound(s.String()) == nil {
		return "", fmt.Errorf("%.40q is not within the years 1 to 9999", text)
	}
	return s.String(), nil
}

// ParseEnd is ParseBound for the end of a period. It refuses a length alone, such as 30d. Elsewhere that is an age, but
// whoever gives it as an end may well mean how long the period lasts.
func ParseEnd(text string, now time.Time) (string, error) {
	bound, err := ParseBound(text, now)
	if err != nil {
		return "", err
	}

	length := strings.ToLower(strings.Join(strings.Fields(text), " "))
	if _, isLength := shift(now, length, 1); isLength {
		return "", fmt.Errorf(`%.40q may be in the future or in the past: write "in %s" or "%[2]s ago"`, text, spellOut(length))
	}
	return bound, nil
}

// ParseDecisionEnd reads the end of a decision as ParseEnd reads that of a claim, and returns Unix seconds.
func ParseDecisionEnd(text string, now time.Time) (uint64, error) {
	bound, err := ParseEnd(text, now)
	if err != nil {
		return 0, err
	}
	return assertion.ParseDecisionEnd(bound)
}

// BoundParser is ParseBound or ParseEnd.
type BoundParser func(text string, now time.Time) (string, error)

// BoundText writes a bound in a form that ParseBound reads: as a date if it is midnight in UTC, and otherwise with its time.
func BoundText(at uint64) string {
	return strings.TrimSuffix(time.Unix(int64(at), 0).UTC().Format(time.RFC3339), "T00:00:00Z")
}

// Until is " until " and the end of a decision, to follow its values in a sentence. It is empty if the end is 0.
func Until(end uint64) string {
	if end == 0 {
		return ""
	}
	return " until " + BoundText(end)
}

// ResolvePeriod turns the ends of a period, as a person has typed them, into parameters of the HTTP API. An end is
// empty if it was not given, and so is an until that is not over, since the node's clock may differ.
func ResolvePeriod(since, until string, now time.Time) (start, end string, _ error) {
	if since != "" {
		s, err := Parse(since, now)
		if err != nil {
			return "", "", fmt.Errorf("since: %w", err)
		}
		start = Parameter(s.Start())
	}
	if until == "" {
		return start, "", nil
	}
	s, err := Parse(until, now)
	if err != nil {
		return "", "", fmt.Errorf("until: %w", err)
	}
	last, present, err := s.End()
	if err != nil {
		return "", "", fmt.Errorf("until: %w", err)
	}
	if !present {
		end = Parameter(last)
	}
	return start, end, nil
}
