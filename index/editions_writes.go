package index

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// activeEditions returns, for each team that shares subjects with a step, the latest edition that is not undone.
func (b *Batch) activeEditions(step *assertion.ImportStep) (editions []*activeEdition, err error) {
	err = b.db.eachTeam(b.readable, step.Source, func(team string) error {
		if !assertion.Overlap(team, step.Team) {
			return nil
		}
		found, _, err := b.newest(teamEditionsPrefix(aboutActiveEdition, step.Source, team))
		edition, ok := found.Entry.(*assertion.ImportStep)
		if err != nil || !ok {
			return err
		}
		value, err := b.db.get(b.readable, activeEditionKey(edition, found.Commit.Position))
		var takeover seq
		copy(takeover[:], value)
		editions = append(editions, &activeEdition{found.Commit.Position, edition.Import, edition.AgentID, team, takeover.position()})
		return err
	})
	return editions, err
}

// precedingEdition returns the edition that a step follows, or nil. That is the latest of its line, unless its
// signer has made a later one with an API key of a wider or narrower scope.
func (b *Batch) precedingEdition(step *assertion.ImportStep) (latest *activeEdition, _ error) {
	editions, err := b.activeEditions(step)
	for _, e := range editions {
		if (e.team == step.Team || b.head.keys.Inherits(step.AgentID, e.agent)) && (latest == nil || e.at.Compare(latest.at) > 0) {
			latest = e
		}
	}
	return latest, err
}

func activeEditionKey(edition *assertion.ImportStep, at assertion.Position) []byte {
	s := newSeq(at)
	return append(teamEditionsPrefix(aboutActiveEdition, edition.Source, edition.Team), s[:]...)
}

// activateEdition makes an edition the latest one of its team.
func (b *Batch) activateEdition(edition recordedStep) error {
	previous, err := b.precedingEdition(edition.Entry)
	if err != nil {
		return err
	}
	var takeover seq
	if edition.Authority != "" {
		takeover = newSeq(edition.Commit.Position)
	} else if previous != nil {
		takeover = newSeq(previous.takeover)
	}
	return b.readable.Set(activeEditionKey(edition.Entry, edition.Commit.Position), takeover[:], nil)
}

// recomputeActiveEditions works out again which editions of a source are active, and returns how many editions it
// has.
func (b *Batch) recomputeActiveEditions(source assertion.Hash) (int, error) {
	v, err := b.view()
	if err != nil {
		return 0, err
	}
	var standing [][]byte
	var editions []recordedStep
	err = b.db.eachTeam(b.readable, source, func(team string) error {
		keys, err := b.keysBelow(teamEditionsPrefix(aboutActiveEdition, source, team))
		line, unread := allEntries[*assertion.ImportStep](v, teamEditionsPrefix(aboutEdition, source, team))
		standing, editions = append(standing, keys...), append(editions, line...)
		return errors.Join(err, unread)
	})
	for _, k := range standing {
		err = errors.Join(err, b.readable.Delete(k, nil))
	}
	slices.SortFunc(editions, func(a, b recordedStep) int { return a.Commit.Compare(b.Commit.Position) })
	for i := 0; i < len(editions) && err == nil; i++ {
		var undone bool
		if undone, err = v.undone(editions[i].Entry.Hash()); err == nil && !undone {
			err = b.activateEdition(editions[i])
		}
	}
	return len(editions), err
}
