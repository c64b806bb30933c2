package erasure

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/recordname"
)

// reusedIDs tells whose claim it is if a source has given the id of a matched record to somebody else.
// It has to see the aliases and the claims of the log in their order. The zero value knows no such ids.
type reusedIDs struct {
	// earlier has, by record, the names of what it was before, the oldest first.
	earlier map[string][]string
	// rows has, for each of those names, the rows that it belongs to at the position that the log is read to.
	rows map[string]map[string]bool
}

// newReusedIDs takes the aliases that hold now.
func newReusedIDs(aliases []assertion.Recorded[*assertion.Alias]) reusedIDs {
	r := reusedIDs{earlier: map[string][]string{}, rows: map[string]map[string]bool{}}
	for _, alias := range aliases {
		name := alias.Entry.Name
		record, _, isEarlier := recordname.Parse(name)
		if isEarlier && assertion.IsRowKey(alias.Entry.Canonical) && r.rows[name] == nil {
			r.earlier[record] = append(r.earlier[record], name)
			r.rows[name] = map[string]bool{}
		}
	}
	for _, names := range r.earlier {
		slices.SortFunc(names, func(a, b string) int {
			_, first, _ := recordname.Parse(a)
			_, second, _ := recordname.Parse(b)
			return cmp.Compare(first, second)
		})
	}
	return r
}

// see takes the next entry of the log.
func (r reusedIDs) see(entry assertion.Entry) {
	alias, isAlias := entry.(*assertion.Alias)
	switch {
	case !isAlias || alias.Predicate != "" || r.rows[alias.Name] == nil:
	case alias.Removed:
		delete(r.rows[alias.Name], alias.Canonical)
	default:
		r.rows[alias.Name][alias.Canonical] = true
	}
}

// subjectOf returns the name of the thing that the next claim of the log is about. That is the oldest of its record's
// earlier names that has not been given yet. A claim that is still in force is about what the record is now.
func (r reusedIDs) subjectOf(view View, c *assertion.Claim) (string, error) {
	names := r.earlier[c.Subject]
	at := slices.IndexFunc(names, func(name string) bool { return len(r.rows[name]) == 0 })
	if at < 0 {
		return c.Subject, nil
	}
	now, err := view.Get(c.Hash) // the log does not say what has become of a claim
	if err != nil || !now.Superseded {
		return c.Subject, err
	}
	return names[at], nil
}
