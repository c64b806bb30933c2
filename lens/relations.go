package lens

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// IsUnknown reports whether a value is the word "unknown". Rules.IsUnknown also knows the phrases that mean the same.
func IsUnknown(v assertion.ObjectValue) bool { return measure.Says(v, "unknown") }

// IsUnknown reports whether a value says that its source does not know. From RulesV5 on, so do phrases such
// as "N/A" and "not reported", and the aliases of all of these. The phrases are values of a code, and in RulesV5 of a text too.
// RulesV7 adds a lone dash and NULL.
func (r *Rules) IsUnknown(v assertion.ObjectValue) bool {
	if r.version() < RulesV5 {
		return IsUnknown(v)
	}
	if r.saysUnknown(v) {
		return true
	}
	alias, name := r.valueAlias(), nameOf(v)
	if alias == nil || name == "" {
		return false
	}
	canonical := alias(name)
	return canonical != "" && r.saysUnknown(assertion.Text(canonical))
}

func (r *Rules) saysUnknown(v assertion.ObjectValue) bool {
	if d := r.Description; r.version() < RulesV6 && d != nil && !d.Removed && d.Type == assertion.TypeText {
		return IsUnknown(v)
	}
	if r.version() < RulesV7 {
		return IsUnknown(v) || measure.MissingInVersion6(v, r.Description)
	}
	return IsUnknown(v) || measure.Missing(v, r.Description)
}

// showsAsUnknown reports whether a value is worded as "unknown". A dash or NULL among texts is not, unless an alias says so.
func (r *Rules) showsAsUnknown(v assertion.ObjectValue) bool {
	if !r.IsUnknown(v) {
		return false
	}
	if r.version() < RulesV7 || !measure.ShownAsWritten(v, r.Description) {
		return true
	}

	former := r.upTo(RulesV6)
	return former.IsUnknown(v)
}

func isNone(v assertion.ObjectValue) bool { return measure.Says(v, "none") }

// relations says how different values of one question relate to each other.
type relations struct {
	description *assertion.Schema
	version     int // as in Rules
	alias       func(string) string
	many        bool
	reader      *measure.Reader
	readings    map[assertion.ObjectValue]measure.Reading
}

func (in *Input) relations() relations {
	return relations{description: in.Rules.Description, version: in.Rules.Version, alias: in.Rules.Alias, many: in.Rules.many(in.Predicate)}
}

func (r *relations) rules() Rules {
	return Rules{Description: r.description, Version: r.version, Alias: r.alias}
}

func (r *relations) read(v assertion.ObjectValue) measure.Reading {
	if r.reader == nil {
		rules := r.rules()
		r.reader, r.readings = rules.reader(rules.version()), map[assertion.ObjectValue]measure.Reading{}
	}
	reading, ok := r.readings[v]
	if !ok {
		reading = r.reader.Span(v)
		r.readings[v] = reading
	}
	return reading
}

// readWithin reads a value for comparing it with one that may contain it, as a day does a time.
func (r *relations) readWithin(outer, v assertion.ObjectValue) measure.Reading {
	ofOuter, reading := r.read(outer), r.read(v)
	return r.reader.Within(outer, v, ofOuter, reading)
}

// plainNumbers saves reading the values of the commonest questions.
func plainNumbers(a, b assertion.ObjectValue) bool {
	return a.Kind() == assertion.KindNumber && b.Kind() == assertion.KindNumber
}

// exclude reports whether two values cannot both be true.
func (r *relations) exclude(a, b assertion.ObjectValue) bool {
	if a == b || r.many && !isNone(a) && !isNone(b) {
		return false
	}
	if plainNumbers(a, b) {
		return true
	}
	if rules := r.rules(); rules.IsUnknown(a) || rules.IsUnknown(b) {
		return false
	}
	return r.many || !r.readWithin(b, a).Overlaps(r.readWithin(a, b))
}

// contains reports whether inner is a more precise form of outer, as a number in a range is.
func (r *relations) contains(outer, inner assertion.ObjectValue) bool {
	return outer != inner && !plainNumbers(outer, inner) && r.read(outer).Contains(r.readWithin(outer, inner))
}

// isRange reports whether a value can have others inside it.
func (r *relations) isRange(v assertion.ObjectValue) bool {
	if v.Kind() == assertion.KindNumber && (r.description == nil || r.description.Type != assertion.TypeDate) {
		return false
	}
	return r.read(v).Low < r.read(v).High
}
