package index

import (
	"bytes"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// Descriptions of predicates may overlap, but each name belongs to one predicate: that of the newest description
// which lists it, as its name or as an alias. A predicate that becomes an alias in this way brings its aliases along.
//
//	written, in this order     predicates afterwards
//	hue, alias tint            hue (tint)
//	colour, alias hue          colour (hue, tint)
//	shade, alias tint          colour (hue), shade (tint)
//	colour is removed          hue, shade (tint)

const (
	// maxPredicateNames is how many names a valid description can have. Further names that aliases would bring along
	// belong to no description.
	maxPredicateNames = 33
	// overlapFormat is the first cluster version in which the conditions of decisions resolve names as reads do.
	overlapFormat = 8
)

type recordedPredicate = assertion.Recorded[*assertion.Schema]

// Predicate returns the description of the predicate that a name belongs to, or nil. Its aliases are exactly
// the other names that belong to it, which may differ from those that were written.
func (v *View) Predicate(name string) (*assertion.Recorded[*assertion.Schema], error) {
	if p := v.pass; p != nil && p.known == v.known {
		return p.predicates.get(name, func() (*recordedPredicate, error) { return v.readPredicate(name) })
	}
	return v.readPredicate(name)
}

func (v *View) readPredicate(name string) (*recordedPredicate, error) {
	main := name
	for range maxPredicateNames {
		listing, err := v.DescriptionsListing(main)
		if err != nil {
			return nil, err
		}
		if len(listing) == 0 {
			return nil, nil
		}

		newest := listing[0]
		if newest.Entry.Name != main {
			main = newest.Entry.Name
			continue
		}

		newest.Entry.Aliases, err = v.resolveAliases(newest)
		if err != nil {
			return nil, err
		}
		if !newest.Entry.Has(name) {
			return nil, nil
		}
		return newest, nil
	}
	return nil, nil
}

// resolveAliases returns, sorted, the other names that belong to a description. If there are too many, the nearest stay.
func (v *View) resolveAliases(main *recordedPredicate) ([]string, error) {
	var aliases []string
	for queue := []*recordedPredicate{main}; len(queue) > 0; queue = queue[1:] {
		d := queue[0]
		for _, alias := range d.Entry.Aliases {
			if len(aliases) == maxPredicateNames-1 {
				break
			}
			others, err := v.descriptionsListing(alias, d.Entry.Name)
			if err != nil {
				return nil, err
			}
			if len(others) > 0 && others[0].Commit.Compare(d.Commit.Position) > 0 {
				continue
			}

			aliases = append(aliases, alias)
			for _, other := range others {
				if other.Entry.Name == alias {
					queue = append(queue, other)
				}
			}
		}
	}

	slices.Sort(aliases)
	return aliases, nil
}

// DescriptionsListing returns the current descriptions that list a name, as they were written and newest first.
// There are several only if they overlap.
func (v *View) DescriptionsListing(name string) ([]*assertion.Recorded[*assertion.Schema], error) {
	return v.descriptionsListing(name, "")
}

// descriptionsListing is DescriptionsListing without the description of one predicate.
func (v *View) descriptionsListing(name, except string) ([]*recordedPredicate, error) {
	candidates, err := v.appendEverListing([]string{name}, name)
	if err != nil {
		return nil, err
	}

	var listing []*recordedPredicate
	for _, candidate := range candidates {
		if candidate == except {
			continue
		}
		d, err := v.WrittenDescription(candidate)
		if err != nil {
			return nil, err
		}
		if d != nil && d.Entry.Has(name) {
			listing = append(listing, d)
		}
	}

	slices.SortFunc(listing, func(a, b *recordedPredicate) int { return b.Commit.Compare(a.Commit.Position) })
	return listing, nil
}

// appendEverListing appends the predicates that have ever had a name as an alias. Every write asks for them, and
// usually there are none, so the caller's slice saves an allocation.
func (v *View) appendEverListing(predicates []string, name string) ([]string, error) {
	prefix := lookup(aboutOtherName, []byte(name), zero)
	if v.certainlyLacks(prefix) {
		return predicates, nil
	}

	err := v.db.walkGroups(v.snapshot, prefix, seqLen, func(k, _ []byte) (bool, error) {
		predicates = append(predicates, string(bytes.TrimSuffix(k[len(prefix):len(k)-seqLen], zero)))
		return true, nil
	})
	return predicates, err
}

// SchemaHistory returns all versions of the schemas that have ever listed a name, oldest first.
func (v *View) SchemaHistory(name string) (history []assertion.Recorded[*assertion.Schema], _ error) {
	predicates, err := v.appendEverListing([]string{name}, name)
	if err != nil {
		return nil, err
	}

	for _, predicate := range predicates {
		versions, err := allEntries[*assertion.Schema](v, lookup(aboutPredicate, []byte(predicate), zero))
		if err != nil {
			return nil, err
		}
		history = append(history, versions...)
	}

	slices.SortFunc(history, func(a, b recordedPredicate) int { return a.Commit.Compare(b.Commit.Position) })
	return history, nil
}

// AffectedNames returns the names whose predicate may have changed when a description was stored at a position:
// its own, those of the description that it replaced, and those of all that overlap with them, directly or not.
func (v *View) AffectedNames(p *assertion.Schema, at assertion.Position) ([]string, error) {
	queue := p.Names()
	err := walkBackwards(v, lookup(aboutPredicate, []byte(p.Name), zero), &at, func(former recordedPredicate) (bool, error) {
		queue = append(queue, former.Entry.Aliases...)
		return false, nil
	})
	if err != nil {
		return nil, err
	}

	var names []string
	seen := map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		name := queue[0]
		if seen[name] {
			continue
		}
		seen[name] = true
		names = append(names, name)

		others, err := v.descriptionsListing(name, p.Name)
		if err != nil {
			return nil, err
		}
		for _, other := range others {
			queue = append(queue, other.Entry.Names()...)
		}
	}
	return names, nil
}

// NamesInConditions returns the names of a predicate under which the log checks the condition of a decision. Before
// overlapFormat, they are those written in the name's own description, or else in the newest one that lists it.
func (v *View) NamesInConditions(predicate string) ([]string, error) {
	if v.head.format >= overlapFormat {
		described, err := v.Predicate(predicate)
		if described == nil {
			return []string{predicate}, err
		}
		return described.Entry.Names(), nil
	}

	listing, err := v.DescriptionsListing(predicate)
	if len(listing) == 0 {
		return []string{predicate}, err
	}
	own := slices.IndexFunc(listing, func(d *recordedPredicate) bool { return d.Entry.Name == predicate })
	return listing[max(own, 0)].Entry.Names(), nil
}
