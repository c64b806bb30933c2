package advice

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// The subject is the column that looks most like names. A measurement is none while the table has texts or times.
// If the names repeat, a second column of names or a column of times tells their rows apart:
//
//	sensor, time, temp    sensor is the subject, and time dates its claims
//	from, to, km          both towns are the subject
//	date, steps           there are no names, so each day is a subject
//	date, wind, sky       nor are "rain" and "sun" names
//
// A period (period.go) or further columns (grid.go) may tell them apart too.

// nameLike matches headings under which things are usually named.
var nameLike = regexp.MustCompile(`(^|[ _.$-])(name|title|key|code|id|entity|item)$`)

const (
	// lookedUp is how many of the best candidates are looked up among the stored subjects.
	lookedUp = 5
	// A column that tells apart more than the share unique of the rows has no repeats, and one below the share repeated
	// has more than a few namesakes.
	unique, repeated = 0.999, 0.7
)

// subjectSearch chooses the subject among the columns that are free.
type subjectSearch struct {
	*Survey
	// context tells the rows of one subject apart. It has source and timestamp, unless those are nil.
	free, context     []*column
	source, timestamp *column
	// named is the column that is called subject, or nil.
	named  *column
	stored func(subject string) bool
	// known has the share of a column's examples that are stored subjects, once they have been looked up.
	known map[*column]float64
}

// identifies is the share of a column's rows that it tells apart, together with some others.
func identifies(c *column, others ...*column) float64 {
	return float64(distinct(append([]*column{c}, others...)...)) / float64(c.filled)
}

// propose sets the subject, and its second part or its time if it needs one.
func (s *subjectSearch) propose(p *Proposal) {
	if s.named != nil {
		s.addTime(p, s.named)
		return
	}

	candidates := s.candidates()
	times := s.timeColumns(append([]*column{s.timestamp}, s.free...))
	hasThirdColumn := len(s.columns) > 2 // or else a time would leave none for the values
	if len(candidates) == 0 {
		s.timeAsSubject(p, times)
		return
	}

	first := s.rank(candidates, s.context)
	p.Subject = first.name
	if !hasThirdColumn && (s.timestamp != nil || identifies(first) < repeated) {
		s.timeAsSubject(p, times)
	}
	if !hasThirdColumn {
		return
	}

	// Months and years are names too, unless they repeat and other names are there.
	names := slices.DeleteFunc(slices.Clone(candidates), (*column).holdsTimes)
	if first.holdsTimes() && identifies(first, s.context...) < repeated && len(names) > 0 {
		first = s.rank(names, append(slices.Clip(s.context), first))
		p.Subject = first.name
	}

	one, other := s.pair(first, names)
	if other != nil && identifies(one, append([]*column{other}, s.context...)...) > unique {
		p.Subject, p.SubjectPart = one.name, other.name
		return
	}
	if s.addTimeToBest(p, first, names) || other == nil {
		return
	}
	p.Subject, p.SubjectPart = one.name, other.name
	s.addTime(p, one, other)
}

// candidates returns the columns that may hold names.
func (s *subjectSearch) candidates() []*column {
	candidates := slices.DeleteFunc(slices.Clone(s.free), func(c *column) bool {
		return 2*c.filled <= s.rows || 2*c.quantities > c.filled || c.holdsTimes() && c.times.clocks > 0
	})
	if len(candidates) > 1 {
		candidates = slices.DeleteFunc(candidates, (*column).isIndex)
	}
	if len(candidates) == 0 {
		return nil
	}
	s.lookUp(candidates)

	times := s.timeColumns(append([]*column{s.timestamp}, s.free...))
	if len(times) > 0 {
		candidates = slices.DeleteFunc(candidates, func(c *column) bool { return s.describesDays(c, times[0]) })
	}
	others := slices.Concat(times, slices.DeleteFunc(slices.Clone(candidates), (*column).holdsNumbers))
	if len(others) == 0 {
		return candidates
	}
	candidates = slices.DeleteFunc(candidates, func(c *column) bool {
		return c.holdsNumbers() && !c.holdsTimes() && !s.holdsCodes(c, times, others)
	})
	return slices.DeleteFunc(slices.Clone(candidates), func(c *column) bool { return c.mayCite(candidates) })
}

