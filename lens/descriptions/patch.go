package descriptions

import (
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Patch is Apply for a file, which is loaded again and again. The schema stays under the file's name even if that
// is an alias here, so a file never changes a predicate that it does not mention. It has only the standing
// rules that the fields name, since the others stay when it is stored.
//
// stale are the fields that the file has set earlier. Those that it no longer names are cleared, unless the fields of
// others cannot do without them.
func Patch(name string, fields Fields, stale []string, read func(name string) (*v1.Predicate, error)) (*assertion.Schema, error) {
	cleared := Fields{}
	for _, field := range stale {
		cleared[field] = nil
	}
	maps.Copy(cleared, fields)

	p, err := patch(name, cleared, read)
	if err != nil {
		return nil, err
	}

	for _, field := range []string{"type", "changes"} { // on which other fields depend
		if _, named := fields[field]; named || !slices.Contains(stale, field) {
			continue
		}

		fewer := maps.Clone(cleared)
		delete(fewer, field)
		if keeping, err := patch(name, fewer, read); err == nil && len(Difference(keeping, p)) > 1 {
			p, cleared = keeping, fewer
		}
	}
	return p, Check(p)
}

func patch(name string, fields Fields, read func(name string) (*v1.Predicate, error)) (*assertion.Schema, error) {
	asked, err := withFields(&assertion.Schema{Name: name}, fields)
	if err != nil {
		return nil, err
	}
	if asked.Removed {
		return asked, nil
	}

	own, err := read(name)
	if err != nil {
		return nil, err
	}
	base, err := Inherit(own, asked.Aliases, read)
	if err != nil {
		return nil, err
	}
	written := writtenUnder(own)
	if written != nil {
		base = new(*written)
	}
	base.Prefer, base.Lens = nil, ""

	p, err := withFields(base, fields)
	if err != nil {
		return nil, err
	}
	dropUnfitting(p, base, fields)

	// Storing it would take back the aliases that a newer schema has taken.
	_, namesAliases := fields["aliases"]
	if written != nil && own.Description != nil && !namesAliases && !same(written, p.Keeping(written).InForce()) {
		p.Aliases = slices.DeleteFunc(p.Aliases, func(alias string) bool { return !own.Description.Has(alias) })
	}
	return p, explainConflict(p.Validate(), asked)
}
