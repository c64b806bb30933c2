package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// maxAliases bounds those of a job, which are held in memory.
const maxAliases = 1_000_000

// AliasChanges is how the job's aliases differ from the stored ones.
type AliasChanges struct {
	Added []assertion.Alias `json:"added"`
	// Removed are stored aliases that the job contradicts, or that it has made and no longer states.
	Removed   []assertion.Alias `json:"removed"`
	Unchanged int               `json:"unchanged"`
	// Unlisted counts the other stored aliases of the job's canonical names. They stay, since
	// somebody else may have set them.
	Unlisted int `json:"unlisted"`
	// LeftOut counts those that are not added, because they or one of their names were erased.
	LeftOut int `json:"left_out,omitempty"`
}

// aliasTable gives each alias of a job its canonical name.
type aliasTable map[string]string

func (j *Job) readAliases(ctx context.Context, specs []aliasSpec) error {
	j.aliases, j.valueAliases = aliasTable{}, map[string]aliasTable{}
	for i, s := range specs {
		into, err := j.tableFor(s.Predicate)
		switch {
		case err != nil:
		case len(s.Alias) == 0 || s.Canonical == "":
			err = errors.New(`give "alias" and "canonical"`)
		case s.File != "":
			j.hasAliasFile = true
			if err = j.readAliasFile(ctx, s, into); err != nil {
				err = fmt.Errorf("%s: %w", s.File, err)
			}
		case s.Mapping != nil:
			err = errors.New(`"mapping" needs a "file"`)
		default:
			for _, name := range s.Alias {
				err = cmp.Or(err, into.add(name, s.Canonical))
			}
		}
		if err != nil {
			return fmt.Errorf("entry %d of aliases: %w", i+1, err)
		}
	}
	for _, predicate := range slices.Sorted(maps.Keys(j.valueAliases)) {
		if err := j.valueAliases[predicate].checkChains(); err != nil {
			return fmt.Errorf("aliases of the predicate %s: %w", table.Name(predicate), err)
		}
	}
	if err := j.prefixAliases(); err != nil {
		return fmt.Errorf("aliases: %w", err)
	}
	return j.aliases.checkChains()
}

// tableFor returns the table for the aliases of a predicate as a job file names it, or for those without one.
func (j *Job) tableFor(written string) (aliasTable, error) {
	if written == "" {
		return j.aliases, nil
	}
	predicate := table.CleanName(written)
	if err := assertion.DescriptionOf(predicate, nil).Validate(); err != nil {
		return nil, fmt.Errorf("predicate %s: %w", table.Quote(written), err)
	}
	if j.valueAliases[predicate] == nil {
		j.valueAliases[predicate] = aliasTable{}
	}
	return j.valueAliases[predicate], nil
}

// readAliasFile reads the table as if it made claims about each canonical name, so that all
// that a mapping can do applies.
func (j *Job) readAliasFile(ctx context.Context, s aliasSpec, into aliasTable) error {
	m, err := j.mapping(ctx, s.Mapping)
	if err != nil {
		return err
	}
	if m.SubjectColumn != "" || m.ObjectColumn != "" || len(m.ValueColumns) > 0 {
		return errors.New(`"alias" and "canonical" name the columns: leave those of subject and values out of the mapping`)
	}
	m.SubjectColumn, m.ValueColumns, m.ObjectType, m.Source, m.Timestamp = s.Canonical, s.Alias, "text", "aliases", "2000-01-01"
	m.AllRows = true
	in, err := j.open(ctx, j.path(s.File), m)
	if err != nil {
		return err
	}
	defer in.Close()
	plan, err := in.Plan(ctx, m, j.options.Keyring)
	if err != nil {
		return inJobTerms(err)
	}
	return plan.Each(ctx, func(row mapping.MappedRow) error {
		if len(row.Refusals) > 0 {
			return fmt.Errorf(`%s; correct the row, or leave it out with "skip" in the mapping`, row.Refusals[0])
		}
		for _, u := range row.Claims {
			if err := into.add(u.Value(), u.Claim.Subject); err != nil {
				return fmt.Errorf("%s: %w", mapping.Refusal{File: row.File, Line: row.Line, Reason: "column " + table.Name(u.Column)}, err)
			}
		}
		return nil
	})
}

func (t aliasTable) add(name, canonical string) error {
	a := assertion.Alias{Name: table.CleanName(name), Canonical: table.CleanName(canonical)}
	if a.Name == a.Canonical { // tables of names often list the main one too
		return nil
	}
	if err := a.Validate(); err != nil {
		return err
	}
	if earlier, known := t[a.Name]; known && earlier != a.Canonical {
		return fmt.Errorf("%s is an alias of both %s and %s, which would make them one entity: keep one",
			table.Quote(a.Name), table.Quote(earlier), table.Quote(a.Canonical))
	}
	t[a.Name] = a.Canonical
	if len(t) > maxAliases {
		return fmt.Errorf("a job may have %d aliases: divide them among several jobs", maxAliases)
	}
	return nil
}

