package descriptions

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// Fields are those parts of a schema that a change names, by their JSON names. A nil or empty value clears its field.
type Fields = map[string]any

// DecodeChange reads the JSON form of a change, as strictly as that of a whole schema.
func DecodeChange(body []byte) (name string, fields Fields, _ error) {
	p, err := assertion.DecodeSchemaJSON(body)
	if err != nil {
		return "", nil, err
	}
	if err := json.Unmarshal(body, &fields); err != nil {
		return "", nil, err
	}

	delete(fields, "name")
	return p.Name, fields, nil
}

// FieldsOf returns the fields that a schema sets, apart from its name.
func FieldsOf(p *assertion.Schema) (fields Fields) {
	raw, _ := json.Marshal(p) // texts and booleans always encode and decode
	_ = json.Unmarshal(raw, &fields)

	delete(fields, "name")
	if p.Values == "" {
		delete(fields, "values")
	}
	return fields
}

// Difference returns the change that turns one schema into another.
func Difference(before, after *assertion.Schema) Fields {
	was, change := FieldsOf(before), FieldsOf(after)
	for field, value := range was {
		if reflect.DeepEqual(value, change[field]) {
			delete(change, field)
		} else if change[field] == nil {
			change[field] = nil
		}
	}
	return change
}

// Apply returns the whole schema that a change makes of the stored ones. It is valid, but Check may refuse it.
//
// A change under an alias goes to the predicate that has the alias, and can only add to its aliases. If it adds that
// predicate's own name, the two names swap their roles. A name without a schema begins with that of its first alias
// that has one, so a renaming keeps everything.
func Apply(name string, fields Fields, read func(name string) (*v1.Predicate, error)) (*assertion.Schema, error) {
	asked, err := withFields(&assertion.Schema{Name: name}, fields)
	if err != nil {
		return nil, err
	}
	if asked.Removed {
		return asked, asked.Validate()
	}

	if err := (&assertion.Schema{Name: name, Aliases: asked.Aliases, Values: assertion.ValuesOne}).Validate(); err != nil {
		return nil, err
	}
	own, err := read(name)
	if err != nil {
		return nil, err
	}
	base, err := startingPoint(own, asked.Aliases, read)
	if err != nil {
		return nil, err
	}

	p, err := withFields(base, fields)
	if err != nil {
		return nil, err
	}
	if p.Name != name {
		p.Aliases = slices.Compact(slices.Sorted(slices.Values(slices.Concat(base.Aliases, asked.Aliases))))
	}
	if p.Name == name && own.Written != nil { // the log would bring back the rules of a schema that a renaming has set aside
		clearUnlessSet(p, own.Written)
	}

	dropUnfitting(p, base, fields)
	return p, explainConflict(p.Validate(), asked)
}

// CheckChange refuses a change that no stored schema could make valid.
func CheckChange(name string, fields Fields) error {
	var err error
	for _, kind := range []assertion.ValueType{assertion.TypeNumber, assertion.TypeDate, ""} {
		_, err = Apply(name, fields, func(name string) (*v1.Predicate, error) {
			_, hasWindow := fields["rivals_within"]
			return &v1.Predicate{Name: name, Description: &assertion.Schema{Name: name, Type: kind, Changes: hasWindow, Allow: []string{"2000"}}}, nil
		})
		if err == nil {
			return nil
		}
	}
	return err
}

// startingPoint returns the schema to which a change under a name applies.
func startingPoint(own *v1.Predicate, aliases []string, read func(name string) (*v1.Predicate, error)) (*assertion.Schema, error) {
	if d := own.Description; d != nil && !slices.Contains(aliases, d.Name) {
		return Editable(own, read)
	}
	return Inherit(own, aliases, read)
}

// Inherit returns the schema that a name begins with. It is the one that applies to the name, or else to the first
// of its new aliases that has one, but without any aliases.
func Inherit(own *v1.Predicate, aliases []string, read func(name string) (*v1.Predicate, error)) (*assertion.Schema, error) {
	inherited := own.Description
	for _, alias := range aliases {
		if inherited != nil {
			break
		}
		known, err := read(alias)
		if err != nil {
			return nil, err
		}
		inherited = known.Description
	}

	base := assertion.DescriptionOf(own.Name, inherited)
	base.Name, base.Aliases = own.Name, nil
	return base, nil
}

// withFields returns a copy of a schema in which some fields are set or cleared.
func withFields(base *assertion.Schema, fields Fields) (*assertion.Schema, error) {
	merged := FieldsOf(base)
	maps.Copy(merged, fields)
	merged["name"] = base.Name

	raw, err := json.Marshal(merged)
	if err != nil {
		return nil, err
	}
	p, err := assertion.DecodeSchemaJSON(raw)
	if err != nil {
		return nil, err
	}

	// In a whole schema, a rule that is left out stays.
	if _, named := fields["prefer"]; named && p.Prefer == nil {
		p.Prefer = []string{}
	}
	if _, named := fields["lens"]; named {
		p.Lens = cmp.Or(p.Lens, assertion.DefaultLens)
	}
	return p, nil
}

// clearUnlessSet makes p clear those standing rules of another schema that it does not set itself.
func clearUnlessSet(p, other *assertion.Schema) {
	if p.Prefer == nil && other.Prefer != nil {
		p.Prefer = []string{}
	}
	if p.Lens == "" && other.Lens != "" {
		p.Lens = assertion.DefaultLens
	}
}

// dropUnfitting clears the fields that a change does not name, and that mean nothing with what it does name.
func dropUnfitting(p, base *assertion.Schema, fields Fields) {
	unnamed := func(field string) bool {
		_, named := fields[field]
		return !named
	}

	if !p.Changes && unnamed("rivals_within") {
		p.RivalsWithin = ""
	}
	if p.Type != base.Type {
		dropForNewType(p, base, unnamed)
	}
	if p.Allow == nil && unnamed("ordered") {
		p.Ordered = false
	}
}

func dropForNewType(p, base *assertion.Schema, unnamed func(field string) bool) {
	if !p.Type.Numeric() && unnamed("unit") {
		p.Unit = ""
	}
	if !p.Type.Numeric() && unnamed("tolerance") {
		p.Tolerance = ""
	}
	if !p.Type.Numeric() && unnamed("decimal_comma") {
		p.DecimalComma = false
	}
	if p.Type != assertion.TypeDate && unnamed("date_order") {
		p.DateOrder = ""
	}
	if !p.Type.Textual() && unnamed("loose_text") {
		p.LooseText = false
	}

	losesOrder := (base.Type.Numeric() || base.Type == assertion.TypeDate) && p.Type.Textual()
	if unnamed("allow") && (losesOrder || measure.CheckAllow(p) != nil) {
		p.Allow = nil
	}
}

// explainConflict says what to do if a change names many values and the schema has a value that changes, or the
// other way round. Neither is dropped, because either would change answers.
func explainConflict(err error, asked *assertion.Schema) error {
	invalid, ok := errors.AsType[*assertion.Error](err)
	if ok && invalid.Field == "changes" && asked.Changes != (asked.Values == assertion.ValuesMany) {
		invalid.Fix = "a change keeps what it does not name, so also set values to one (--many=false) or changes to false (--changes=false)"
	}
	return err
}
