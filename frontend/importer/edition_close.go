package importer

import (
	"context"
	"errors"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
)

// stored takes note of what has become of one of the edition's claims.
func (e *edition) stored(u *mapping.Unsigned, result *v1.BatchResult) {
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
		more, ending := e.record.withdrawing(assertion.ImportStep{
			Source: s.hash, Team: s.takenFrom, Timestamp: s.date, KeepsDates: e.keepsDates(), Position: s.position,
			Added: s.counts[Added], Changed: s.counts[Changed], Removed: s.counts[Removed], Last: i == len(due)-1 && (e.record.within == nil || e.record.alone),
		}, s.withdraw, signers[s.name])
		gone, editions = append(gone, more...), append(editions, ending...)
	}
	if len(editions) == 0 {
		return false, nil
	}
	last := len(editions) - 1
	err = sendInTurn(ctx, e.record, e.TakeOver, gone, editions[:last], editions[last:])
	return err == nil, err
}

// withdrawing signs the steps by which an edition withdraws some claims. One record withdraws only so
// much, so a very large change takes several editions, of which only the last ends the import.
func (r *record) withdrawing(edition assertion.ImportStep, claims []assertion.Hash, by signer) (gone, editions []assertion.ImportStep) {
	slices.SortFunc(claims, func(a, b assertion.Hash) int { return slices.Compare(a[:], b[:]) })
	var named []assertion.Hash
	for some := range slices.Chunk(slices.Compact(claims), assertion.MaxStepClaims) {
		step := r.sign(assertion.ImportStep{Source: edition.Source, Team: edition.Team, Action: assertion.ImportGone, Hashes: some}, by)
		gone, named = append(gone, step), append(named, step.Hash())
	}
	for len(editions) == 0 || len(named) > 0 {
		part, n := edition, min(len(named), assertion.MaxEditionSteps)
		part.Action, part.Hashes, part.Last = assertion.ImportEdition, named[:n], edition.Last && n == len(named)
		editions, named = append(editions, r.sign(part, by)), named[n:]
	}
	return gone, editions
}

// noteBases tells the transaction, if there is one, which editions the file was compared with.
func (e *edition) noteBases() {
	for _, s := range e.byName() {
		if t := e.record.within; t != nil {
			t.compared(s.hash, s.name, s.basis)
			if s.due || s.latest != nil {
				t.endOn(e.record, s)
			}
			t.ended = e.record.alone
		}
	}
}
