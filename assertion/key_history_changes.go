package assertion

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
)

// KeyDifference says which signatures may stand otherwise in one KeyHistory than in another.
type KeyDifference struct {
	// Revoiced are the keys that speak with another voice.
	Revoiced []AgentID
	// Moved are the keys whose point differs, each with the earlier of its points.
	Moved map[AgentID]Position
	// Listed are the records that a revocation lists in only one of the two.
	Listed []Hash
}

// Difference compares two histories.
func (h *KeyHistory) Difference(other *KeyHistory) KeyDifference {
	d := KeyDifference{Moved: map[AgentID]Position{}}
	for _, pair := range [][2]*KeyHistory{{h, other}, {other, h}} {
		one, two := pair[0], pair[1]
		if one == nil {
			continue
		}
		for key, place := range one.places {
			if place.first != two.Voice(key) {
				d.Revoiced = append(d.Revoiced, key)
			}
		}
		for key, bans := range one.bans {
			point := slices.MinFunc(bans, func(a, b *Ban) int { return a.After.Compare(b.After) }).After
			if two == nil || !slices.ContainsFunc(two.bans[key], func(b *Ban) bool { return b.After.Compare(point) <= 0 }) {
				d.Moved[key] = point
			}
			for _, ban := range bans {
				for v := range ban.listed {
					if v.AgentID == key && two.Voiding(key, Position{}, v.Hash) == nil {
						d.Listed = append(d.Listed, v.Hash)
					}
				}
			}
		}
	}
	return d
}

// VoidList collects what each revocation voids, so that another log can hold the same records void.
type VoidList struct {
	keys   *KeyHistory
	voided map[AgentID]map[Voided]bool // by the key that is revoked
}

// NewVoidList returns an empty list.
func NewVoidList(keys *KeyHistory) *VoidList {
	return &VoidList{keys, map[AgentID]map[Voided]bool{}}
}

// Signed returns the hash of the record that an event brought, and the keys that signed it with that event.
func (e *Event) Signed() (record Hash, signers []AgentID) {
	if e.Claim != nil {
		return e.Claim.Hash, Signers(&e.Claim.Assertion)
	}
	entry := e.Entry
	if t, ok := entry.(*Tombstone); ok {
		entry = t.StandIn()
	}
	switch signed := entry.(type) {
	case *Cosignature:
		return signed.Hash, Signers(signed.Assertion)
	case interface{ Hash() Hash }:
		return signed.Hash(), Signers(entry)
	}
	return record, nil
}

// Add lists the void signatures of an event of the log.
func (l *VoidList) Add(e *Event) {
	if l.keys == nil || len(l.keys.bans) == 0 {
		return
	}
	record, signers := e.Signed()
	for _, key := range signers {
		for _, ban := range l.keys.bans[key] {
			revoked := ban.Entry.AgentID
			if ban.voids(key, e.Commit.Position, record) {
				if l.voided[revoked] == nil {
					l.voided[revoked] = map[Voided]bool{}
				}
				l.voided[revoked][Voided{record, key}] = true
			}
		}
	}
}

// Portable returns the revocations that stand for a recorded one in another log. A key's own stays
// as it is. An administrator's gets its list, in as many parts as that takes, and is left out if a
// later one has corrected it.
func (l *VoidList) Portable(v *Revocation, at Commit) (parts []*Revocation) {
	if v.Signed() {
		return []*Revocation{v}
	}
	ban := l.keys.ownBan(v.AgentID)
	if ban == nil || ban.Commit != at {
		return nil
	}
	rest := slices.SortedFunc(maps.Keys(l.voided[v.AgentID]), func(a, b Voided) int {
		return cmp.Or(bytes.Compare(a.Hash[:], b.Hash[:]), bytes.Compare(a.AgentID[:], b.AgentID[:]))
	})
	for len(parts) == 0 || len(rest) > 0 {
		n := min(len(rest), MaxVoids)
		parts = append(parts, &Revocation{AgentID: v.AgentID, Timestamp: v.Timestamp, After: cmp.Or(v.After, (*LogPoint)(&at.Position)), Voids: append([]Voided{}, rest[:n]...)})
		rest = rest[n:]
	}
	return parts
}
