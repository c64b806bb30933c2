package lens

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// sortPrevious puts the values that held before in order, newest first. Dates have whole seconds, so from RulesV7 on,
// values of one second are ordered by how often their own source has changed its answer since. The order in which
// different sources were stored, or the values of one list, decides nothing.
func (in *Input) sortPrevious(values []Value, statements []statement) {
	var changes map[assertion.ObjectValue]int
	if in.Version >= RulesV7 && len(values) > 1 {
		changes = laterChanges(values, statements)
	}
	slices.SortStableFunc(values, func(a, b Value) int {
		return cmp.Or(cmp.Compare(b.Newest, a.Newest), cmp.Compare(changes[a.Object], changes[b.Object]))
	})
}

// laterChanges counts, for each value that shares its last second with another, the values and lists that followed
// it in that second. If several speakers gave it then, it takes the lowest count.
func laterChanges(values []Value, statements []statement) map[assertion.ObjectValue]int {
	inSecond := map[uint64]int{}
	for _, v := range values {
		inSecond[v.Newest]++
	}
	if len(inSecond) == len(values) {
		return nil
	}

	newest := map[assertion.ObjectValue]uint64{}
	for _, v := range values {
		newest[v.Object] = v.Newest
	}
	var tied []statement
	for s := range singleStatements(statements) {
		if s.claim.Timestamp == newest[s.value] && !s.claim.Qualified() { // periods do not follow each other in the log
			tied = append(tied, s)
		}
	}
	slices.SortStableFunc(tied, newestStatementFirst)

	type second struct {
		voiceID
		timestamp uint64
	}
	type saying struct {
		second
		value assertion.ObjectValue
	}
	answers, lastList, said := map[second]int{}, map[second]string{}, map[saying]bool{}
	changes := map[assertion.ObjectValue]int{}
	for _, s := range tied {
		at := second{s.inRow().voiceID, s.claim.Timestamp}
		if said[saying{at, s.value}] {
			continue
		}
		said[saying{at, s.value}] = true

		if s.list == "" || s.list != lastList[at] {
			answers[at]++
		}
		lastList[at] = s.list
		if least, known := changes[s.value]; !known || answers[at]-1 < least {
			changes[s.value] = answers[at] - 1
		}
	}
	return changes
}
