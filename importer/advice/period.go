package advice

import (
	"regexp"
	"slices"
)

// Two columns of days are a period if their headings say so, and if they tell the rows of a repeated subject apart:
//
//	ticket, cost, from, until    each cost holds for its period
//	name, start, end, party      a few namesakes are no repeats, so the days are values, and the rows do not expire

var (
	beginName = regexp.MustCompile(`(?i)(^|[ _.-]|valid)(from|since|start|begin)($|[ _.-]|date)`)
	endName   = regexp.MustCompile(`(?i)(^|[ _.-]|valid)(until|till|to|through|end)($|[ _.-]|date)`)
	// expiryName matches the ends that clearly say how long a row holds, so that one repeat is enough.
	expiryName = regexp.MustCompile(`(?i)until|valid`)
)

// proposeWithPeriod is propose for a table of periods. It reports false, and changes nothing, for any other.
func (s *subjectSearch) proposeWithPeriod(p *Proposal) bool {
	begin, end := s.daysUnder(beginName), s.daysUnder(endName)
	if p.ValidFrom != "" || p.ValidUntil != "" || begin == nil || end == nil || begin == end || begin.filled == 0 {
		return false
	}

	search, with := *s, *p
	search.context = append(slices.Clip(s.context), begin)
	search.propose(&with)

	subject := s.columnsNamed(with.Subject, with.SubjectPart)
	if len(subject) == 0 || slices.Contains(subject, begin) || slices.Contains(subject, end) || with.Timestamp != p.Timestamp {
		return false
	}
	others := slices.Concat(subject[1:], s.context)
	without, within := identifies(subject[0], others...), identifies(subject[0], append(others, begin)...)
	leavesValues := len(s.columns) > len(subject)+len(s.context)+2
	repeats := without < repeated || without < within && expiryName.MatchString(end.name)
	if !repeats || within < nearlyAll || !leavesValues {
		return false
	}

	*p = with
	p.ValidFrom, p.ValidUntil = begin.name, end.name
	return true
}

// daysUnder returns the first free column with a matching heading whose cells are days or empty, or nil.
func (s *subjectSearch) daysUnder(heading *regexp.Regexp) *column {
	for _, c := range s.free {
		if heading.MatchString(c.name) && (c.filled == 0 || c.holdsTimes() && c.times.clocks == 0) {
			return c
		}
	}
	return nil
}

// columnsNamed returns the columns with some names, in the order of the file.
func (s *Survey) columnsNamed(names ...string) []*column {
	return slices.DeleteFunc(slices.Clone(s.columns), func(c *column) bool { return !slices.Contains(names, c.name) })
}
