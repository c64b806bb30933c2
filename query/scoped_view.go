package query

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// On returns a Reader of a view, within the same scope.
func (r Reader) On(view View) Reader {
	view.UseMeter(r.Meter)
	r.View, r.Whole, r.Inside = view, view, nil
	if r.Scope == "" {
		r.Inside = scope.Everything
		return r
	}
	r.Inside = scope.New(r.Ctx, view, r.Scope, &r.Engine.scopes)
	r.View = scopedView{view, r.Scope, r.Inside}
	return r
}

// Unscoped returns a Reader of all subjects, for what the Engine keeps for everybody.
func (r Reader) Unscoped() Reader {
	r.Scope = ""
	return r.On(r.Whole)
}

// scopedView is a View that lists only the aliases, sources and imports of a scope, and has only the
// scope's texts about sources. Each read keeps to the scope's claims and events by itself.
type scopedView struct {
	View
	prefix string
	inside *scope.Scope
}

// Aliases follows only the aliases within the scope.
func (v scopedView) Aliases(name string) ([]string, []assertion.Recorded[*assertion.Alias], error) {
	return v.AliasesWithin(name, v.prefix)
}

func (v scopedView) AliasPage(after *assertion.Alias, limit int) ([]assertion.Recorded[*assertion.Alias], error) {
	if after == nil || after.Name < v.prefix {
		after = &assertion.Alias{Name: v.prefix}
	}
	var own []assertion.Recorded[*assertion.Alias]
	for size := min(limit, v1.DefaultLimit); ; size = min(2*size, v1.MaxLimit) {
		page, err := v.View.AliasPage(after, size)
		more := len(page) == size && strings.HasPrefix(page[len(page)-1].Entry.Name, v.prefix)
		if more {
			after = page[len(page)-1].Entry
		}
		own = append(own, slices.DeleteFunc(page, func(a assertion.Recorded[*assertion.Alias]) bool { return !v.inside.HasAlias(a.Entry) })...)
		if err != nil || !more || len(own) >= limit {
			return paging.First(own, limit), err
		}
	}
}

func (v scopedView) ValueAliasPage(predicate string, after *assertion.Alias, limit int) ([]assertion.Recorded[*assertion.Alias], error) {
	var own []assertion.Recorded[*assertion.Alias]
	for {
		page, err := v.View.ValueAliasPage(predicate, after, v1.MaxLimit)
		more := len(page) == v1.MaxLimit
		if more {
			after = page[len(page)-1].Entry
		}
		own = append(own, slices.DeleteFunc(page, func(a assertion.Recorded[*assertion.Alias]) bool { return !v.inside.HasAlias(a.Entry) })...)
		if err != nil || !more || len(own) >= limit {
			return paging.First(own, limit), err
		}
	}
}

func (v scopedView) Source(h assertion.Hash) (assertion.SourceRecord, error) {
	return v.inside.Source(h)
}

func (v scopedView) Sources(after *assertion.Hash, limit int) ([]assertion.Hash, error) {
	return keptHashes(v.View.Sources, after, limit, func(h assertion.Hash) (bool, error) {
		if has, err := v.inside.HasSource(h); !has || err != nil {
			return false, err
		}
		record, err := v.inside.Source(h)
		return record.Source != nil, err
	})
}

// keptHashes returns up to limit hashes of a list, after one, that pass a test. It reads more each time.
func keptHashes(list func(*assertion.Hash, int) ([]assertion.Hash, error), after *assertion.Hash, limit int, test func(assertion.Hash) (bool, error)) (kept []assertion.Hash, _ error) {
	for size := min(limit, v1.MaxLimit); len(kept) < limit; size = min(2*size, v1.MaxLimit) {
		page, err := list(after, size)
		if err != nil {
			return nil, err
		}
		last := len(page) < size
		if !last {
			after = new(page[size-1])
		}
		passed, err := paging.Keep(page, limit-len(kept), test)
		kept = append(kept, passed...)
		if last || err != nil {
			return kept, err
		}
	}
	return kept, nil
}

// Editions leaves out those of other teams, and the names of files, which are not signed and may be those of
// another scope's import.
func (v scopedView) Editions(source assertion.Hash, until uint64) (seen assertion.Editions, _ error) {
	all, err := v.View.Editions(source, until)
	for _, edition := range all {
		if step := *edition.Entry; v.inside.Overlaps(step.Team) {
			step.File = ""
			seen = append(seen, &recordedStep{Entry: &step, Commit: edition.Commit, Authority: edition.Authority})
		}
	}
	return seen, err
}

func (v scopedView) Imports(source *assertion.Hash, before *assertion.Position, visit func(assertion.Hash, assertion.Position) (bool, error)) error {
	return v.View.Imports(source, before, func(id assertion.Hash, at assertion.Position) (bool, error) {
		if has, err := v.inside.HasImport(id); !has || err != nil {
			return true, err
		}
		return visit(id, at)
	})
}

func (v scopedView) ImportSteps(id assertion.Hash, source *assertion.Hash, after assertion.Position, visit func(recordedStep) bool) error {
	if has, err := v.inside.HasImport(id); !has || err != nil {
		return err
	}
	return v.View.ImportSteps(id, source, after, visit)
}