// mayCite reports whether a column is called like one of sources, and other columns have names that they may speak of.
// Their rows may then contradict each other, which must not be hidden by making them different subjects.
func (c *column) mayCite(columns []*column) bool {
	if !c.isCalledSource() {
		return false
	}

	return slices.ContainsFunc(columns, func(other *column) bool {
		isCategory := distinct(other) < distinct(c) && distinct(c, other) == distinct(c)
		return !other.isCalledSource() && !other.holdsTimes() && !isCategory
	})
}

func (c *column) isCalledSource() bool { return slices.Contains(sourceNames, strings.ToLower(c.name)) }

// lookUp fills known for the best candidates.
func (s *subjectSearch) lookUp(candidates []*column) {
	s.known = map[*column]float64{}
	if s.stored == nil {
		return
	}

	best := slices.Clone(candidates)
	s.sortByScore(best, s.context)
	for _, c := range best[:min(len(best), lookedUp)] {
		for _, example := range c.examples {
			if s.stored(example) {
				s.known[c] += 1 / float64(len(c.examples))
			}
		}
	}
}

func (c *column) holdsNumbers() bool { return 2*c.amounts > c.filled }

// describesDays reports whether a column is one more observation in a table with a row for each day, as the weather is.
// Its few words then stand behind a measurement.
func (s *subjectSearch) describesDays(c, days *column) bool {
	isDiary := days.times.clocks == 0 && identifies(days) > unique
	hasFewWords := distinct(c) > 1 && identifies(c) < repeated
	isName := s.known[c] > 0 || nameLike.MatchString(strings.ToLower(c.name))
	standsBetween := func(m *column) bool { return m.holdsNumbers() && days.position < m.position && m.position < c.position }
	return isDiary && hasFewWords && !isName && slices.ContainsFunc(s.free, standsBetween)
}

// holdsCodes reports whether a column of numbers names things, and is no measurement. others are the columns of texts and times.
func (s *subjectSearch) holdsCodes(c *column, times, others []*column) bool {
	heading := strings.ToLower(c.name)
	if nameLike.MatchString(heading) || idName.MatchString(heading) || s.known[c] > 0.5 {
		return true
	}
	if float64(len(c.integers)) < nearlyAll*float64(c.filled) {
		return false
	}

	// The numbers of shops or sensors come again with every time or source, and tell the rows of each apart.
	inFront := !slices.ContainsFunc(others, func(other *column) bool { return other.position < c.position })
	context := slices.Concat(s.context, times)
	if len(context) > 0 && identifies(c) < repeated && identifies(c, context...) > unique {
		needed := float64(distinct(context...)) < repeated*float64(s.rows)
		hasNames := slices.ContainsFunc(others, func(other *column) bool { return !other.holdsTimes() && identifies(other, context...) > unique })
		return inFront && (needed || !hasNames && len(s.columns) > 2) || needed && !hasNames
	}

	// Behind times that tell the rows apart, numbers are what was measured then.
	if slices.ContainsFunc(times, func(time *column) bool { return time.position < c.position && identifies(time) >= nearlyAll }) {
		return false
	}

	// Other codes never repeat, and show two of three signs.
	const leastDigits, manyRows = 3, 50
	signs := 0
	for _, shown := range []bool{inFront, c.narrowest == c.widest && c.widest >= leastDigits, s.rows >= manyRows} {
		if shown {
			signs++
		}
	}
	return signs >= 2 && identifies(c) >= nearlyAll
}

// rank returns the best of some candidates.
func (s *subjectSearch) rank(candidates, context []*column) *column {
	ranked := slices.Clone(candidates)
	s.sortByScore(ranked, context)
	return ranked[0]
}

