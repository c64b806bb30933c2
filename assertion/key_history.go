package assertion

import (
	"slices"
)

// KeyHistory is what follows from the successions and revocations of a log: which signatures are
// void, and which keys are one voice. It never changes. A nil *KeyHistory is that of a log without
// any, and its methods cost nothing.
//
// Successions join keys into lines, in which each key has at most one predecessor and one
// successor. The voice of a line is its first key, so a new successor changes nothing that was
// counted or learnt before.
type KeyHistory struct {
	changes []Recorded[Entry]
	// next and previous are the successions in effect, by their old and by their new key.
	next, previous map[AgentID]Recorded[*Succession]
	places         map[AgentID]successionRank
	// bans has the key's own ban first, if there is one, and then those that void successions passed on.
	bans map[AgentID][]*Ban
	// earlier is shared with the histories that it holds.
	earlier *earlierHistories
}

type successionRank struct {
	first AgentID
	depth int
}

// Ban is a revocation in effect. It covers the revoked key, and every key that a void succession names.
type Ban struct {
	Recorded[*Revocation]
	// After is the point in this log behind which signatures are void.
	After Position
	// listed are void wherever they are.
	listed map[Voided]bool
}

func (b *Ban) voids(agent AgentID, at Position, record Hash) bool {
	return at.Compare(b.After) > 0 || b.listed[Voided{record, agent}]
}

// continues reports whether a revocation lists more of what the ban voids.
func (b *Ban) continues(v *Revocation) bool {
	return b != nil && b.listed != nil && v.Voids != nil && v.Timestamp == b.Entry.Timestamp && *v.After == *b.Entry.After
}

// NewKeyHistory works out what follows from successions and revocations, which come in log order.
func NewKeyHistory(changes []Recorded[Entry]) *KeyHistory {
	if len(changes) == 0 {
		return nil
	}
	h := &KeyHistory{changes: changes, next: map[AgentID]Recorded[*Succession]{}, previous: map[AgentID]Recorded[*Succession]{},
		places: map[AgentID]successionRank{}, bans: map[AgentID][]*Ban{}, earlier: new(earlierHistories)}
	var successions []Recorded[*Succession]
	for _, c := range changes {
		switch e := c.Entry.(type) {
		case *Revocation:
			h.revoke(Recorded[*Revocation]{e, c.Commit, c.Authority})
		case *Succession:
			successions = append(successions, Recorded[*Succession]{e, c.Commit, c.Authority})
		}
	}
	for _, s := range slices.Backward(successions) { // an administrator's word comes first, and the last one counts
		if !s.Entry.Signed() {
			h.link(s)
		}
	}
	for _, s := range successions {
		if s.Entry.Signed() {
			h.follow(s)
		}
	}
	for first := range h.next {
		if h.previous[first].Entry != nil {
			continue
		}
		for depth, key := range h.lineFrom(first) {
			h.places[key] = successionRank{first, depth}
		}
	}
	return h
}

func (h *KeyHistory) revoke(r Recorded[*Revocation]) {
	v := r.Entry
	ban := h.ownBan(v.AgentID)
	if !ban.continues(v) {
		if ban != nil && v.After == nil { // only a new point changes a ban
			return
		}
		ban = &Ban{Recorded: r, After: r.Commit.Position}
		if v.Voids != nil {
			ban.listed = map[Voided]bool{}
		} else if v.After != nil && Position(*v.After).Compare(ban.After) < 0 {
			ban.After = Position(*v.After)
		}
		h.bans[v.AgentID] = []*Ban{ban}
	}
	for _, voided := range v.Voids {
		ban.listed[voided] = true
	}
}

// follow links the keys of a signed succession. If the old key's signature is void, its ban passes
// to the successor instead, unless an administrator has named that key as a successor.
func (h *KeyHistory) follow(s Recorded[*Succession]) {
	e, at, hash := s.Entry, s.Commit.Position, Hash{}
	if h.Revoked(e.AgentID) || h.Revoked(e.Successor) {
		hash = e.Hash()
	}
	switch ban, named := h.Voiding(e.AgentID, at, hash), h.previous[e.Successor].Entry; {
	case ban == nil && h.Voiding(e.Successor, at, hash) == nil:
		h.link(s)
	case ban != nil && (named == nil || named.Signed()) && !slices.Contains(h.bans[e.Successor], ban):
		h.bans[e.Successor] = append(h.bans[e.Successor], ban)
	}
}

// link puts a succession into effect, unless that would fork a line, join two, or close a circle.
func (h *KeyHistory) link(s Recorded[*Succession]) {
	e := s.Entry
	if h.next[e.AgentID].Entry == nil && h.previous[e.Successor].Entry == nil && !slices.Contains(h.lineFrom(e.Successor), e.AgentID) {
		h.next[e.AgentID], h.previous[e.Successor] = s, s
	}
}

func (h *KeyHistory) lineFrom(key AgentID) []AgentID {
	line := []AgentID{key}
	for s := h.next[key].Entry; s != nil; s = h.next[s.Successor].Entry {
		line = append(line, s.Successor)
	}
	return line
}

func (h *KeyHistory) ownBan(key AgentID) *Ban {
	if ban := h.BanOf(key); ban != nil && ban.Entry.AgentID == key {
		return ban
	}
	return nil
}

