package index

import (
	"slices"
	"strings"
	"sync"

	"github.com/stemedb/stemedb/assertion"
)

// A source is imported while it has a step that adds or restores claims, or an edition, which is
// neither undone nor void. By default the claims of such a source do not fade (assertion.HearsayDecay).
// A team's step does that only for the subjects of the team.

const (
	// maxRememberedSources bounds the sources of which it is kept whether they are imported.
	maxRememberedSources = 100_000
	// maxWalkedClaims bounds the claims that WalkHearsay reads.
	maxWalkedClaims = 10_000
)

// importedSources remembers which sources are imported. That changes only in a batch that invalidates the caches,
// so the views of the present share what they have found since the last such batch.
type importedSources struct {
	sync.RWMutex
	since uint64 // the log index of that batch
	known map[assertion.Hash]importers
}

// importers are the teams that were found to import a source. all says that there are no others.
type importers struct {
	teams []string
	all   bool
}

func (i importers) have(subject string) bool {
	return slices.ContainsFunc(i.teams, func(team string) bool { return strings.HasPrefix(subject, team) })
}

func (s *importedSources) get(source assertion.Hash, since uint64) importers {
	s.RLock()
	defer s.RUnlock()
	if s.since != since {
		return importers{}
	}
	return s.known[source]
}

func (s *importedSources) keep(source assertion.Hash, since uint64, found importers) {
	s.Lock()
	defer s.Unlock()
	if since < s.since {
		return
	}
	if since > s.since || s.known == nil || len(s.known) >= maxRememberedSources {
		s.since, s.known = since, map[assertion.Hash]importers{}
	}
	s.known[source] = found
}

// isImported reports whether a source is imported for a subject, as was known.
func (v *View) isImported(source assertion.Hash, subject string) (bool, error) {
	if v.db.used.lacks(aboutImportsOf) {
		return false, nil
	}
	memory, since := &v.db.imported, v.db.changes.lastInvalidation.Load()
	if !v.committed() || v.known != nil || v.keys != nil || v.head.applied.Index < since {
		if v.imported == nil {
			v.imported = new(importedSources)
		}
		memory, since = v.imported, 0
	}
	found := memory.get(source, since)
	if found.all || found.have(subject) {
		return found.have(subject), nil
	}
	found, err := v.findImporters(source, subject, nil)
	if err == nil {
		memory.keep(source, since, found)
	}
	return found.have(subject), err
}

// findImporters reads the steps on a source, before a position if one is given, until one makes it imported
// for a subject or a prefix.
func (v *View) findImporters(source assertion.Hash, subject string, before *assertion.Position) (found importers, err error) {
	prefix := lookup(aboutImportsOf, source[:])
	found.all = true
	if v.certainlyLacks(prefix) {
		return found, nil
	}
	err = walkBackwards(v, prefix, before, func(step recordedStep) (bool, error) {
		team := step.Entry.Team
		if slices.Contains(found.teams, team) {
			return true, nil
		}
		imports, err := v.makesImported(step.Entry)
		if imports {
			found.teams, found.all = append(found.teams, team), !strings.HasPrefix(subject, team)
		}
		return found.all, err
	})
	return found, err
}

// makesImported reports whether a step that is not void makes its source imported.
func (v *View) makesImported(step *assertion.ImportStep) (bool, error) {
	if step.Action == assertion.ImportGone || step.Action == assertion.ImportUndo {
		return false, nil
	}
	if v.db.used.lacks(aboutNamedStep) {
		return true, nil
	}
	undone, err := v.undone(step.Hash())
	return !undone, err
}

// ChangesImported reports whether a step, at its position, is the one since which its source is imported,
// or since which it is not. So a follower looks at a source once, however many steps an import has.
func (v *View) ChangesImported(step *assertion.ImportStep, at assertion.Position) (changes bool, err error) {
	if step.Action != assertion.ImportUndo {
		if imports, err := v.makesImported(step); err != nil || !imports {
			return false, err
		}
		earlier, err := v.findImporters(step.Source, step.Team, &at)
		return !earlier.have(step.Team), err
	}
	if imported, err := v.isImported(step.Source, step.Team); err != nil || imported {
		return false, err
	}
	err = walkBackwards(v, lookup(aboutImportsOf, step.Source[:]), nil, func(last recordedStep) (bool, error) {
		changes = last.Commit.Position == at
		return last.Entry.Action != assertion.ImportUndo || last.Entry.Team != step.Team, nil
	})
	return changes, err
}

// WalkHearsay visits the claims of the classes of hearsay that were stored on a source before a
// position, in whatever state they are. It gives up and reports false if the source had very many claims.
func (v *View) WalkHearsay(source assertion.Hash, before assertion.Position, visit func(*assertion.Claim)) (all bool, err error) {
	var earlier []seq
	err = v.db.walkGroups(v.snapshot, key(spaceSource, source[:]), orderLen, func(k, _ []byte) (bool, error) {
		if s := orderKey(k[len(k)-orderLen:]).seq(); s.position().Compare(before) < 0 {
			earlier = append(earlier, s)
		}
		if len(earlier) > maxWalkedClaims {
			return false, errStop
		}
		return false, nil
	})
	if err != nil || len(earlier) > maxWalkedClaims {
		return false, err
	}
	for _, s := range earlier {
		stored, err := v.stored(s)
		if err != nil {
			return false, err
		}
		if stored.claim.SourceClass.Hearsay() {
			visit(&stored.claim)
		}
	}
	return true, nil
}

// noteImported invalidates the caches if the step at a position is the first to import its source. An undo, which
// can reverse that, always invalidates them.
func (b *Batch) noteImported(step *assertion.ImportStep, at assertion.Position) error {
	if b.invalidatesCaches {
		return nil
	}
	v, err := b.view()
	if err != nil {
		return err
	}
	earlier, err := v.findImporters(step.Source, step.Team, &at)
	b.invalidatesCaches = !earlier.have(step.Team)
	return err
}
