package job

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/rows"
)

// readMatch takes the key "match", if the job has it.
func (j *Job) readMatch(s *spec) (err error) {
	switch {
	case s.Match != nil:
		if j.matching, err = rows.New(*s.Match, slices.Sorted(maps.Keys(s.Sources))); err != nil {
			return fmt.Errorf("match: %w", err)
		}
	case j.options.Rematch:
		return errors.New(`--rematch needs a job with the key "match"`)
	}
	return nil
}

// match matches the records, if the job says so. It returns the cluster's aliases as they are after that.
func (l *load) match(ctx context.Context) (stored []v1.Alias, err error) {
	if l.matching == nil && l.rights != nil && l.rights.WriteOnly { // such a key can neither read aliases nor set them
		return nil, nil
	}
	if l.matching == nil {
		return importer.ReadAliases(ctx, l.node)
	}
	o := &l.options
	if o.Matching != nil {
		defer o.Matching()()
	}
	if err := l.matching.Begin(ctx, rows.Options{Node: l.node, Transaction: l.transaction, Basis: &basis.ClusterLookup{Node: l.node, Adopt: o.Adopt, Descriptions: l.predicates},
		TempDir: o.TempDir, TakeOver: o.TakeOver, Anew: o.Rematch, Renumbered: o.AllowRemovals}); err != nil {
		return nil, err
	}
	if stored, err = importer.ReadAliases(ctx, l.node); err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(l.aliases)) {
		if err := l.matching.CheckAlias(name); err != nil {
			return nil, err
		}
	}
	names, err := l.equalNames(ctx, stored)
	if err != nil {
		return nil, err
	}
	var files []rows.File
	for _, s := range l.sources {
		files = append(files, rows.File{Source: s.Name, Position: int(s.Position), Plan: s.Plan, Replan: func() (err error) {
			s.Plan, err = l.plan(ctx, s)
			return err
		}})
	}
	if l.report.Matches, stored, err = l.matching.Compare(ctx, files, stored, names); err != nil {
		return nil, err
	}
	l.report.Warnings = append(l.report.Warnings, l.report.Matches.Warnings...)
	return stored, nil
}

// equalNames returns the names that aliases join once the job is loaded, apart from those of rows. stored are the
// cluster's aliases for all predicates.
func (l *load) equalNames(ctx context.Context, stored []v1.Alias) (rows.EqualNames, error) {
	forOne, err := importer.ReadAliasesOf(ctx, l.node, "*")
	if err != nil {
		return nil, err
	}
	byPredicate := map[string][]v1.Alias{"": nil}
	for predicate := range l.valueAliases {
		byPredicate[predicate] = nil
	}
	for _, a := range slices.Concat(stored, forOne) {
		if !rows.Owns(&a.Alias) {
			byPredicate[a.Predicate] = append(byPredicate[a.Predicate], a)
		}
	}
	names := rows.EqualNames{}
	for predicate, aliases := range byPredicate {
		wanted := l.aliases
		if predicate != "" {
			wanted = l.valueAliases[predicate]
		}
		left := Leftovers{Aliases: slices.Clone(l.report.Leftovers.Aliases)}
		names[predicate] = wanted.compare(predicate, aliases, new(AliasChanges), &left)
	}
	return names, nil
}
