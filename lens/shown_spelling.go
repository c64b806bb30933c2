package lens

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// TakesAliases reports whether aliases can join values of the predicate's type. From RulesV5 on, that includes
// codes, for which Alias must follow only the aliases that name the predicate.
func (r *Rules) TakesAliases() bool {
	return r.ValuesAreNames() || r.version() >= RulesV5 && r.Description.Type == assertion.TypeCode
}

// ValuesAreNames reports whether aliases without a predicate can join values of the predicate's type.
func (r *Rules) ValuesAreNames() bool {
	d := r.Description
	return d == nil || d.Type == "" || d.Type == assertion.TypeText || d.Type == assertion.TypeEntity
}

// showCanonical lets the canonical name of aliases stand for the values that they join, if a claim gives it.
func (j *valueJoiner) showCanonical(readings map[assertion.ObjectValue]measure.Reading, reader *measure.Reader, alias func(string) string) {
	for i := 0; alias != nil && len(j.countsFor) > 0 && i < len(j.candidates); i++ {
		value := j.candidates[i].Object
		root, canonical := j.root(value), alias(nameOf(value))
		said := reader.Read(assertion.Text(canonical))
		if canonical != "" && root != value && nameOf(root) != alias(nameOf(root)) && (nameOf(value) == canonical || readings[value] == said && readings[root] != said) {
			delete(j.countsFor, value)
			j.countsFor[root] = value
		}
	}
}