// sortByScore puts the best first. The candidates must be in the order of the file.
func (s *subjectSearch) sortByScore(candidates, context []*column) {
	scores := map[*column]float64{}
	for i, c := range candidates {
		scores[c] = s.score(c, context, s.source) + 0.3/float64(i+1) // names tend to stand in front
		if s.known[c] > 0 {
			scores[c] += s.known[c] * identifies(c, context...)
		}
	}
	slices.SortStableFunc(candidates, func(a, b *column) int { return cmp.Compare(scores[b], scores[a]) })
}

// pair returns two columns in the order of the file if the first alone tells too few rows apart. Otherwise other is nil.
func (s *subjectSearch) pair(first *column, names []*column) (one, other *column) {
	const tooFew, enough = 0.4, 0.6
	if identifies(first, s.context...) >= tooFew || len(s.free) <= 2 {
		return first, nil
	}

	ranked := slices.Clone(names)
	s.sortByScore(ranked, s.context)
	for _, c := range ranked {
		if c == first || len(c.integers) > 0 || identifies(first, append([]*column{c}, s.context...)...) < enough {
			continue
		}
		if c.position < first.position {
			return c, first
		}
		return first, c
	}
	return first, nil
}

// addTimeToBest is addTime for the names that are best once the time is known, if the best names without it repeat.
func (s *subjectSearch) addTimeToBest(p *Proposal, first *column, names []*column) bool {
	if identifies(first, s.context...) >= repeated || len(names) == 0 {
		return false
	}

	for _, time := range s.timeColumns(s.free) {
		best := s.rank(names, append(slices.Clip(s.context), time))
		if s.addTime(p, best) {
			p.Subject = best.name
			return true
		}
	}
	return false
}

// addTime looks for a column of times that tells the rows of a repeated subject apart, and reports whether it has found one.
// Times that cannot date claims become the second part of the subject.
func (s *subjectSearch) addTime(p *Proposal, subject ...*column) bool {
	rest := slices.Concat(subject[1:], s.context)
	leavesValues := len(s.columns) > len(rest)+2
	if !leavesValues || identifies(subject[0], rest...) >= repeated {
		return false
	}

	for _, time := range s.timeColumns(s.free) {
		switch {
		case slices.Contains(subject, time), identifies(subject[0], append(slices.Clip(rest), time)...) < nearlyAll:
		case s.canDate(time):
			p.Timestamp = time.name
			return true
		case len(subject) == 1:
			p.SubjectPart = time.name
			return true
		}
	}
	return false
}

// canDate reports whether a column may give the claims their times.
func (s *subjectSearch) canDate(c *column) bool {
	return c.holdsTimes() && !c.times.unfit && s.timestamp == nil && !s.TimeGiven
}

// timeAsSubject makes the subject of the first column of times that tells the rows apart, if there is one.
func (s *subjectSearch) timeAsSubject(p *Proposal, times []*column) {
	for _, time := range times {
		if identifies(time, s.context...) < nearlyAll {
			continue
		}

		p.Subject = time.name
		if time == s.timestamp {
			p.Timestamp = ""
		}
		return
	}
}

// score is higher the more a column looks like the names of what the rows are about.
func (s *Survey) score(c *column, context []*column, source *column) float64 {
	const longName = 40
	share, filled := identifies(c, context...), float64(c.filled)/float64(s.rows)
	score := 2*share + filled
	if share > unique && filled > 0.99 { // a code, where a name would merge a few things
		score += 0.4
	}
	if source != nil && distinct(c, source) > distinct(c) { // several sources speak of the same things
		score++
	}
	named := nameLike.MatchString(strings.ToLower(c.name))
	if named {
		score += 0.1
	}
	if c.holdsNumbers() && !named {
		score--
	}
	if c.letters > longName*c.filled {
		score -= 0.5
	}
	return score
}
