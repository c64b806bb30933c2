package scope

import (
	"cmp"
	"errors"
	"hash/maphash"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// HasImport reports whether the prefix has every step of an import, which it does of one without steps.
func (s *Scope) HasImport(id assertion.Hash) (has bool, err error) {
	if has, known := s.imports[id]; known || s.prefix == "" {
		return has || !known, nil
	}
	has = true
	walked := s.view.ImportSteps(id, nil, assertion.Position{}, func(step assertion.Recorded[*assertion.ImportStep]) bool {
		has, err = s.HasStep(step.Entry)
		return has && err == nil
	})
	err = cmp.Or(walked, err)
	if err != nil {
		return false, err
	}
	s.imports[id] = has
	return has, nil
}

// HasStored reports whether the prefix has a stored step and its import. HasImport alone does not
// tell, because it sees no void steps: an import that has only those would belong to every prefix.
func (s *Scope) HasStored(step *assertion.ImportStep) (bool, error) {
	if has, err := s.HasImport(step.Import); !has || err != nil {
		return false, err
	}
	if step.Action == assertion.ImportUndo {
		return s.Cites(step.Source)
	}
	return s.HasStep(step)
}

// HasStep reports whether the prefix has all the claims that a step lists, apart from erased ones.
// Of a step that lists none, it must have the source and the signer. An undo has no say: it names
// another step of its import. The step of another team is never the prefix's.
func (s *Scope) HasStep(step *assertion.ImportStep) (bool, error) {
	if s.prefix == "" || step.Action == assertion.ImportUndo {
		return true, nil
	}
	if !s.Overlaps(step.Team) {
		return false, nil
	}
	if step.Action != assertion.ImportEdition {
		if inside, outside, err := s.listed(step); inside || outside || err != nil {
			return !outside && err == nil, err
		}
	}
	if cited, err := s.Cites(step.Source); !cited || err != nil {
		return false, err
	}
	return s.HasAgent(step.AgentID)
}

// listed reports whether a step lists claims of the prefix, and whether it lists any others.
func (s *Scope) listed(step *assertion.ImportStep) (inside, outside bool, _ error) {
	key := memoKey{step.Hash(), maphash.String(prefixSeed, s.prefix)}
	if _, known := s.memory.get(key); known {
		return true, false, nil
	}
	for _, h := range step.Hashes {
		switch claim, err := s.view.Get(h); {
		case errors.Is(err, cluster.ErrErased):
		case errors.Is(err, cluster.ErrNotFound), err == nil && !s.HasSubject(claim.Subject):
			return inside, true, nil
		case err != nil:
			return false, false, err
		default:
			inside = true
		}
	}
	if inside {
		s.memory.put(key, assertion.Hash{})
	}
	return inside, false, s.ctx.Err()
}
