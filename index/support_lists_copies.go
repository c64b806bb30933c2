package index

import "github.com/stemedb/stemedb/assertion"

// maxInspected is how many claims of a question are inspected for list marks and derived_from.
const maxInspected = 256

// anyListOrCopy reports whether a claim in the sums belongs to a list or is derived from another.
//
// The index stores neither fact by question, so the claims have to be inspected. All values of a
// list but one count as replaced, so lists are looked for only among replaced statements, and not
// at all if values can coexist. A copy that repeats its original exactly is always found. For the
// rest, after maxInspected claims only the newest of each value and source class is inspected.
func (c *counter) anyListOrCopy() (found bool, err error) {
	lists, copies := c.replaced && !c.many, !c.view.unused([]byte{spaceDerived})
	if copies {
		if found, err := c.anyExactCopy(); err != nil || found {
			return found, err
		}
	} else if !lists {
		return false, nil
	}
	var mark []byte // what a stored claim must contain to be worth decoding
	if !copies {
		mark = []byte(assertion.MetaList)
	}
	const tail = orderLen + len(assertion.AgentID{})
	db, inspected := c.view.db, 0
	err = db.groups(c.view.snapshot, supportKey(supportMember, c.question[:]), tail, func(k, _ []byte) (bool, error) {
		if !copies && layer(k[len(k)-tail-2]) == layerCurrent {
			return true, nil
		}
		s, err := db.loadContaining(c.view.snapshot, order(k[len(k)-tail:][:orderLen]).seq(), mark)
		if found = s != nil && (len(s.claim.DerivedFrom) > 0 || lists && s.claim.List() != ""); found {
			return true, errStop
		}
		inspected++
		return inspected >= maxInspected, err
	})
	return found, err
}

// anyExactCopy reports whether a visible claim repeats one that it is derived from. If very many
// such claims are hidden, it says so without looking further.
func (c *counter) anyExactCopy() (found bool, err error) {
	inspected := 0
	err = c.view.db.groups(c.view.snapshot, supportKey(supportDerived, c.question[:]), seqLen, func(k, _ []byte) (bool, error) {
		s, err := c.view.stored(seq(k[len(k)-seqLen:]))
		if inspected++; err == nil && (s.claim.Visible() || inspected > maxInspected) {
			found, err = true, errStop
		}
		return false, err
	})
	return found, err
}
