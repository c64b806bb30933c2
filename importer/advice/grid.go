package advice

import "slices"

// A table of statistics has a row for each combination of some columns, which may be numbers:
//
//	year, age, sex, people    15 years, 19 ages and 2 sexes make 570 rows
//
// Measurements can tell rows apart too, but only a few of their combinations occur.

// completeGrid adds columns to a subject that repeats, if the rows are then a grid.
func (s *subjectSearch) completeGrid(p *Proposal) {
	if p.Subject == "" {
		return
	}

	key := s.columnsNamed(p.Subject, p.SubjectPart, p.Timestamp)
	combinations := func(columns []*column) int { return distinct(slices.Concat(columns, s.context)...) }

	found := combinations(key)
	if float64(found) >= repeated*float64(s.rows) {
		return
	}

	possible := found
	for _, c := range s.free {
		if found == s.rows {
			break
		}

		values := distinct(c)
		isMeasured := 2*c.quantities > c.filled && !c.holdsTimes()
		if isMeasured || c.isCalledSource() || c.filled < s.rows || 2*values > s.rows {
			continue
		}

		// At least half of the possible combinations must occur.
		with := append(slices.Clip(key), c)
		if n := combinations(with); n > found && 2*n >= possible*values {
			key, found, possible = with, n, possible*values
		}
	}

	key = slices.DeleteFunc(key, func(c *column) bool { return c.name == p.Timestamp })
	isValue := func(c *column) bool { return !slices.Contains(key, c) && c.name != p.Timestamp && !c.isCalledSource() }
	leavesValues := p.Predicate != "" || slices.ContainsFunc(s.free, isValue)
	if found < s.rows || !leavesValues {
		return
	}

	slices.SortFunc(key, func(a, b *column) int { return a.position - b.position })
	if i := slices.IndexFunc(key, s.canDate); i >= 0 && p.Timestamp == "" {
		p.Timestamp = key[i].name
		key = slices.Delete(key, i, i+1)
	}

	p.Subject, p.SubjectPart = key[0].name, ""
	for _, c := range key[1:] {
		if p.SubjectPart == "" {
			p.SubjectPart = c.name
		} else {
			p.MoreParts = append(p.MoreParts, c.name)
		}
	}
}
