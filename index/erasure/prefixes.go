package erasure

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/claims/blockhash"
	"github.com/stemedb/stemedb/internal/cluster"
)

// ByPrefixes plans the erasure of the prefixes among some blocks, which have only their hashes. It finds the prefixes
// themselves at the beginning of the view's subjects.
func ByPrefixes(ctx context.Context, view View, blocks []assertion.Block) (*Plan, error) {
	erased := blockhash.NewPrefixes(blocks)
	if erased.None() {
		return new(Plan), nil
	}

	found := map[string]bool{}
	note := func(e *assertion.Event) {
		entry := e.Entry
		if e.Claim != nil {
			entry = &e.Claim.Assertion
		}
		for _, prefix := range erased.In(entry) {
			found[prefix] = true
		}
	}
	for _, kind := range []assertion.Kind{assertion.KindAssertion, assertion.KindAlias, assertion.KindSettlement, assertion.KindLabel} {
		if err := eachEvent(ctx, view, kind, note); err != nil {
			return nil, err
		}
	}
	if len(found) == 0 {
		return new(Plan), nil
	}

	p, err := NewPlanner(ctx, view, Request{Prefixes: slices.Sorted(maps.Keys(found))})
	if err != nil {
		return nil, err
	}
	return p.Next(ctx, view)
}

// covers reports whether a subject is one of the names, is below one, or has one of the prefixes.
func (p *Planner) covers(subject string) bool {
	return p.names.cover(subject) || slices.ContainsFunc(p.scopes, func(s *scope.Scope) bool { return s.HasSubject(subject) })
}

// ofPrefixes selects what goes with the prefixes of an entry that names no subject: the whole entry,
// or some of its texts.
func (p *Planner) ofPrefixes(view View, e *assertion.Event) (whole bool, fields uint64, err error) {
	switch entry := e.Entry.(type) {
	case *assertion.Alias:
		return p.orphans[pairOf(entry)], 0, nil
	case *assertion.AuditEvent:
		if p.orphans[aliasPair{entry.Predicate, entry.Subject, entry.Canonical}] {
			return false, assertion.FieldActSubject | assertion.FieldActCanonical, nil
		}
	}
	var takes, keepsName bool
	for i := 0; i < len(p.scopes) && !takes && err == nil; i++ {
		s := p.scopes[i]
		switch entry := e.Entry.(type) {
		case *assertion.Source:
			takes, keepsName, err = p.takesDescription(view, s, assertion.Recorded[*assertion.Source]{Entry: entry, Authority: e.Authority})
		case *assertion.SourceStatus:
			takes, err = s.CitedFirst(entry.Source)
		case *assertion.ImportStep:
			takes, err = s.HasStored(entry)
		case *assertion.Epoch:
			if takes, err = s.HasEpoch(entry.Hash()); takes && err == nil {
				shared, err := p.epochOutside(view, entry)
				return !shared, 0, err
			}
		}
	}
	if !takes || err != nil {
		return false, 0, err
	}
	var kept []string
	if source, ok := e.Entry.(*assertion.Source); ok && keepsName {
		kept = assertion.Texts(scope.NameOnly(source))
	}
	for i, text := range assertion.Texts(e.Entry) {
		if text != "" && text != assertion.ErasedText && (kept == nil || kept[i] == "") {
			fields |= 1 << i
		}
	}
	return false, fields, nil
}

// takesDescription takes the descriptions that belong to a scope. A source that others cite too keeps its name.
func (p *Planner) takesDescription(view View, s *scope.Scope, d assertion.Recorded[*assertion.Source]) (takes, keepsName bool, err error) {
	if takes, err = s.Owns(d); !takes || err != nil {
		return false, false, err
	}
	keepsName, err = p.anyOutside(view, assertion.Filter{Source: &d.Entry.Hash})
	return true, keepsName, err
}

// anyOutside reports whether a filter selects a claim on a subject that stays.
func (p *Planner) anyOutside(view View, f assertion.Filter) (bool, error) {
	return anyClaim(view, f, func(c *assertion.Claim) bool { return !p.covers(c.Subject) })
}

// epochOutside reports whether a subject that stays names an epoch, or one that it has superseded.
func (p *Planner) epochOutside(view View, epoch *assertion.Epoch) (bool, error) {
	for h := epoch.Hash(); ; {
		if named, err := p.anyOutside(view, assertion.Filter{Epoch: &h}); named || err != nil || epoch.Supersedes == nil {
			return named, err
		}
		h = *epoch.Supersedes
		older, err := view.Epoch(h)
		epoch = older.Entry
		if errors.Is(err, cluster.ErrNotFound) {
			epoch = new(assertion.Epoch)
		} else if err != nil {
			return false, err
		}
	}
}
