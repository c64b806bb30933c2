package descriptions

import (
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// OwnAliases returns those aliases of the description that applies which were also written in it. written is nil
// if it does not differ.
func OwnAliases(applies, written *assertion.Schema) []string {
	return slices.DeleteFunc(slices.Clone(applies.Aliases), func(alias string) bool { return written != nil && !written.Has(alias) })
}

// Editable returns a copy of the description that applies to a name, with only its own aliases, or one that changes
// nothing if there is none. If the name is an alias, it calls read for the main name.
func Editable(known *v1.Predicate, read func(name string) (*v1.Predicate, error)) (*assertion.Schema, error) {
	d := assertion.DescriptionOf(known.Name, known.Description)
	written := known.Written
	if d.Name != known.Name {
		owner, err := read(d.Name)
		if err != nil {
			return nil, err
		}
		written = owner.Written
	}

	d.Aliases = OwnAliases(d, written)
	return d, nil
}
