package rows

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/lens/measure"
)

// EqualNames has the names that aliases join once the job is loaded, by the predicate that the aliases are for.
// Those for all predicates are under "".
type EqualNames map[string]importer.Entities

// equalValues says which values of the compared predicates the job calls equal.
type equalValues struct {
	// names are by the main names of the predicates. Those of one predicate join the roots of those for all.
	names EqualNames
	// numbers read the predicates that are described as numbers, and tolerances are those of "by".
	numbers    map[string]*measure.Reader
	tolerances map[string]measure.Tolerance
	// looseCodes are the predicates whose gaps do not count.
	looseCodes map[string]bool
	// readers read each predicate as answers do.
	readers map[string]*measure.Reader
}

func (m *Matching) readEqualValues(ctx context.Context, given EqualNames) error {
	forAll := given[""]
	m.equalValues = equalValues{
		names:      EqualNames{"": forAll},
		numbers:    map[string]*measure.Reader{},
		tolerances: map[string]measure.Tolerance{},
		looseCodes: map[string]bool{},
		readers:    map[string]*measure.Reader{},
	}
	for _, predicate := range m.compared() {
		d, err := m.options.Basis.Description(ctx, predicate)
		if err != nil {
			return err
		}
		joined := importer.Entities{}
		for _, name := range assertion.PredicateNames(predicate, d) {
			for _, value := range slices.Sorted(maps.Keys(given[name])) {
				joined.Join(forAll.Root(value), forAll.Root(given[name].Root(value)))
			}
		}
		m.names[predicate] = joined
		m.readers[predicate] = measure.NewReader(d)
		if d == nil {
			continue
		}
		m.looseCodes[predicate] = d.LooseText && (d.Type == assertion.TypeCode || m.isCode(predicate))
		if d.Type == assertion.TypeNumber || d.Type == assertion.TypeInteger {
			m.numbers[predicate] = m.readers[predicate]
		}
		if d.Tolerance != "" && slices.Contains(m.by, predicate) {
			if m.tolerances[predicate], err = measure.ParseTolerance(d.Tolerance); err != nil {
				return err
			}
		}
	}
	return nil
}

// canonical returns the same text for all values of a predicate that aliases join.
func (e *equalValues) canonical(predicate, text string) string {
	return e.names[predicate].Root(e.names[""].Root(text))
}

// common returns the same text for all values of a predicate that are equal by an alias, in another unit or without their gaps.
func (e *equalValues) common(predicate, text string) string {
	text = e.canonical(predicate, text)
	if e.looseCodes[predicate] && !measure.IsMissing(text, measure.InLikeness) {
		return measure.LooseCode(text)
	}

	reader := e.numbers[predicate]
	if reader == nil {
		return text
	}
	if _, err := strconv.ParseFloat(text, 64); err == nil {
		return text
	}
	value := assertion.Text(text)
	if read := reader.Read(value); read.Type == assertion.TypeNumber && read.Low == read.High && reader.Fits(value) {
		return strconv.FormatFloat(read.Low, 'f', -1, 64)
	}
	return text
}

// equated is texts.of with the common text of each value. Records are compared by this, and their digests are not.
func (e *equalValues) equated(t texts, predicates []string) []string {
	common := make(texts, len(predicates))
	for _, predicate := range predicates {
		for _, text := range t[predicate] {
			common[predicate] = append(common[predicate], e.common(predicate, text))
		}
	}
	return common.of(predicates)
}

// equalityMark parts the rules of a source, in note.rules, from those that bear on the record's own values.
const equalityMark = "+"

// equalityOf returns that second part, so that a record is matched again if the job comes to call other values equal to its own.
func (e *equalValues) equalityOf(t texts, predicates []string) string {
	equated := e.equated(t, predicates)
	if len(e.tolerances) == 0 && slices.Equal(equated, t.of(predicates)) {
		return ""
	}
	return equalityMark + digest(equated, []string{fmt.Sprint(e.tolerances)})[:digestBytes]
}

// hasRulesOf reports whether two notes were made by the same keys of "match".
func (n note) hasRulesOf(other note) bool {
	own, _, _ := strings.Cut(n.rules, equalityMark)
	others, _, _ := strings.Cut(other.rules, equalityMark)
	return own == others
}