// checkChains refuses aliases that lead in a circle, and more names than an entity is read under.
func (t aliasTable) checkChains() error {
	names, crowded := map[string]int{}, ""
	for _, name := range slices.Sorted(maps.Keys(t)) {
		end := name
		for range assertion.MaxEntityNames {
			end = cmp.Or(t[end], end)
			if end == name {
				return fmt.Errorf("the aliases of %s lead back to it: make one name the canonical one", table.Quote(name))
			}
		}
		names[end]++
		// Aliases that still go on may form a circle that is too long to come back to its start above.
		if names[end] >= assertion.MaxEntityNames || t[end] != "" {
			crowded = cmp.Or(crowded, end)
		}
	}
	if crowded != "" {
		return fmt.Errorf("%s has too many aliases: an entity may have %d names", table.Quote(crowded), assertion.MaxEntityNames)
	}
	return nil
}

// compareAliases notes how the job's aliases differ from the stored ones, and returns the entities that there
// are once that is changed. It reads the aliases of a predicate only if the job has or had some for it.
func (l *load) compareAliases(ctx context.Context, stored []v1.Alias) (importer.Entities, error) {
	changes, left := &l.report.Aliases, &l.report.Leftovers
	*changes = AliasChanges{Added: []assertion.Alias{}, Removed: []assertion.Alias{}}
	joined := l.aliases.compare("", stored, changes, left)
	predicates := slices.Collect(maps.Keys(l.valueAliases))
	for _, a := range left.Aliases {
		if a.Predicate != "" {
			predicates = append(predicates, a.Predicate)
		}
	}
	slices.Sort(predicates)
	for _, predicate := range slices.Compact(predicates) {
		ofPredicate, err := importer.ReadAliasesOf(ctx, l.node, predicate)
		if err != nil {
			return nil, err
		}
		ofPredicate = slices.DeleteFunc(ofPredicate, func(a v1.Alias) bool { return a.Predicate != predicate }) // "*" lists all
		l.valueAliases[predicate].compare(predicate, ofPredicate, changes, left)
	}
	return joined, changes.leaveOutErased(ctx, l.node)
}

// checkAliasRemovals stops a load that would end more than half of the aliases that the job has made. Prune is consent
// enough for entries that were deleted from the job file, as it is for sources, but not for a table that has shrunk.
func (l *load) checkAliasRemovals() error {
	left := l.report.Leftovers.Aliases
	allowed := l.options.AllowRemovals || l.options.Prune && !l.hasAliasFile
	if allowed || 2*len(left) <= l.ownedAliases {
		return nil
	}

	return fmt.Errorf("%w: the job lacks %d of the %d aliases that it has made, which is more than half, such as %s; "+
		"check that its aliases are complete, and add --%s if they are",
		importer.ErrNoEdition, len(left), l.ownedAliases, importer.AliasText(&left[0]), compare.AllowRemovals)
}

// compare adds to changes how the table differs from the stored aliases of its predicate, which may be "".
// It returns the names that are joined once the changes are made. The leftovers lose the aliases that the
// job contradicts.
func (t aliasTable) compare(predicate string, stored []v1.Alias, changes *AliasChanges, left *Leftovers) importer.Entities {
	joined := importer.Entities{}
	missing, canonicals := maps.Clone(t), map[string]bool{}
	for name, canonical := range t {
		canonicals[canonical] = true
		joined.Join(name, canonical)
	}
	own := map[assertion.Alias]bool{}
	for _, a := range left.Aliases {
		own[a] = true
	}
	for _, a := range stored {
		removal := a.Alias
		removal.Removed = true
		switch wanted, listed := t[a.Name]; {
		case wanted == a.Canonical:
			changes.Unchanged++
			delete(missing, a.Name)
		case listed, canonicals[a.Name] && t[a.Canonical] != "" && t.end(a.Canonical) == a.Name:
			changes.Removed = append(changes.Removed, removal)
			delete(own, a.Alias)
		case own[a.Alias]:
			changes.Removed = append(changes.Removed, removal)
		default:
			joined.Join(a.Name, a.Canonical)
			if canonicals[a.Canonical] {
				changes.Unlisted++
			}
		}
	}
	left.Aliases = slices.DeleteFunc(left.Aliases, func(a assertion.Alias) bool { return !own[a] })
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		changes.Added = append(changes.Added, assertion.Alias{Name: name, Canonical: t[name], Predicate: predicate})
	}
	return joined
}

// end is the name that the aliases of a name lead to.
func (t aliasTable) end(name string) string {
	for t[name] != "" {
		name = t[name]
	}
	return name
}

// warnOfAliases reports where the first aliases that the load has added may do more or less than was meant.
// The node can tell only once the load's claims are published, so they are sent again, which stores nothing.
func (l *load) warnOfAliases(ctx context.Context) {
	added := l.report.Aliases.Added
	if len(added) == 0 {
		return
	}
	examined := added[:min(len(added), v1.MaxExaminedAliases)]
	answer, err := l.node.SetAliases(ctx, examined)
	if err != nil {
		l.report.Warnings = append(l.report.Warnings, fmt.Sprintf("the load is complete, but its new aliases could not be checked: %v", err))
		return
	}
	var warnings []string
	for _, result := range answer.Results {
		for _, warning := range result.Warnings {
			warnings = append(warnings, warning.Message)
		}
	}
	switch len(warnings) {
	case 0:
	case 1:
		l.report.Warnings = append(l.report.Warnings, warnings[0])
	default:
		l.report.Warnings = append(l.report.Warnings, fmt.Sprintf("%s (%d of the first %d new aliases have such a warning)", warnings[0], len(warnings), len(examined)))
	}
}
