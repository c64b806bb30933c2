package schemacheck

import (
	"fmt"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// Merger adds the schemas of another database to a cluster's, so that each changes only what it sets.
type Merger struct {
	theirs []*assertion.Schema
	read   func(name string) (*v1.Predicate, error)
	// fields has what the file has set so far for each predicate. Several of its schemas may go to one.
	fields map[string]descriptions.Fields
}

// NewMerger takes all schemas of a file, and a function that reads the cluster's.
func NewMerger(theirs []*assertion.Schema, read func(name string) (*v1.Predicate, error)) *Merger {
	return &Merger{theirs: theirs, read: read, fields: map[string]descriptions.Fields{}}
}

// Own is the cluster's function, except that it leaves out a schema which is a copy of the file's. So an
// import that is repeated or resumed ends like one that went through.
func (m *Merger) Own(name string) (*v1.Predicate, error) {
	known, err := m.read(name)
	if err != nil {
		return nil, err
	}

	stored := known.Written
	if stored == nil {
		stored = known.Description
	}
	copied := stored != nil && slices.ContainsFunc(m.theirs, func(p *assertion.Schema) bool {
		return p.Name == stored.Name && len(descriptions.Difference(p.InForce(), stored)) == 0
	})
	if copied {
		return Undescribed(name)
	}
	return known, nil
}

// Merge returns the schema to store for one of the file's. It is the cluster's, with the fields that the file's
// sets, and with the aliases of both. Only ordered values replace ordered ones.
func (m *Merger) Merge(p *assertion.Schema) (*assertion.Schema, error) {
	described, ordered := false, false
	for _, name := range p.Names() {
		known, err := m.Own(name)
		if err != nil {
			return nil, err
		}
		described = described || known.Description != nil
		ordered = ordered || known.Description != nil && known.Description.Ordered
	}
	if !described {
		return p, nil
	}

	name, aliases, err := m.namesFor(p)
	if err != nil {
		return nil, err
	}

	set := descriptions.Difference(assertion.DescriptionOf(p.Name, nil), p)
	if !p.Ordered && (ordered || m.fields[name]["ordered"] != nil) { // a list in no order would give the values other ranks
		delete(set, "allow")
	}

	fields := descriptions.Fields{}
	maps.Copy(fields, m.fields[name])
	maps.Copy(fields, set)
	earlier, _ := m.fields[name]["aliases"].([]string)
	fields["aliases"] = slices.Concat(earlier, aliases)
	m.fields[name] = fields

	merged, err := descriptions.Patch(name, fields, nil, m.read)
	if err != nil {
		return nil, fmt.Errorf("%w: the file's schema of %q does not go with this cluster's: %w", ErrChangesValues, p.Name, err)
	}
	return merged, nil
}

// namesFor returns the names under which a schema of the file is stored. If its name is an alias only here, it goes
// to the predicate that has the alias, as any change does.
func (m *Merger) namesFor(p *assertion.Schema) (name string, aliases []string, _ error) {
	own, err := m.read(p.Name)
	if err != nil {
		return "", nil, err
	}
	stored, err := descriptions.Editable(own, m.read)
	if err != nil {
		return "", nil, err
	}

	aliasThere := slices.ContainsFunc(m.theirs, func(other *assertion.Schema) bool { return other != p && other.Has(p.Name) })
	if stored.Name != p.Name && (aliasThere || p.Has(stored.Name)) {
		return p.Name, p.Aliases, nil
	}
	return stored.Name, slices.Concat(stored.Aliases, p.Aliases), nil
}
