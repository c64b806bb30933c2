package importer

import (
	"context"
	"errors"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// stored takes note of what has become of one of the edition's claims.
func (e *edition) stored(u *Unsigned, result *v1.BatchResult) {
	switch s := e.sources[u.Claim.SourceHash]; {
	case result.Status == v1.StatusRefused:
		e.incomplete = e.incomplete || result.Code != v1.CodeErased
	case result.Status == v1.StatusQuarantined && s != nil && e.rules[u.Claim.Predicate].changes && !e.keepsDates():
		// The new value replaces nothing while it waits, and the edition would renew the old one.
		for _, held := range s.cell(keyOf(u.Claim)).held {
			s.withdraw = append(s.withdraw, held.hash)
		}
	}
}

// errIncomplete means that an edition was not made, because some of its claims were refused.
var errIncomplete = errors.New("the cluster refused some claims, so the edition is not complete and withdraws nothing")

// close makes the editions, which withdraws what is gone. It reports whether there were any.
func (e *edition) close(ctx context.Context) (made bool, err error) {
	if e.incomplete {
		return false, errIncomplete
	}
	due := slices.DeleteFunc(e.byName(), func(s *sourceEdition) bool { return !s.due })
	var gone, editions []assertion.ImportStep
	for i, s := range due {
		signers, err := e.record.keys.signersFor(ctx, []string{s.name})
		if err != nil {
			return false, err
		}
		slices.SortFunc(s.withdraw, func(a, b assertion.Hash) int { return slices.Compare(a[:], b[:]) })
		var named []assertion.Hash
		for some := range slices.Chunk(slices.Compact(s.withdraw), assertion.MaxStepClaims) {
			step := e.record.sign(assertion.ImportStep{Source: s.hash, Action: assertion.ImportGone, Hashes: some}, signers[s.name])
			gone, named = append(gone, step), append(named, step.Hash())
		}
		// One record withdraws only so much, so a very large change takes several.
		for first := true; first || len(named) > 0; first = false {
			n := min(len(named), assertion.MaxEditionSteps)
			editions = append(editions, e.record.sign(assertion.ImportStep{
				Source: s.hash, Action: assertion.ImportEdition, Hashes: named[:n], Timestamp: s.date, KeepsDates: e.keepsDates(), Position: s.position,
				Added: s.counts[Added], Changed: s.counts[Changed], Removed: s.counts[Removed], Last: i == len(due)-1 && n == len(named),
			}, signers[s.name]))
			named = named[n:]
		}
	}
	if len(editions) == 0 {
		return false, nil
	}
	last := len(editions) - 1
	for _, steps := range [][]assertion.ImportStep{gone, editions[:last], editions[last:]} {
		if err := sendSteps(ctx, e.record.keys, e.record.node, steps, e.TakeOver); err != nil {
			return false, err
		}
	}
	return true, nil
}
