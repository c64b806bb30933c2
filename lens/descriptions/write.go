package descriptions

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/series"
)

// Write is what becomes of a description that somebody asks to store.
type Write struct {
	// Description is the one to store. It has the standing rules that are copied from another predicate.
	Description *assertion.Schema
	// Replaces is the one that was last written under the same name, or nil.
	Replaces *assertion.Schema
	// Unchanged says that the log has it already. Storing it again moves no name.
	Unchanged bool
	// Warnings say which rules are copied, and which aliases are lost.
	Warnings []v1.NameWarning
}

// Prepare works out what it means to store p. It does not change p, and calls read for each of its names.
func Prepare(p *assertion.Schema, read func(name string) (*v1.Predicate, error)) (*Write, error) {
	own, err := read(p.Name)
	if err != nil {
		return nil, err
	}

	w := &Write{Description: p, Replaces: writtenUnder(own)}
	if w.Replaces == nil {
		w.Unchanged = p.Removed
	} else {
		w.Unchanged = same(w.Replaces, p.Keeping(w.Replaces).InForce())
	}
	if w.Unchanged || p.Removed {
		return w, nil
	}

	seen := map[string]bool{}
	for _, name := range p.Names() {
		known := own
		if name != p.Name {
			known, err = read(name)
			if err != nil {
				return nil, err
			}
		}

		before := known.Description
		if before == nil || seen[before.Name] {
			continue
		}
		seen[before.Name] = true
		w.copyRules(name, before)
		w.warnOfSeparated(name, before)
	}
	return w, nil
}

// writtenUnder returns the description that was last written under a name, whether or not it applies, or nil.
func writtenUnder(known *v1.Predicate) *assertion.Schema {
	d := cmp.Or(known.Written, known.Description)
	if d == nil || d.Name != known.Name { // that of a predicate which has this name as an alias
		return nil
	}
	return d
}

func same(a, b *assertion.Schema) bool {
	first, _ := a.MarshalBinary() // which never fails
	second, _ := b.MarshalBinary()
	return bytes.Equal(first, second)
}

// namesRules reports whether a description sets or clears a standing rule. It may be nil.
func namesRules(d *assertion.Schema) bool { return d != nil && (d.Prefer != nil || d.Lens != "") }

// copyRules takes the standing rules of the description that has applied to a name so far, unless there are some already.
func (w *Write) copyRules(name string, before *assertion.Schema) {
	if !namesRules(before) || namesRules(w.Description) || namesRules(w.Replaces) {
		return
	}
	w.Description = w.Description.Keeping(before)

	var rules []string
	if before.Prefer != nil {
		rules = append(rules, "prefer "+series.Join(quoted(before.Prefer), "then"))
	}
	if before.Lens != "" {
		rules = append(rules, "lens "+series.Quote(before.Lens))
	}

	taken := series.Quote(name)
	if name != before.Name {
		taken += " from " + series.Quote(before.Name)
	}
	w.warn(v1.WarningRules, name, fmt.Sprintf("%s takes over the name %s, so it gets a copy of that name's standing rules: %s",
		series.Quote(w.Description.Name), taken, series.Join(rules, "and")))
}

// warnOfSeparated says which names are no longer read together with the predicate that has had a name so far.
func (w *Write) warnOfSeparated(name string, before *assertion.Schema) {
	p := w.Description
	lost := slices.DeleteFunc(OwnAliases(before, w.Replaces), p.Has)
	if before.Name == p.Name && len(lost) > 0 {
		w.warn(v1.WarningSchema, name, fmt.Sprintf("%s is no longer read together with %s, because the new aliases replace the old ones",
			series.Quote(name), series.Join(quoted(lost), "and")))
	}

	if !p.Has(before.Name) {
		w.warn(v1.WarningSchema, name, fmt.Sprintf("%s loses the alias %s to the new schema of %s, so the claims under the two names are no longer read together",
			series.Quote(before.Name), series.Quote(name), series.Quote(p.Name)))
	}
}

func (w *Write) warn(field, name, message string) {
	w.Warnings = append(w.Warnings, v1.NameWarning{Field: field, Name: name, Existing: []string{}, Message: message})
}

func quoted(texts []string) (all []string) {
	for _, text := range texts {
		all = append(all, series.Quote(text))
	}
	return all
}
