package limits

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Write is what a request wants to store.
type Write struct {
	Entries []assertion.Entry // valid and verified
	// Bytes is the length of the body, Lines how many entries it held, of which some
	// may not be valid.
	Bytes, Lines int64
	// Nonce and Timestamp are the proof of work that the request brings, in decimal.
	Nonce, Timestamp string
}

// EntryResult says whether one entry of a write was admitted, who paid for it, and what became of it.
type EntryResult struct {
	// Refused is why it was not let in, nil if it was.
	Refused error
	// Admission is what the log entry must record with it.
	Admission assertion.Admission
	// Result is what became of it, for FinishWriteCharge. It is zero if it was refused.
	cluster.Result

	payer Principal // charged, with so many units at a time
	units uint64
	at    time.Time
	work  bool // rests on the request's proof of work
}

// AdmitWrite decides which entries are accepted, and charges for them. An entry that adds a new signature is
// charged to its signer. One that is already stored is charged to the sender, because anybody can replay it. A
// sender with an API key also pays for a new agent's first claims, instead of a proof of work, and some pay for
// everything (PaysAll). If AdmitWrite returns an error, the whole request is refused and the sender is charged only for
// the size of the body.
func (a *Account) AdmitWrite(ctx context.Context, w Write) ([]EntryResult, error) {
	out := make([]EntryResult, len(w.Entries))
	if a == nil || a.limits.Config == (Config{}) {
		return out, nil
	}
	var demand Demand
	var work *assertion.Work
	err := a.bill(ctx, w, out, &demand)
	if err == nil && a.key == nil {
		work, err = a.limits.proved(&demand, w.Nonce, w.Timestamp)
	}
	if err != nil {
		_, _ = a.charge(ctx, a.sender, BodyCost(w.Bytes)) // refused in any case
		return nil, err
	}
	var tag uint64
	if work != nil {
		tag = tagOf(w.Entries)
	}
	for i := range out {
		e := &out[i]
		e.Refused = a.admit(ctx, e)
		if e.Refused == nil && e.work {
			e.Admission.Work, e.Admission.Tag = work, tag
		}
	}
	return out, nil
}

// tagOf names a request by its claims and their signers, so that its proof of work also admits a
// repetition. Otherwise the retry of a batch that was stored halfway would be refused the remaining
// claims of new agents, and those of other agents would overtake them.
func tagOf(entries []assertion.Entry) uint64 {
	sum := blake3.New()
	for _, e := range entries {
		if claim, ok := e.(*assertion.Assertion); ok {
			hash := claim.ContentHash()
			for i := range claim.Signatures {
				_, _ = sum.Write(slices.Concat(hash[:], claim.Signatures[i].AgentID[:])) // it never fails
			}
		}
	}
	return binary.BigEndian.Uint64(sum.Sum(nil))
}

// bill finds out who pays for each entry, and sums up the proof of work that they
// need.
func (a *Account) bill(ctx context.Context, w Write, out []EntryResult, demand *Demand) error {
	body := BodyCost(w.Bytes / w.Lines)
	for i, e := range w.Entries {
		o := &out[i]
		o.payer, o.units = a.sender, cost(e)+body
		if PaysAll(a.key) {
			continue
		}
		signers, err := a.limits.newSigners(ctx, e)
		if err != nil {
			return err
		}
		if len(signers) == 0 {
			continue
		}
		o.payer = AgentPrincipal(signers[0])
		if !a.limits.Work || e.Kind() != assertion.KindAssertion {
			continue
		}
		owed := demand.hashes
		newcomer, err := a.limits.demand(ctx, signers, demand)
		switch {
		case err != nil:
			return err
		case a.key == nil:
			o.work = newcomer
		case demand.hashes > owed: // among the first claims of one of its signers
			o.payer = a.sender
		}
	}
	return nil
}

// newSigners returns the signers of e whose signatures this node has not stored yet. If e is not a claim and its
// first signer is an unknown agent, it returns none, so that the sender pays. Such entries need no proof of work,
// and a sender could otherwise get a fresh quota by generating a key.
func (l *Limits) newSigners(ctx context.Context, e assertion.Entry) ([]assertion.AgentID, error) {
	signers := assertion.Signers(e)
	if len(signers) == 0 {
		return nil, nil
	}
	if e.Kind() != assertion.KindAssertion {
		if known, err := l.known(ctx, signers[0]); err != nil || !known {
			return nil, err
		}
	}
	stored, err := l.node.Signers(e)
	return slices.DeleteFunc(signers, func(agent assertion.AgentID) bool { return slices.Contains(stored, agent) }), err
}

// cost is what storing an entry costs, but for its body.
func cost(e assertion.Entry) uint64 {
	if several, ok := e.(*assertion.Settlements); ok {
		return CostAssert * uint64(len(several.Decisions))
	}
	if e.Kind() == assertion.KindVote || e.Kind() == assertion.KindImportStep {
		return CostVote
	}
	return CostAssert
}

// admit charges an entry, or says why it is not let in.
func (a *Account) admit(ctx context.Context, e *EntryResult) (err error) {
	if e.payer != a.sender { // whose breaker has let the request in
		if state, wait := a.limits.Breakers.Of(e.payer, a.limits.node.Now()); state == Open {
			return a.keptOut(e.payer, wait)
		}
	}
	e.at, err = a.charge(ctx, e.payer, e.units)
	return err
}

// FinishWriteCharge corrects the charges once the write has ended. If err is ErrOutcomeUnknown, they stand,
// because the entries may be stored. After any other error they are refunded. Without an error, the charge for an
// entry that was not stored moves from its agent to the sender, so that nobody can use up another's quota.
func (a *Account) FinishWriteCharge(entries []EntryResult, err error) {
	if a == nil || a.limits.Meter == nil || errors.Is(err, cluster.ErrOutcomeUnknown) {
		return
	}
	for _, e := range entries {
		if e.Refused != nil || err == nil && (e.payer == a.sender || e.Outcome.Stored()) {
			continue
		}
		a.limits.Meter.Refund(e.payer, e.units, e.at)
		if err == nil {
			a.limits.Meter.Charge(a.sender, e.units, math.MaxUint64, e.at) // also beyond its quota: it was served
		}
	}
}