// Changes are the successions and revocations, in log order. The caller must not change them.
func (h *KeyHistory) Changes() []Recorded[Entry] {
	if h == nil {
		return nil
	}
	return h.changes
}

// With returns the history after one more succession or revocation.
func (h *KeyHistory) With(change Recorded[Entry]) *KeyHistory {
	return NewKeyHistory(append(slices.Clip(h.Changes()), change))
}

// Before returns the history as it was before the first change that is too late.
func (h *KeyHistory) Before(late func(Commit) bool) *KeyHistory {
	for n := range h.Changes() {
		if late(h.changes[n].Commit) {
			return h.earlier.of(h.changes[:n])
		}
	}
	return h
}

// Around returns the history before and after the change at a position.
func (h *KeyHistory) Around(at Position) (before, after *KeyHistory) {
	return h.Before(func(c Commit) bool { return c.Compare(at) >= 0 }), h.Before(func(c Commit) bool { return c.Compare(at) > 0 })
}

// Voice is the first key of a key's line, which is the key itself unless it is a successor.
func (h *KeyHistory) Voice(key AgentID) AgentID {
	if h != nil {
		if place, ok := h.places[key]; ok {
			return place.first
		}
	}
	return key
}

// Line returns the keys that are one voice with a key, from the first to the last.
func (h *KeyHistory) Line(key AgentID) []AgentID {
	if h == nil {
		return []AgentID{key}
	}
	return h.lineFrom(h.Voice(key))
}

// Signed reports whether a key of the same line as the given one has signed a claim.
func (h *KeyHistory) Signed(a *Assertion, key AgentID) bool {
	return slices.ContainsFunc(a.Signatures, func(s Signature) bool { return h.Voice(s.AgentID) == h.Voice(key) })
}

// MayWrite reports whether the line of a key has one that is not revoked.
func (h *KeyHistory) MayWrite(key AgentID) bool {
	return slices.ContainsFunc(h.Line(key), func(each AgentID) bool { return !h.Revoked(each) })
}

// Alone reports whether a key is the only one of its line.
func (h *KeyHistory) Alone(key AgentID) bool {
	return h == nil || h.places[key] == successionRank{}
}

// Inherits reports whether a key is another one or comes after it in their line. Rights pass only
// forward, so that an old key cannot retract what its successor states.
func (h *KeyHistory) Inherits(key, from AgentID) bool {
	return key == from || h != nil && h.Voice(key) == h.Voice(from) && h.places[key].depth > h.places[from].depth
}

// Successions returns those in effect that lead to a key and away from it. The Entry of one that
// does not exist is nil.
func (h *KeyHistory) Successions(key AgentID) (to, from Recorded[*Succession]) {
	if h == nil {
		return to, from
	}
	return h.previous[key], h.next[key]
}

// Revoked reports whether a key may no longer write.
func (h *KeyHistory) Revoked(key AgentID) bool { return h.BanOf(key) != nil }

// BanOf returns the ban of a key, its own before any that it has inherited, or nil.
func (h *KeyHistory) BanOf(key AgentID) *Ban {
	if h == nil || len(h.bans[key]) == 0 {
		return nil
	}
	return h.bans[key][0]
}

// Bans returns all bans of a key. The caller must not change them.
func (h *KeyHistory) Bans(key AgentID) []*Ban {
	if h == nil {
		return nil
	}
	return h.bans[key]
}

// Voiding returns the ban that voids a key's signature on a record, committed at a position, or nil.
func (h *KeyHistory) Voiding(key AgentID, at Position, record Hash) *Ban {
	for _, ban := range h.Bans(key) {
		if ban.voids(key, at, record) {
			return ban
		}
	}
	return nil
}

// Voids reports whether an entry other than a claim, committed at a position, is void.
func (h *KeyHistory) Voids(e Entry, at Position) bool {
	if h == nil || len(h.bans) == 0 {
		return false
	}
	signed, ok := e.(interface{ Hash() Hash })
	return ok && slices.ContainsFunc(Signers(e), func(key AgentID) bool { return h.Revoked(key) && h.Voiding(key, at, signed.Hash()) != nil })
}

// Holds reports whether a succession or revocation would add nothing to the history. One that comes
// from another cluster adds nothing if an administrator has decided otherwise here.
func (h *KeyHistory) Holds(e Entry) bool {
	switch e := e.(type) {
	case *Succession:
		_, held := h.Successions(e.AgentID)
		if e.Signed() {
			return held.Entry != nil && held.Entry.Successor == e.Successor || slices.ContainsFunc(h.Changes(), func(c Recorded[Entry]) bool {
				earlier, ok := c.Entry.(*Succession)
				return ok && *earlier == *e
			})
		}
		return held.Entry != nil && !held.Entry.Signed() && (held.Entry.Successor == e.Successor || held.Entry.Timestamp > e.Timestamp)
	case *Revocation:
		switch ban := h.ownBan(e.AgentID); {
		case ban == nil:
			return false
		case e.After == nil:
			return true
		case e.Voids == nil:
			return ban.listed == nil && ban.After == Position(*e.After)
		case ban.continues(e):
			return !slices.ContainsFunc(e.Voids, func(v Voided) bool { return !ban.listed[v] })
		default:
			return ban.listed == nil && (ban.Entry.After != nil || len(e.Voids) == 0) || !ban.Entry.Signed() && ban.Entry.Timestamp > e.Timestamp
		}
	}
	return false
}
