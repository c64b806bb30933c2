package descriptions

import (
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// UnitChange says that the numbers under a name would be read in another unit.
type UnitChange struct {
	Name string
	// Before is the schema that applies to the name, and After the one that would. Only After may lack a unit.
	Before, After *assertion.Schema
	// Changes reports whether a value would become another amount.
	Changes func(assertion.ObjectValue) bool
}

// UnitChanges returns the names that get another unit if p is stored: its own, the aliases that those bring along,
// and those that it releases to schemas of their own. A first unit is no change, and neither is clearing one's own.
func UnitChanges(p *assertion.Schema, read func(name string) (*v1.Predicate, error)) (changes []UnitChange, _ error) {
	own, err := read(p.Name)
	if err != nil {
		return nil, err
	}

	seen := map[string]bool{}

	// move notes that some names, with the aliases that they bring along, will belong to a schema.
	move := func(names []string, after *assertion.Schema) error {
		for ; len(names) > 0; names = names[1:] {
			name := names[0]
			if seen[name] {
				continue
			}
			seen[name] = true

			known, err := read(name)
			if err != nil {
				return err
			}
			before := known.Description
			if before == nil {
				continue
			}

			if written := writtenUnder(known); written != nil && name != p.Name {
				names = slices.Concat(names, OwnAliases(before, written))
			}
			cleared := after.Unit == "" && before.Name == after.Name
			if test := measure.ChangesAmount(before, after); test != nil && !cleared {
				changes = append(changes, UnitChange{name, before, after, test})
			}
		}
		return nil
	}

	if !p.Removed {
		if err := move(p.Names(), p); err != nil {
			return nil, err
		}
	}

	if own.Description == nil || writtenUnder(own) == nil {
		return changes, nil
	}
	for _, alias := range OwnAliases(own.Description, writtenUnder(own)) {
		known, err := read(alias)
		if err != nil {
			return nil, err
		}
		if written := writtenUnder(known); written != nil && written.Unit != "" {
			if err := move([]string{alias}, written); err != nil {
				return nil, err
			}
		}
	}
	return changes, nil
}
