package effects

import (
	"cmp"
	"math"

	"github.com/stemedb/stemedb/assertion"
)

// maxEditionClaims bounds the claims that are named singly for each way in which an edition bears on them.
const maxEditionClaims = assertion.MaxStepClaims * assertion.MaxEditionSteps

// addEdition adds the claims whose standing differs between an edition and the one before it, apart from
// those that it withdraws. It reports false if it cannot name them singly.
//
// Answers read of an edition its signer, its position, whether it keeps dates, and which claims it
// covers. They read its date only where age counts.
func (c *Changes) addEdition(v View, edition *assertion.ImportStep) (named bool, err error) {
	if c.Renews == nil {
		return false, nil
	}
	index, before, err := v.EditionBefore(edition)
	if err != nil {
		return false, err
	}
	known := uint64(math.MaxUint64)
	if c.Since > 0 {
		known = c.Since
	}
	if before == nil || !alike(v.Keys(), before.Entry, edition) {
		return v.WalkStored(edition.Source, 0, known, 0, c.touchClaim)
	}
	if !edition.KeepsDates && edition.Timestamp != before.Entry.Timestamp {
		if named, err := c.addRenewed(v, edition.Source); !named || err != nil {
			return false, err
		}
	}
	return v.WalkStored(edition.Source, before.Commit.Index, min(index, known), cmp.Or(c.ChunkSize, maxEditionClaims), c.touchClaim)
}

// WalkList visits the claims of one of the Lists.
func WalkList(v View, list assertion.Hash, visit func(*assertion.Claim)) error {
	return v.WalkWithdrawnOrRestored(&assertion.ImportStep{Action: assertion.ImportEdition, Hashes: []assertion.Hash{list}}, visit)
}

func alike(keys *assertion.KeyHistory, a, b *assertion.ImportStep) bool {
	return a.Position == b.Position && a.KeepsDates == b.KeepsDates && keys.Voice(a.AgentID) == keys.Voice(b.AgentID)
}

// addRenewed adds the claims of a source whose age counts. It reports false if it cannot name them singly.
func (c *Changes) addRenewed(v View, source assertion.Hash) (named bool, err error) {
	if c.Renews(nil) {
		return false, nil
	}
	var predicates []string
	err = v.EachDescription(func(p *assertion.Schema) {
		if c.Renews(p) {
			predicates = append(predicates, p.Names()...)
		}
	})
	named = err == nil
	for i := 0; named && i < len(predicates); i++ {
		if named, err = v.WalkUnder(source, predicates[i], cmp.Or(c.ChunkSize, maxEditionClaims), c.touchClaim); err != nil {
			return false, err
		}
	}
	return named, err
}
