package importer

import (
	"cmp"
	"context"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// Speller is what an import needs of a client to find the names in use.
type Speller interface {
	AdoptSpellings(ctx context.Context, how client.Spelling, names ...*client.Names) (notes []string, err error)
}

// earlierImports reads what was imported before.
type earlierImports interface {
	basis.ImportLister
	Query(ctx context.Context, q client.Query) (*v1.QueryResponse, error)
}

// adopter adapts the claims of a plan to what the cluster has already: it gives them the spellings that are
// in use, and the class and confidence that their source was imported with. An unchanged file then adds nothing.
type adopter struct {
	plan    *mapping.Plan
	options Options
	keys    signers
	// earlier is nil if the import is not recorded.
	earlier earlierImports
	// staged are the spellings that the transaction has used so far. It is nil for a plain import.
	staged stagedSpellings

	// settledSource is the last source that kept its name. Most tables have only one.
	settledSource string
	// settings are those of the sources so far, and kept are the notes on those that differ from the mapping.
	settings map[string]sourceSettings
	kept     []string
	// amounts are those that the sources have stated, for the columns in which some are respelled.
	amounts map[sourceColumn]*statedAmounts
	// incomplete has the results of incompleteClaims, for the columns with lists.
	incomplete map[sourceColumn]map[assertion.Hash]bool
	// subjects has the results of statedSubjects, for the columns with empty lists.
	subjects map[sourceColumn]map[string]bool
}

// adopt adapts the claims of some rows.
func (a *adopter) adopt(ctx context.Context, rows []mapping.MappedRow) error {
	a.addUnsets(rows)
	if err := a.adoptSpellings(ctx, rows); err != nil {
		return err
	}
	if err := a.dropNeedlessUnsets(ctx, rows); err != nil {
		return err
	}
	if err := a.keepAmounts(ctx, rows); err != nil {
		return err
	}
	if err := a.adoptSettings(ctx, rows); err != nil {
		return err
	}
	return a.completeLists(ctx, rows)
}

// each visits the rows of the plan with their adapted claims. keep is as in mapping.Plan.EachFiltered.
func (a *adopter) each(ctx context.Context, keep func(mapping.Unsigned) bool, visit func(*mapping.MappedRow)) error {
	b := newBatch()
	flush := func() error {
		if err := a.adopt(ctx, b.rows); err != nil {
			return err
		}
		for i := range b.rows {
			visit(&b.rows[i])
		}
		b = newBatch()
		return nil
	}
	err := a.plan.EachFiltered(ctx, keep, func(row mapping.MappedRow) error {
		b.add(row)
		if b.full(v1.MaxBatchClaims) {
			return flush()
		}
		return nil
	})
	if err != nil {
		return err
	}
	return flush()
}

// prepareSource looks up the spelling and the settings of a file's only source in advance. The first
// edition of a large file is compared without going through its rows, and the user should still hear of those.
func (a *adopter) prepareSource(ctx context.Context) error {
	m := a.plan.Mapping()
	name := table.CleanName(m.Source)
	_, isDOI := spelling.DOI(name)
	if m.SourceColumn != "" || a.plan.Claims == 0 || a.options.Adopt || isDOI { // the name may vary or change
		return nil
	}
	imported, err := basis.LatestImport(ctx, a.earlier, client.SourceHash(name))
	if err != nil {
		return err
	}
	if imported == nil && a.options.Speller != nil { // a source that is in use needs no warning of similar names
		if err := a.lookUpSpellings(ctx, &client.Names{Source: name}); err != nil {
			return err
		}
	}
	a.settledSource = name
	if !a.keepsClass() && !a.keepsConfidence() {
		return nil
	}
	_, err = a.settingsOf(ctx, name)
	return err
}

// needsSpellings reports whether adoptSpellings will ask the cluster about some rows.
func (a *adopter) needsSpellings(rows []mapping.MappedRow) bool {
	ofOtherSource := func(row mapping.MappedRow) bool {
		return len(row.Claims) > 0 && row.Claims[0].Source != a.settledSource
	}
	return a.options.Speller != nil && (a.options.Adopt || slices.ContainsFunc(rows, ofOtherSource))
}

func (a *adopter) lookUpSpellings(ctx context.Context, names ...*client.Names) error {
	notes, err := a.options.Speller.AdoptSpellings(ctx, client.Spelling{Exact: !a.options.Adopt}, names...)
	if err != nil {
		return err
	}
	for _, note := range notes {
		a.options.warn(note)
	}
	return nil
}

// adoptSpellings gives the claims of some rows the names that are in use. A subject that the mapping has
// renamed is an id, and stays as it is.
func (a *adopter) adoptSpellings(ctx context.Context, rows []mapping.MappedRow) error {
	if !a.needsSpellings(rows) {
		return nil
	}
	var claims []*mapping.Unsigned
	var names []*client.Names
	for _, row := range rows {
		for i := range row.Claims {
			u := &row.Claims[i]
			asked := &client.Names{Predicate: u.Claim.Predicate}
			if a.plan.Mapping().Rename == nil {
				asked.Subject = u.Claim.Subject
			}
			if u.Source != a.settledSource {
				asked.Source = u.Source
			}
			claims, names = append(claims, u), append(names, asked)
		}
	}
	if err := a.lookUpSpellings(ctx, names...); err != nil {
		return err
	}
	for i, u := range claims {
		use := names[i]
		a.staged.apply(use, a.options.Adopt)
		u.Claim.Subject, u.Claim.Predicate = cmp.Or(use.Subject, u.Claim.Subject), use.Predicate
		if use.Source == u.Source {
			a.settledSource = u.Source
		} else if use.Source != "" {
			u.Source, u.Claim.SourceHash = use.Source, client.SourceHash(use.Source)
		}
	}
	return nil
}

// nameKey is what all spellings of a subject, a predicate or a source have in common.
type nameKey struct {
	field nameField
	same  string
}

type nameField int

const (
	subjectField nameField = iota
	predicateField
	sourceField
)

// stagedSpellings has the first spelling under which a transaction has used each name. The cluster cannot
// report those as being in use before they are published.
type stagedSpellings map[nameKey]string

// apply gives names their first spelling. Unless all is set, it does so only for a source that is a DOI.
func (s stagedSpellings) apply(names *client.Names, all bool) {
	if s == nil {
		return
	}
	useFirst := func(key nameKey, name *string) {
		if first, known := s[key]; known {
			*name = first
		} else {
			s[key] = *name
		}
	}
	if _, isDOI := spelling.DOI(names.Source); isDOI || all && names.Source != "" {
		useFirst(nameKey{sourceField, spelling.SameSource(names.Source)}, &names.Source)
	}
	if all {
		useFirst(nameKey{subjectField, spelling.SameSubject(names.Subject, "")}, &names.Subject)
		useFirst(nameKey{predicateField, spelling.Same(names.Predicate)}, &names.Predicate)
	}
}
