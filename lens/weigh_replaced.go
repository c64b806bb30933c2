package lens

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/internal/few"
	"github.com/stemedb/stemedb/lens/measure"
)

// meanings returns a function that gives all spellings of a value the same result.
func (in *Input) meanings() func(assertion.ObjectValue) measure.Reading {
	reader, alias := in.Rules.reader(in.Rules.version()), in.Rules.valueAlias()
	known := map[assertion.ObjectValue]measure.Reading{}
	return func(value assertion.ObjectValue) measure.Reading {
		reading, ok := known[value]
		if !ok {
			reading = reader.Read(value)
			if alias != nil {
				if name := alias(nameOf(value)); name != "" {
					reading = reader.Read(assertion.Text(name))
				}
			}
			known[value] = reading
		}
		return reading
	}
}

// row is one agent on one source, or what it says there under one of the question's names.
type row struct {
	voiceID
	number uint16
}

func (s *statement) inRow() row { return row{voiceID{s.claim.SourceHash, s.agent}, s.row} }

func questionOf(c *assertion.Claim) assertion.Question {
	return assertion.Question{Subject: c.Subject, Predicate: c.Predicate}
}

// numberRows finds the names under which a speaker's last word is from the same file as its newest
// statement. Such rows contradict each other, and none corrects another.
func (in *Input) numberRows(timely []statement) {
	if in.Version < RulesV4 || !slices.ContainsFunc(timely, func(s statement) bool { return questionOf(s.claim) != questionOf(timely[0].claim) }) {
		return
	}
	type name struct {
		voiceID
		assertion.Question
	}
	newest, numbers, rows := map[voiceID]*assertion.Claim{}, map[name]uint16{}, map[voiceID]uint16{}
	for i := range timely {
		s := &timely[i]
		under := name{s.inRow().voiceID, questionOf(s.claim)}
		if _, known := numbers[under]; !known {
			numbers[under] = 0
			if newest[under.voiceID] == nil {
				newest[under.voiceID] = s.claim
			} else if in.sameFile(newest[under.voiceID], s.claim) {
				rows[under.voiceID]++
				numbers[under] = rows[under.voiceID]
			}
		}
		s.row = numbers[under]
	}
}

// setApart gives a row of its own to each answer that stands apart from the others of its source.
func (in *Input) setApart(timely []statement) {
	rows := map[string]uint16{}
	for i := range timely {
		if s := &timely[i]; in.Version >= RulesV4 && assertion.StandsApart(s.list) {
			s.row = cmp.Or(rows[s.list], math.MaxUint16-uint16(len(rows))) // numberRows counts upwards
			rows[s.list] = s.row
		}
	}
}

// sameFile reports whether a source has made two claims together: at one time, or in an edition
// whose rows have no dates. Hearsay comes from no file, and an agent may correct it within a second.
func (in *Input) sameFile(a, b *assertion.Claim) bool {
	edition, hearsay := in.editionOf(a), a.SourceClass.Hearsay() && !a.Imported
	return a.Timestamp == b.Timestamp && !hearsay || edition != nil && !edition.KeepsDates && in.editionOf(b) != nil
}

// comparePeriods puts first the claim whose period began last, or else ends first.
func comparePeriods(a, b *assertion.Claim) int {
	x, y := entryOf(a), entryOf(b)
	return cmp.Or(cmp.Compare(y.from, x.from), cmp.Compare(x.until, y.until))
}

// leadingPeriods has a claim with the period that prevails, for each row whose newest value is in an
// edition. An edition stores only what has changed, so the order of its claims says nothing.
func (in *Input) leadingPeriods(timely []statement) map[row]*assertion.Claim {
	if in.Version < RulesV4 || len(in.Rules.Editions) == 0 || !slices.ContainsFunc(timely, func(s statement) bool { return s.claim.Qualified() }) {
		return nil
	}
	leads := map[row]*assertion.Claim{}
	for _, s := range timely {
		lead := leads[s.inRow()]
		if !s.denies && (lead == nil || in.editionOf(lead) != nil && in.sameFile(lead, s.claim) && comparePeriods(s.claim, lead) < 0) {
			leads[s.inRow()] = s.claim
		}
	}
	maps.DeleteFunc(leads, func(_ row, c *assertion.Claim) bool { return in.editionOf(c) == nil })
	return leads
}

// unreplaced returns the statements that their agent has not replaced on the same source, newest
// first. The values that it has replaced go to in.replaced.
//
// A value or a list replaces the earlier ones, unless the predicate has many values and it is not
// complete. A statement and a denial of one value replace each other, but denying a value brings no earlier one back.
func (in *Input) unreplaced(timely []statement) []statement {
	type stance struct {
		row
		meaning measure.Reading
	}
	type saying struct {
		row
		value assertion.ObjectValue
	}
	in.numberRows(timely)
	in.setApart(timely)
	many, leads := in.Rules.many(in.Predicate), in.leadingPeriods(timely)
	var meaning func(assertion.ObjectValue) measure.Reading // nil unless something is denied
	if slices.ContainsFunc(timely, func(s statement) bool { return s.denies }) {
		meaning = in.meanings()
	}
	newestList, newestDenies, said := few.Map[row, string]{}, few.Map[stance, bool]{}, few.Map[saying, bool]{}
	var complete completeStatements
	current := make([]statement, 0, len(timely))
	for _, s := range timely {
		who, replaced := s.inRow(), false
		switch lead := leads[who]; {
		case s.denies:
		case !many && lead != nil && comparePeriods(s.claim, lead) != 0, complete.replaces(&s):
			replaced = true
		case !many:
			list, found := newestList.Add(who, s.list)
			replaced = found && (list == "" || list != s.list)
		}
		ended := false // by a denial, where that makes it a previous value
		if meaning != nil {
			if denies, ok := newestDenies.Add(stance{who, meaning(s.value)}, s.denies); ok {
				replaced, ended = replaced || denies != s.denies, denies && !s.denies && in.Version >= RulesV4 && in.changes()
			}
		}
		switch {
		case said.At(saying{who, s.value}) && !ended: // a repetition
		case !replaced:
			said.Set(saying{who, s.value}, true)
			current = append(current, s)
		case !s.denies:
			in.replaced = append(in.replaced, s)
		}
	}
	return current
}
