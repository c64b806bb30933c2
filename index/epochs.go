package index

import (
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// judgeEpoch lets only an epoch's own agent supersede it.
func (b *Batch) judgeEpoch(e *assertion.Epoch) (cluster.Outcome, error) {
	if e.Supersedes == nil {
		return cluster.Created, nil
	}
	older, found, err := b.signedEntry(*e.Supersedes)
	if err != nil {
		return 0, err
	}
	epoch, ok := older.Entry.(*assertion.Epoch)
	switch {
	case !found || !ok:
		return cluster.TargetNotFound, nil
	case !b.head.keys.Inherits(e.AgentID, epoch.AgentID):
		return cluster.NotOwner, nil
	}
	return cluster.Created, nil
}

// Epoch returns an epoch by its hash, or ErrNotFound.
func (v *View) Epoch(h assertion.Hash) (assertion.Recorded[*assertion.Epoch], error) {
	e, found, err := v.latest(lookup(aboutHash, h[:]))
	if err != nil {
		return assertion.Recorded[*assertion.Epoch]{}, err
	}
	epoch, ok := e.Entry.(*assertion.Epoch)
	if !found || !ok {
		return assertion.Recorded[*assertion.Epoch]{}, fmt.Errorf("%w: epoch %s", cluster.ErrNotFound, h)
	}
	return assertion.Recorded[*assertion.Epoch]{Entry: epoch, Commit: e.Commit, Authority: e.Authority}, nil
}

// SupersededEpochs returns the epochs whose claims a later epoch replaces or
// retracts, each with the first one that does. An epoch by a key that nobody owns
// does neither, nor does one with a timestamp after until.
func (v *View) SupersededEpochs(until uint64) (map[assertion.Hash]assertion.Hash, error) {
	epochs, err := allEntries[*assertion.Epoch](v, lookup(aboutEpoch))
	if err != nil {
		return nil, err
	}
	superseded := make(map[assertion.Hash]assertion.Hash, len(epochs))
	for _, e := range epochs {
		if _, known := superseded[*e.Entry.Supersedes]; !known && e.Entry.Timestamp <= until && e.Entry.SupersessionType.Hides() && !e.Entry.AgentID.Ownerless() {
			superseded[*e.Entry.Supersedes] = e.Entry.Hash()
		}
	}
	return superseded, nil
}
