package lens

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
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

// unreplaced returns the statements that their agent has not replaced on the same source, newest
// first. The values that it has replaced go to in.replaced.
//
// A value or a list replaces the earlier ones, unless the predicate has many values. A statement
// and a denial of one value replace each other, but denying a value brings no earlier one back.
func (in *Input) unreplaced(timely []statement) []statement {
	type stance struct {
		speaker
		meaning measure.Reading
	}
	type saying struct {
		speaker
		value assertion.ObjectValue
	}
	many, meaning := in.Rules.many(in.Predicate), in.meanings()
	anyDenial := slices.ContainsFunc(timely, func(s statement) bool { return s.denies })
	newestList, newestDenies, said := map[speaker]string{}, map[stance]bool{}, map[saying]bool{}
	current := make([]statement, 0, len(timely))
	for _, s := range timely {
		who, replaced := speaker{s.claim.SourceHash, s.agent}, false
		if !many && !s.denies {
			if list, ok := newestList[who]; ok {
				replaced = list == "" || list != s.list
			} else {
				newestList[who] = s.list
			}
		}
		if anyDenial {
			about := stance{who, meaning(s.value)}
			if denies, ok := newestDenies[about]; ok {
				replaced = replaced || denies != s.denies
			} else {
				newestDenies[about] = s.denies
			}
		}
		switch {
		case said[saying{who, s.value}]: // a repetition
		case !replaced:
			said[saying{who, s.value}], current = true, append(current, s)
		case !s.denies:
			in.replaced = append(in.replaced, s)
		}
	}
	return current
}
