package corrections

import (
	"maps"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// judge asks the lens which of an agent's claims on one question replace which.
type judge struct {
	predicate string
	rules     lens.Rules
	agent     assertion.AgentID
	// now is in Unix seconds.
	now uint64
}

// changes reports whether the question is about a fact that changes.
func (j *judge) changes() bool {
	in := lens.Input{Predicate: j.predicate, Rules: j.rules}
	return in.Changes()
}

// said returns those of some claims that the agent has not replaced, at the time of a period that is nearest to now.
func (j *judge) said(during period, claims ...*assertion.Claim) map[assertion.Hash]bool {
	signature := []assertion.Signature{{AgentID: j.agent}}
	alone := make([]*assertion.Claim, len(claims)) // the lens would also tell what their other signers say
	for i, c := range claims {
		alone[i] = new(*c)
		alone[i].Signatures, alone[i].Keys = signature, nil
	}

	at := max(during.start(), min(int64(j.now), during.end()-1))
	said := map[assertion.Hash]bool{}
	for _, voice := range lens.Said(j.predicate, alone, uint64(at), j.rules) {
		said[voice.Claim.Hash] = true
	}
	return said
}

// current returns the claims that no other with the same period has replaced.
func (j *judge) current(claims []*assertion.Claim) []*assertion.Claim {
	byPeriod := map[[2]int64][]*assertion.Claim{}
	for _, c := range claims {
		bounds := periodOf(&c.Assertion).bounds()
		byPeriod[bounds] = append(byPeriod[bounds], c)
	}

	said := map[assertion.Hash]bool{}
	for _, same := range byPeriod {
		maps.Copy(said, j.said(periodOf(&same[0].Assertion), same...))
	}
	return keep(claims, func(c *assertion.Claim) bool { return said[c.Hash] })
}

// silences reports whether a claim keeps an older one from counting while both hold. It may also repeat or deny it.
func (j *judge) silences(c, older *assertion.Claim) bool {
	if c.SourceHash != older.SourceHash || !assertion.NewerClaim(c, older) { // the lens judges each source by itself
		return false
	}

	both, overlap := periodOf(&c.Assertion).shared(periodOf(&older.Assertion))
	return overlap && !j.said(both, c, older)[older.Hash]
}

// outranks reports whether a claim would silence an older one whatever value that had.
func (j *judge) outranks(c, older *assertion.Claim) bool {
	other := *older
	other.Object = assertion.Text(older.Hash.String())
	return j.silences(c, &other)
}

// takesPlaceOf reports whether a claim has made an older one a previous value.
func (j *judge) takesPlaceOf(c, older *assertion.Claim) bool {
	return j.outranks(c, older) && samePeriod(c, older)
}

// inOneList reports whether the agent has given two values together.
func (j *judge) inOneList(a, b *assertion.Claim) bool {
	return a.SourceHash == b.SourceHash && a.List() != "" && a.List() == b.List() && !j.outranks(a, b) && !j.outranks(b, a)
}

// holdTogether reports whether two values are in one list, or one was added to the other.
func (j *judge) holdTogether(a, b *assertion.Claim) bool {
	return j.inOneList(a, b) || assertion.IsAlso(a.List()) || assertion.IsAlso(b.List())
}

func samePeriod(a, b *assertion.Claim) bool {
	return periodOf(&a.Assertion).equal(periodOf(&b.Assertion))
}
