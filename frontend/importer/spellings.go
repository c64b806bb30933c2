package importer

import (
	"cmp"
	"context"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/internal/spelling"
)

// spelled is a name of a subject, a predicate or a source, whatever its spelling.
type spelled struct {
	field int
	key   string
}

// noteSpellings records the names that a lookup may change.
func (b *batch) noteSpellings(adopt bool) {
	b.spellings = map[spelled]string{}
	note := func(field int, key func(string) string, name string) {
		at := spelled{field, key(name)}
		if known, ok := b.spellings[at]; ok && known != name {
			name = "" // several, which differs from each
		}
		b.spellings[at] = name
	}
	var last client.Names
	for _, row := range b.rows {
		for _, u := range row.Claims {
			if adopt && u.Claim.Subject != last.Subject {
				note(0, spelling.Same, u.Claim.Subject)
			}
			if adopt {
				note(1, spelling.Same, u.Claim.Predicate)
			}
			if u.Source != last.Source {
				note(2, spelling.SameSource, u.Source)
			}
			last = client.Names{Subject: u.Claim.Subject, Source: u.Source}
		}
	}
}

// respells reports whether b may write a name of another batch differently. The cluster can only
// say which spelling to use once that batch is stored.
func (b *batch) respells(other *batch) bool {
	for at, name := range b.spellings {
		if theirs, ok := other.spellings[at]; ok && (theirs != name || name == "") {
			return true
		}
	}
	return false
}

// eachAdopted visits the rows of a plan, with the names that their claims will be stored under.
func (r *run) eachAdopted(ctx context.Context, plan *mapping.Plan, keep func(mapping.Unsigned) bool, visit func(*mapping.MappedRow)) error {
	b := newBatch()
	flush := func() error {
		if err := r.adopt(ctx, plan, b); err != nil {
			return err
		}
		for i := range b.rows {
			visit(&b.rows[i])
		}
		b = newBatch()
		return nil
	}
	if err := plan.EachFiltered(ctx, keep, func(row mapping.MappedRow) error {
		b.add(row)
		if b.claims >= v1.MaxBatchClaims || len(b.rows) >= maxBatchRows || b.rowBytes >= maxBatchRowBytes {
			return flush()
		}
		return nil
	}); err != nil {
		return err
	}
	return flush()
}

// adoptSpellings gives the claims of a batch the names that are in use. A subject that the mapping has
// renamed is an id, and stays as it is.
func (r *run) adoptSpellings(ctx context.Context, m *mapping.Mapping, b *batch) error {
	if r.options.Speller == nil {
		return nil
	}
	b.noteSpellings(r.options.Adopt)
	if !r.options.Adopt && !slices.ContainsFunc(b.sources(), func(name string) bool { return name != r.settledSource }) {
		return nil
	}
	if err := r.collectThrough(b.respells); err != nil {
		return err
	}
	var names []*client.Names
	for _, row := range b.rows {
		for _, u := range row.Claims {
			each := &client.Names{Predicate: u.Claim.Predicate}
			if m.Rename == nil {
				each.Subject = u.Claim.Subject
			}
			if u.Source != r.settledSource {
				each.Source = u.Source
			}
			names = append(names, each)
		}
	}
	notes, err := r.options.Speller.AdoptSpellings(ctx, client.Spelling{Exact: !r.options.Adopt}, names...)
	if err != nil {
		return err
	}
	for _, note := range notes {
		r.warn(note)
	}
	for _, row := range b.rows {
		for i := range row.Claims {
			u, use := &row.Claims[i], names[0]
			r.keepSpellings(use)
			u.Claim.Subject, u.Claim.Predicate, names = cmp.Or(use.Subject, u.Claim.Subject), use.Predicate, names[1:]
			if use.Source == u.Source {
				r.settledSource = u.Source
			} else if use.Source != "" {
				u.Source, u.Claim.SourceHash = use.Source, client.SourceHash(use.Source)
			}
		}
	}
	return nil
}

// keepSpellings does for staged names what the node does for stored ones.
func (r *run) keepSpellings(names *client.Names) {
	if r.record == nil || r.record.within == nil {
		return
	}
	t := r.record.within
	if _, doi := spelling.DOI(names.Source); doi || r.options.Adopt && names.Source != "" {
		t.respell(2, spelling.SameSource, &names.Source)
	}
	if r.options.Adopt {
		t.respell(0, func(name string) string { return spelling.SameSubject(name, "") }, &names.Subject)
		t.respell(1, spelling.Same, &names.Predicate)
	}
}
