package descriptions

import (
	"cmp"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/lens/measure"
)

// Move says that the values under a name would be read by another schema.
type Move struct {
	Name string
	// Before is the schema that applies to the name, and After the one that would. Where there is none, they
	// read values as they are read without one.
	Before, After *assertion.Schema
	// Own says that the name's own predicate changes or releases it. Otherwise another predicate takes it as an alias.
	Own bool
}

// Moves returns what becomes of each name if some schemas are stored in their order. That covers their own names,
// the aliases that those bring along, and the names that they release.
func Moves(schemas []*assertion.Schema, read func(name string) (*v1.Predicate, error)) ([]Move, error) {
	m := mover{read: read, after: map[string]*assertion.Schema{}, replaced: map[string]bool{}}
	for _, p := range schemas {
		m.replaced[p.Name] = true
	}

	for _, p := range slices.Backward(schemas) { // the last one that lists a name gets it
		if p.Removed {
			continue
		}
		if err := m.move(p.Names(), cmp.Or(m.after[p.Name], p), false); err != nil {
			return nil, err
		}
	}

	for _, p := range schemas {
		if err := m.release(p.Name); err != nil {
			return nil, err
		}
	}
	return m.moves, nil
}

type mover struct {
	read  func(name string) (*v1.Predicate, error)
	moves []Move
	// after has the new schema of each name that has moved, and replaced the main names of the new schemas.
	after    map[string]*assertion.Schema
	replaced map[string]bool
}

// move gives some names, with the aliases that they bring along, to a schema, unless they have one already.
func (m *mover) move(names []string, after *assertion.Schema, released bool) error {
	for ; len(names) > 0; names = names[1:] {
		name := names[0]
		if m.after[name] != nil {
			continue
		}
		m.after[name] = after

		known, err := m.read(name)
		if err != nil {
			return err
		}
		before := assertion.DescriptionOf(name, known.Description)
		m.moves = append(m.moves, Move{Name: name, Before: before, After: after, Own: released || before.Name == after.Name})

		if written := writtenUnder(known); written != nil && !m.replaced[name] {
			names = slices.Concat(names, OwnAliases(before, written))
		}
	}
	return nil
}

// release gives the names that a replaced schema no longer lists to their own schemas, or to none.
func (m *mover) release(name string) error {
	own, err := m.read(name)
	if err != nil || own.Description == nil || writtenUnder(own) == nil {
		return err
	}

	listed := OwnAliases(own.Description, writtenUnder(own))
	if own.Description.Name == name {
		listed = append(listed, name)
	}

	for _, each := range listed {
		known, err := m.read(each)
		if err != nil {
			return err
		}

		written := writtenUnder(known)
		if m.replaced[each] { // and so removed, or it would have moved already
			written = nil
		}
		if err := m.move([]string{each}, assertion.DescriptionOf(each, written), true); err != nil {
			return err
		}
	}
	return nil
}

// Harms returns a test of whether the move must not happen to a value, or nil if it may happen to all.
//
// No amount or date may become a different one, and an alias may not lose its unit. But a person can take a mistaken
// reading away by clearing the unit or the type, and then give the right one as a first reading. With strict, the
// schema comes from a file that knows nothing of the value, and may take no reading away.
func (m Move) Harms(strict bool) func(assertion.ObjectValue) bool {
	least := measure.LosesUnit
	switch {
	case strict:
		least = measure.Retyped
	case m.Own && m.After.Type == "":
		return nil
	case m.Own:
		least = measure.Changed
	}

	effect := measure.CompareSchemas(m.Before, m.After)
	if effect == nil {
		return nil
	}
	return func(v assertion.ObjectValue) bool { return effect(v) >= least }
}

// AllowsMany reports whether the name had one value at a time, and would have many.
func (m Move) AllowsMany() bool {
	return m.Before.Values != assertion.ValuesMany && m.After.Values == assertion.ValuesMany
}

// Harm says what the move does to a value of a subject.
func (m Move) Harm(subject string, v assertion.ObjectValue) string {
	return fmt.Sprintf("%.80q of %.80q is stored as %.80s, which is read as %.80s, and would then be read as %.80s",
		m.Name, subject, display.Value(v), readingOf(m.Before, v), readingOf(m.After, v))
}

// Refusal is Harm with advice. command is cli.PredicateCommand, whose package the Go SDK should not depend on.
func (m Move) Refusal(subject string, v assertion.ObjectValue, command func(name, flags string) string) *assertion.Error {
	field, clearing := "type", "type"
	switch {
	case m.Before.Unit != "" && m.Before.Unit != m.After.Unit:
		field, clearing = "unit", "unit"
	case m.Before.Type.Numeric() && m.After.Type.Numeric() && m.Before.DecimalComma != m.After.DecimalComma:
		field = "decimal_comma"
	case m.Before.Type == m.After.Type && m.Before.DateOrder != m.After.DateOrder:
		field = "date_order"
	}

	fix := "keep the stored " + field
	if field == "unit" {
		fix = fmt.Sprintf("keep the unit %s, to which values with a unit of their own convert", m.Before.Unit)
	}
	return &assertion.Error{Code: assertion.CodePredicateInvalid, Field: field, Detail: m.Harm(subject, v),
		Fix: fmt.Sprintf("%s, or use a new predicate without an alias; if it was a mistake, first clear the %s with: %s",
			fix, clearing, command(m.Before.Name, "--"+clearing+" ''"))}
}

// readingOf says what a schema makes of a value, as in "1.25 kg".
func readingOf(p *assertion.Schema, v assertion.ObjectValue) string {
	reader := measure.NewReader(p)
	reading := reader.Span(v)
	text := reading.String()
	switch {
	case !reader.Fits(v):
		return text + " (which is no " + cmp.Or(p.Unit, string(p.Type)) + ")"
	case reading.Type == assertion.TypeNumber && reading.Unit == "" && p.Unit != "":
		return text + " " + p.Unit
	case reading.Type == assertion.TypeNumber, reading.Type == assertion.TypeDate:
		return text
	}
	return "the " + string(cmp.Or(reading.Type, assertion.TypeText)) + " " + text
}
