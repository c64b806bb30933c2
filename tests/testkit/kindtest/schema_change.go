package kindtest

import (
	"maps"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// SchemaChange is a change of some fields of a schema, for Driver.Decide. Its Schema is what the change makes
// of no schema at all.
type SchemaChange struct {
	*assertion.Schema
	Fields descriptions.Fields
}

// Unaided returns what a driver that cannot read the database writes for an entry of Driver.Decide.
func Unaided(decision assertion.Entry) assertion.Entry {
	if change, ok := decision.(SchemaChange); ok {
		return change.Schema
	}
	return decision
}

// changeSchema sets or clears a few fields, which go with any stored schema.
func (h *History) changeSchema() {
	type fields = descriptions.Fields
	name, change := h.predicate(), fields{}

	maps.Copy(change, Pick(h.Random, nil, nil, fields{"type": nil}, fields{"type": "code"}, fields{"type": "text", "loose_text": true},
		fields{"type": "number", "unit": "mg"}, fields{"type": "number", "allow": []string{"0 to 100"}}, fields{"unit": nil, "allow": nil}))
	maps.Copy(change, Pick(h.Random, nil, nil, fields{"values": "many", "changes": nil}, fields{"values": nil, "changes": true}))
	maps.Copy(change, Pick(h.Random, fields{"decay": "none"}, fields{"decay": nil}, fields{"prefer": []string{h.source()}},
		fields{"prefer": nil}, fields{"lens": nil}, fields{"description": h.text()}))

	alone, err := descriptions.Apply(name, change, func(name string) (*v1.Predicate, error) { return &v1.Predicate{Name: name}, nil })
	h.must(err)

	h.Note("change the schema of %s: %v", name, change)
	h.outcome(h.driver.Decide(SchemaChange{alone, change}))
}
