package index

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// loadActiveEditions returns, for each team that shares subjects with a step, the latest edition that is not undone.
func (b *Batch) loadActiveEditions(step *assertion.ImportStep) (editions []*activeEdition, err error) {
	err = b.db.eachTeam(b.readable, step.Source, func(team string) error {
		if !assertion.Overlap(team, step.Team) {
			return nil
		}

		found, _, err := b.newest(teamEditionsPrefix(aboutActiveEdition, step.Source, team))
		if err != nil {
			return err
		}
		edition, ok := found.Entry.(*assertion.ImportStep)
		if !ok {
			return nil
		}

		value, err := b.db.get(b.readable, activeEditionKey(edition, found.Commit.Position))
		if err != nil {
			return err
		}
		var takeover seq
		copy(takeover[:], value)

		editions = append(editions, &activeEdition{at: found.Commit.Position, id: edition.Import, agent: edition.AgentID, team: team, takeover: takeover.position()})
		return nil
	})
	return editions, err
}

func activeEditionKey(edition *assertion.ImportStep, at assertion.Position) []byte {
	s := newSeq(at)
	return append(teamEditionsPrefix(aboutActiveEdition, edition.Source, edition.Team), s[:]...)
}

// activateEdition makes an edition the latest one of its team.
func (b *Batch) activateEdition(edition recordedStep) error {
	active, err := b.loadActiveEditions(edition.Entry)
	if err != nil {
		return err
	}

	preceding := precedingEdition(edition.Entry, active, b.head.keys)
	takeover := newSeq(lastTakeover(edition, preceding))

	return b.readable.Set(activeEditionKey(edition.Entry, edition.Commit.Position), takeover[:], nil)
}

// recomputeActiveEditions works out again which editions of a source are active, and returns how many editions it
// has.
func (b *Batch) recomputeActiveEditions(source assertion.Hash) (int, error) {
	v, err := b.view()
	if err != nil {
		return 0, err
	}

	var activeKeys [][]byte
	var editions []recordedStep
	err = b.db.eachTeam(b.readable, source, func(team string) error {
		keys, err := b.keysBelow(teamEditionsPrefix(aboutActiveEdition, source, team))
		if err != nil {
			return err
		}
		activeKeys = append(activeKeys, keys...)

		line, err := allEntries[*assertion.ImportStep](v, teamEditionsPrefix(aboutEdition, source, team))
		if err != nil {
			return err
		}
		editions = append(editions, line...)
		return nil
	})
	if err != nil {
		return 0, err
	}

	for _, k := range activeKeys {
		if err := b.readable.Delete(k, nil); err != nil {
			return 0, err
		}
	}

	slices.SortFunc(editions, func(a, b recordedStep) int { return a.Commit.Compare(b.Commit.Position) })
	for _, edition := range editions {
		undone, err := v.undone(edition.Entry.Hash())
		if err != nil {
			return 0, err
		}
		if undone {
			continue
		}
		if err := b.activateEdition(edition); err != nil {
			return 0, err
		}
	}
	return len(editions), nil
}
