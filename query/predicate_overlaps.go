package query

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// Descriptions returns the description that applies to a name, and the one that was written under it if an
// overlap makes that differ. The other fields are left empty.
func (r Reader) Descriptions(name string) (*v1.Predicate, error) {
	known := &v1.Predicate{Name: name}
	applies, err := r.View.Predicate(name)
	if err != nil {
		return nil, err
	}
	if applies != nil {
		known.Description, known.Authority = applies.Entry, applies.Authority
	}

	written, err := r.View.WrittenDescription(name)
	if err != nil {
		return nil, err
	}
	if written != nil && (applies == nil || !slices.Equal(written.Entry.Names(), applies.Entry.Names())) {
		known.Written = written.Entry
	}
	return known, nil
}

// OverlapWarnings has a warning for each name of a stored description that another description lists too.
func (r Reader) OverlapWarnings(d *assertion.Schema) ([]v1.NameWarning, error) {
	var warnings []v1.NameWarning
	for _, name := range d.Names() {
		listing, err := r.View.DescriptionsListing(name)
		if err != nil {
			return nil, err
		}
		if len(listing) < 2 {
			continue
		}
		names, owner, err := r.PredicateNames(name)
		if err != nil {
			return nil, err
		}

		w := v1.NameWarning{Field: "aliases", Name: name, Existing: otherPredicates(listing, d)}
		remedy := "take it out of the aliases where it does not belong"
		for _, each := range listing {
			other := each.Entry
			if other.Name == name && name != names[0] {
				remedy = overriddenRemedy(other, owner, names)
			}
		}
		w.Message = fmt.Sprintf("%s, and belongs to %.80q, which was described last; %s", overlapText(name, w.Existing), names[0], remedy)
		warnings = append(warnings, w)
	}
	return warnings, nil
}

// StagedOverlapWarnings is OverlapWarnings for a description that no view has yet.
func (r Reader) StagedOverlapWarnings(d *assertion.Schema) ([]v1.NameWarning, error) {
	var warnings []v1.NameWarning
	for _, name := range d.Names() {
		listing, err := r.View.DescriptionsListing(name)
		if err != nil {
			return nil, err
		}
		if others := otherPredicates(listing, d); len(others) > 0 {
			warnings = append(warnings, v1.NameWarning{Field: "aliases", Name: name, Existing: others,
				Message: overlapText(name, others) + ", and will belong to the predicate that is changed last"})
		}
	}
	return warnings, nil
}

// overlapText says which other predicates list a name.
func overlapText(name string, others []string) string {
	if slices.Equal(others, []string{name}) {
		return fmt.Sprintf("%.80q is also a name with a schema of its own", name)
	}
	return fmt.Sprintf("%.80q is also a name in the schema of %s", name, QuoteAll(others))
}

// otherPredicates names the first few descriptions apart from d.
func otherPredicates(listing []*assertion.Recorded[*assertion.Schema], d *assertion.Schema) []string {
	var others []string
	for _, each := range listing {
		if each.Entry.Name != d.Name && len(others) < maxWarnedSpellings {
			others = append(others, each.Entry.Name)
		}
	}
	return others
}

// DropInheritedAliases prepares a copy of the description that applies for being written again.
func (r Reader) DropInheritedAliases(d *assertion.Schema) error {
	written, err := r.View.WrittenDescription(d.Name)
	if err != nil {
		return err
	}
	if written != nil {
		d.Aliases = descriptions.OwnAliases(d, written.Entry)
	}
	return nil
}

// overriddenRemedy says what has become of a description whose name is now among those of another predicate.
func overriddenRemedy(d, owner *assertion.Schema, names []string) string {
	hasRules := d.Prefer != nil || d.Lens != ""
	sameRules := owner != nil && slices.Equal(d.Prefer, owner.Prefer) && d.Lens == owner.Lens
	text := "its own schema and standing rules no longer apply"
	if hasRules && sameRules {
		text = "its own schema no longer applies"
	}

	left := slices.DeleteFunc(slices.Clone(d.Aliases), func(alias string) bool { return slices.Contains(names, alias) })
	if len(left) == 0 && (sameRules || !hasRules) { // an ordinary renaming, which needs no remedy
		return text
	}
	if len(left) > 0 {
		text += ", and it is no longer joined with " + QuoteAll(left)
	}
	return text + ", so remove either that description or the alias"
}
