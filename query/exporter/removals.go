package exporter

import (
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// removals take back what an earlier export may have had.
type removals struct {
	aliases []assertion.Recorded[*assertion.Alias]
	labels  []assertion.Recorded[*assertion.Label]
	// schemas has the names of the predicates.
	schemas map[assertion.Position]string
}

// hasRemovals reports whether the export tells what was erased or removed after an earlier one.
func (x *exportRun) hasRemovals() bool { return x.Since > 0 }

func (x *exportRun) findRemovals() error {
	if !x.hasRemovals() {
		return nil
	}

	r := &x.removed
	r.schemas = map[assertion.Position]string{}
	return x.records(x.Since, func(e *assertion.Event) error {
		switch entry := e.Entry.(type) {
		case *assertion.Alias:
			if entry.Removed {
				r.aliases = append(r.aliases, assertion.Recorded[*assertion.Alias]{Entry: entry, Commit: e.Commit, Authority: e.Authority})
			}
		case *assertion.Label:
			if entry.Removed {
				r.labels = append(r.labels, assertion.Recorded[*assertion.Label]{Entry: entry, Commit: e.Commit, Authority: e.Authority})
			}
		case *assertion.Schema:
			if entry.Removed {
				r.schemas[e.Commit.Position] = entry.Name
			}
		}
		return nil
	}, assertion.KindAlias, assertion.KindLabel, assertion.KindPredicate)
}

// valueLinks has the values that the removed aliases have joined, by their spelling.Loose keys.
func (r *removals) valueLinks() aliasLinks {
	links := aliasLinks{}
	for _, a := range r.aliases {
		links.add(spelling.Loose(a.Entry.Name), spelling.Loose(a.Entry.Canonical))
	}
	return links
}

// selectRemovals drops those that bear on no selected question. values are the selected ones among valueLinks.
func (x *exportRun) selectRemovals(values map[string]bool) {
	selected := func(name string) bool {
		return x.namesSubject(name) || x.otherSubjects[name] || values[spelling.Loose(name)]
	}

	r := &x.removed
	r.aliases = slices.DeleteFunc(r.aliases, func(a assertion.Recorded[*assertion.Alias]) bool {
		return x.crosses(a) || !selected(a.Entry.Name) && !selected(a.Entry.Canonical)
	})
	r.labels = slices.DeleteFunc(r.labels, func(l assertion.Recorded[*assertion.Label]) bool { return !x.about(l.Entry.Subject, l.Entry.Predicate) })
	maps.DeleteFunc(r.schemas, func(_ assertion.Position, name string) bool { return !x.stated[name] })
}

// findErasures chooses the erasures since an earlier export, and the blocks in force that those do not bring along.
// Nobody knows whose the blocks are, so a selection has none.
func (x *exportRun) findErasures() error {
	parts, err := x.view.Erasures()
	if err != nil {
		return err
	}

	for _, part := range parts {
		if x.hasRemovals() && part.Commit.Index > x.Since {
			x.noteErasure(part)
		}
	}
	if x.narrowed() {
		return nil
	}

	origins, err := erasure.NewBlocks(parts).InForce(x.view)
	for _, o := range origins {
		if o.Commit.Index > x.Since && (o.Erasure == "" || !x.hasRemovals()) {
			x.erasures = append(x.erasures, assertion.Event{Commit: o.Commit, Kind: assertion.KindErasure, Entry: o.Copy()})
		}
	}
	slices.SortFunc(x.erasures, func(a, b assertion.Event) int { return a.Commit.Compare(b.Commit.Position) })
	return err
}

// noteErasure leaves out the reason, which is for the administrators of this cluster. A selection gets no hashes of names either.
func (x *exportRun) noteErasure(part assertion.Recorded[*assertion.Erasure]) {
	e := *part.Entry
	if x.narrowed() {
		e = assertion.Erasure{ID: e.ID, Part: e.Part, Claims: e.Claims, Redactions: e.Redactions}
		if len(e.Claims)+len(e.Redactions) == 0 {
			return
		}
	}

	if !e.Copied() {
		e.Reason = "decided in the cluster that this data comes from"
		x.needNewestFormat()
	}
	x.erasures = append(x.erasures, assertion.Event{Commit: part.Commit, Kind: assertion.KindErasure, Entry: &e})
}

func (x *exportRun) writeErasures() error {
	for i := range x.erasures {
		if err := x.add(&x.erasures[i]); err != nil {
			return err
		}
	}
	return nil
}
