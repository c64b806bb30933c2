package texts

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// maxScanned bounds the claims that one search through a memory reads.
const maxScanned = 10_000

// metaUntil holds the end that the text itself gives a fact, as the model has written it, or that of the value which it repeats.
const metaUntil = "until"

// datedClaim is a claim with what decides whether it outdates another.
type datedClaim struct {
	*assertion.Claim
	assertion.Qualifiers
	by   assertion.AgentID
	list string
	// at is when it was said, and position orders what was said in one second. For an extracted
	// claim both are those of its passage, however late a model has read that.
	at       uint64
	position assertion.Position
	// text is the source of its passage, and message the mark of that. Both are zero unless it was extracted.
	text    assertion.Hash
	message chat.Mark
	// person is the name of its speaker, if the message had one.
	person string
	// assistant says that it was drawn from the assistant's words.
	assistant bool
	// witnessed says that the assistant has done or seen it, and ends that its text says until when it holds.
	witnessed, ends bool
	// textGone says that its text was forgotten, or the source retracted.
	textGone bool
	// drafted says that it is not stored yet, retracted that its source is, and gone that it is that,
	// forgotten, or about to be withdrawn.
	extracted, update, drafted, retracted, gone bool
}

// saidIn dates a claim by a stored one. A client whose clock is fast must not seem to be newer.
func (c *datedClaim) saidIn(stored *assertion.Claim) {
	c.at, c.position = min(stored.Timestamp, stored.Commit.At), stored.Commit.Position
}

// drawnFrom dates an extracted claim by its passage, and notes who has said that.
func (c *datedClaim) drawnFrom(passage *assertion.Claim) {
	c.saidIn(passage)
	c.text = passage.SourceHash
	c.message, _ = chat.MarkOf(&passage.Assertion)
	c.person = c.message.NameIn(passage.Object.String())
	c.assistant = c.assistant || chat.ByAssistant(&passage.Assertion)
}

// compare orders claims by when they were said. An edited message is stored later than those that follow it.
func (c *datedClaim) compare(d *datedClaim) int {
	inConversation := 0
	if c.text == d.text {
		inConversation = cmp.Compare(c.message.Number, d.message.Number)
	}
	return cmp.Or(cmp.Compare(c.at, d.at), inConversation, c.position.Compare(d.position))
}

// sameMessage reports whether two claims were drawn from one message, in any of its versions.
func (c *datedClaim) sameMessage(d *datedClaim) bool {
	sameID := c.message.ID == d.message.ID && c.message.ID != chat.Digest("")
	return c.text == d.text && (c.message.Number == d.message.Number || sameID)
}

// standing reports whether a claim counts today.
func (c *datedClaim) standing() bool { return !c.gone && !c.Superseded && !c.previous() }

// mayOutdate reports whether c could end or withdraw another claim at all. The assistant's words never do that to a person's.
func (c *datedClaim) mayOutdate(older *datedClaim) bool { return !c.assistant || older.assistant }

// previous reports whether a newer claim had already ended this one when it was extracted.
func (c *datedClaim) previous() bool { return c.extracted && c.From != nil && c.Until != nil }

// permanent reports whether a claim was stated without an end.
func (c *datedClaim) permanent() bool { return !c.ends && (c.Until == nil || c.previous()) }

// updates reports whether c is an update by the agent of an older claim.
func (c *datedClaim) updates(older *datedClaim) bool {
	return c.update && c.by == older.by && c.mayOutdate(older)
}

// mayEnd reports whether c is good enough to make an older update a previous value. The date of a
// claim with a period of its own says nothing about when it holds.
func (c *datedClaim) mayEnd(older *datedClaim, rules *lens.Rules) bool {
	return c.mayOutdate(older) && (c.extracted || !c.Timed()) && (c.by == older.by || c.SourceClass <= older.SourceClass && !rules.IsUnknown(c.Object))
}

// history is what has been said on a question, under all of its names.
type history struct {
	rules  lens.Rules
	many   bool
	claims []*datedClaim
}

