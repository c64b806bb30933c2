package assertion

import "fmt"

const (
	// decisionEndFormat is the cluster version from which on a decision may have an end.
	decisionEndFormat uint16 = 12
	// lastYear is the highest number that stands for a year. Any higher one is Unix seconds.
	lastYear = 9999
	// lastSecond is the last second of that year.
	lastSecond = 253_402_300_799
)

// EndedBy reports whether the decision has an end, and no longer holds at a time.
func (s *Settlement) EndedBy(at uint64) bool { return s.ValidUntil != 0 && s.ValidUntil <= at }

// Period returns the time for which the decision holds, in the form that a claim has it.
func (s *Settlement) Period() Qualifiers {
	if s.ValidUntil == 0 {
		return Qualifiers{}
	}
	return Qualifiers{Until: new(int64(s.ValidUntil))}
}

// ParseDecisionEnd reads the end of a decision from a text in one of the forms of MetaValidUntil, and returns Unix seconds.
func ParseDecisionEnd(text string) (uint64, error) {
	end := ValidityBound(text)
	if end == nil {
		return 0, &Error{Code: CodeInvalidField, Detail: quoted(text) + " is no time", Fix: "give a year, a month, a date such as 2027-03-01, or an RFC 3339 time"}
	}
	if *end <= lastYear {
		return 0, &Error{Code: CodeInvalidField, Detail: quoted(text) + " has passed", Fix: "give a time in the future"}
	}
	return uint64(*end), nil
}

// readEnd takes what a claim's valid_until may be, and Unix seconds.
func (s *Settlement) readEnd(r *jsonReader) (err error) {
	if r.peek() == '"' {
		text, err := r.str()
		if err != nil {
			return err
		}
		s.ValidUntil, err = ParseDecisionEnd(string(text))
		return err
	}

	s.ValidUntil, err = r.uint(64)
	if err == nil && s.ValidUntil <= lastYear {
		s.ValidUntil, err = ParseDecisionEnd(fmt.Sprintf("%04d", s.ValidUntil))
	}
	return err
}

func (s *Settlement) validateEnd() error {
	fault := func(detail, fix string) error {
		return &Error{Code: CodeInvalidField, Field: MetaValidUntil, Detail: detail, Fix: fix}
	}

	switch {
	case s.ValidUntil == 0:
		return nil
	case s.Value == nil:
		return fault("a reopening has no end", "leave it out, or give a value")
	case s.ValidUntil <= lastYear || s.ValidUntil > lastSecond:
		return fault(fmt.Sprintf("%d is not a time in Unix seconds", s.ValidUntil), "give the seconds of a time before the year 10000")
	}
	return nil
}
