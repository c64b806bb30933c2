package timeline

import (
	"cmp"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// Wanted describes the earlier values that an answer lists.
type Wanted struct {
	// Count is one more than are listed, so that the answer can tell whether it leaves any out.
	Count int
	// Sources are those that give a shown value. Only what they said before is listed.
	Sources map[assertion.Hash]bool
	// Current are the values that still count, and IsUnknown recognises the others that are never listed.
	Current   map[ValueID]bool
	IsUnknown func(assertion.ObjectValue) bool
	// Known has the dates of the earlier values that are selected already, such as those that were overtaken.
	Known map[assertion.ObjectValue]uint64
}

// Earlier is what AddEarlier has found.
type Earlier struct {
	Values []assertion.ObjectValue
	// More says that the sources have made older statements.
	More bool
	// Crowded says that the search was given up, because other sources have replaced too many values since.
	Crowded bool
}

// AddEarlier selects the statements on the newest earlier values.
func (s *Selection) AddEarlier(want Wanted) (Earlier, error) {
	search := earlierSearch{selection: s, want: want,
		open: map[int]*lastAnswer{}, ages: map[assertion.ObjectValue]age{}, passed: map[ValueID]bool{}}
	for i, speaker := range s.history.Speakers {
		if want.Sources[speaker.Source] {
			search.open[i] = new(lastAnswer)
		}
	}

	err := s.history.walkStatements(search.visit)
	search.found.Values = slices.Collect(maps.Keys(search.ages))
	return search.found, err
}

// age orders earlier values as the lens does: by date, and within a second by the number of their own speaker's
// answer, counted from its last one.
type age struct {
	timestamp uint64
	answer    int
}

func (a age) before(other age) bool {
	return cmp.Or(cmp.Compare(other.timestamp, a.timestamp), cmp.Compare(a.answer, other.answer)) < 0
}

// lastAnswer is the value or list of a speaker that was selected last.
type lastAnswer struct {
	age
	list string
}

// next returns the age of the speaker's next older statement, given its date and its list.
func (l *lastAnswer) next(timestamp uint64, list string) age {
	switch {
	case timestamp != l.timestamp:
		return age{timestamp, 1}
	case list == "" || list != l.list:
		return age{timestamp, l.answer + 1}
	}
	return l.age
}

// earlierSearch is one call of AddEarlier.
type earlierSearch struct {
	selection *Selection
	want      Wanted
	found     Earlier
	// open has the speakers whose next statements may still be listed.
	open map[int]*lastAnswer
	ages map[assertion.ObjectValue]age
	// passed are the replaced values of all speakers so far.
	passed map[ValueID]bool
}

// isFullBefore reports whether enough values are listed before any of some age.
func (s *earlierSearch) isFullBefore(limit age) bool {
	count := 0
	for _, a := range s.ages {
		if a.before(limit) {
			count++
		}
	}
	return count >= s.want.Count
}

func (s *earlierSearch) visit(e, older *Entry) (more bool, _ error) {
	if s.isFullBefore(age{timestamp: e.Timestamp}) {
		s.found.More = true
		return false, nil
	}

	if !s.want.Current[e.Value] {
		s.passed[e.Value] = true
		if err := s.take(e); err != nil {
			return false, err
		}
	}
	if older == nil {
		delete(s.open, e.Speaker)
	}

	s.found.Crowded = len(s.passed) > recentValues
	return len(s.open) > 0 && !s.found.Crowded, nil
}

// take selects a statement if its value may be listed.
func (s *earlierSearch) take(e *Entry) error {
	last := s.open[e.Speaker]
	if last == nil {
		return nil
	}
	if s.isFullBefore(last.next(e.Timestamp, last.list)) {
		s.found.More = true
		delete(s.open, e.Speaker)
		return nil
	}

	c, err := s.selection.add(e)
	if err != nil {
		return err
	}
	held, known := s.ages[c.Object]
	if s.want.IsUnknown(c.Object) || max(held.timestamp, s.want.Known[c.Object]) > e.Timestamp {
		return nil
	}

	list := c.List()
	*last = lastAnswer{last.next(e.Timestamp, list), list}
	if !known || last.before(held) {
		s.ages[c.Object] = last.age
	}
	return nil
}