// readHistory reads the newest claims on a question, also the withdrawn ones. Those that an
// agent owns are by that agent, whichever of its keys has signed them.
func readHistory(r query.Reader, agent assertion.AgentID, q assertion.Question) (*history, error) {
	rules, filters, err := r.EveryName(q)
	if err != nil {
		return nil, err
	}
	h := &history{rules: rules, many: assertion.ManyValued(q.Predicate, rules.Description)}
	for _, filter := range filters {
		filter.Superseded, filter.Retracted = true, true
		claims, _, _, err := r.View.Claims(filter, maxScanned, maxScanned)
		if err != nil {
			return nil, err
		}
		for _, claim := range claims {
			c := &datedClaim{Claim: claim, Qualifiers: claim.Qualifiers(), by: claim.Signatures[0].AgentID, list: claim.List(),
				retracted: claim.SourceRetracted, gone: claim.SourceRetracted}
			if claim.Owner(agent) {
				c.by = agent
			}
			if err := c.date(r); err != nil {
				return nil, err
			}
			c.textGone = c.gone
			h.claims = append(h.claims, c)
		}
	}
	return h, r.Ctx.Err()
}

// date finds out when a stored claim was said, and whether it has been forgotten with its text or on request.
func (c *datedClaim) date(r query.Reader) error {
	c.saidIn(c.Claim)
	c.extracted = len(c.DerivedFrom) > 0 && textOf(c.Claim) != ""
	if !c.extracted {
		return nil
	}
	var metadata map[string]any
	c.update = json.Unmarshal(c.SourceMetadata, &metadata) == nil && metadata[extracted.MetaUpdate] == true
	c.assistant = chat.ByAssistant(&c.Assertion)
	c.witnessed = extracted.Witnessed(&c.Assertion)
	c.ends = metadata[metaUntil] != nil
	passage, err := r.View.Get(c.DerivedFrom[0])
	switch {
	case errors.Is(err, cluster.ErrErased), errors.Is(err, cluster.ErrNotFound):
		c.gone = c.gone || c.Superseded
	case err != nil:
		return err
	default:
		c.drawnFrom(passage)
		if !c.Superseded || !passage.Superseded {
			return nil
		}

		forgotten, err := r.IsForgottenPassage(passage)
		if err != nil {
			return err
		}

		requested, err := r.RetractedOnRequest(c.Claim)
		if err != nil {
			return err
		}
		c.gone = c.gone || forgotten || requested
	}
	return nil
}

// forgotten reports whether a claim was taken back, by itself or with its text, and not only replaced.
func (h *history) forgotten(r query.Reader, c *datedClaim) (bool, error) {
	if c.textGone || !c.Superseded {
		return c.textGone, nil
	}
	w, err := h.withdrawalOf(r, c)
	return w.retracted, err
}

// sayingTheSame returns the claims that give the value of c or, if c denies it, that deny it.
func (h *history) sayingTheSame(c *datedClaim) []*datedClaim {
	return slices.DeleteFunc(slices.Clone(h.claims), func(other *datedClaim) bool {
		return other.Denies != c.Denies || !h.among([]assertion.ObjectValue{c.Object}, other)
	})
}

// restates reports whether c leaves the period of an older claim with the same value as it is.
func (c *datedClaim) restates(older *datedClaim) bool {
	if !c.ends {
		return !older.ends || older.HoldsAt(c.at)
	}
	return older.Until != nil && *older.Until == *c.Until
}

// standingOf returns the claims of an agent that count today.
func (h *history) standingOf(agent assertion.AgentID) []*datedClaim {
	return slices.DeleteFunc(slices.Clone(h.claims), func(c *datedClaim) bool { return c.by != agent || !c.standing() })
}

// withdrawRemovals marks as gone the updates that had taken a value off its list before c put it back, and returns them.
func (h *history) withdrawRemovals(c *datedClaim) (removals []assertion.Hash) {
	for _, old := range h.standingOf(c.by) {
		if old.Denies && old.update && old.compare(c) < 0 && h.among([]assertion.ObjectValue{c.Object}, old) {
			old.gone = true
			removals = append(removals, old.Hash)
		}
	}
	return removals
}

func (h *history) among(values []assertion.ObjectValue, c *datedClaim) bool {
	return slices.ContainsFunc(values, func(v assertion.ObjectValue) bool { return v == c.Object || sameValue(h.rules, v, c.Object) })
}

// next returns the first claim that was said after c, cannot hold together with it, and counts. It may be nil.
func (h *history) next(c *datedClaim, counts func(*datedClaim) bool) (first *datedClaim) {
	for _, u := range h.claims {
		if u.compare(c) <= 0 || first != nil && u.compare(first) >= 0 || !counts(u) {
			continue
		}
		same := h.among([]assertion.ObjectValue{u.Object}, c)
		if same && u.Denies != c.Denies || !same && !u.Denies && !c.Denies && (u.update || !h.many && !assertion.IsAlso(u.list)) {
			first = u
		}
	}
	return first
}
