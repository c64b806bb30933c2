package importer

import (
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// cellKey names what one source says on one question. Claims for different periods do not replace
// each other, so each period is a cell of its own, and so are denials.
type cellKey struct {
	subject, predicate, period string
	denies                     bool
}

func keyOf(a *assertion.Assertion) cellKey {
	key := cellKey{subject: a.Subject, predicate: a.Predicate}
	if a.Qualified() {
		q := a.Qualifiers()
		bound := func(word string, at *int64) string {
			if at == nil {
				return ""
			}
			return word + strings.TrimSuffix(time.Unix(*at, 0).UTC().Format(time.RFC3339), "T00:00:00Z")
		}
		key.period, key.denies = strings.TrimSpace(bound("from ", q.From)+bound(" until ", q.Until)), q.Denies
	}
	return key
}

// content identifies a claim apart from its timestamp.
type content [16]byte

func contentOf(a *assertion.Assertion) content {
	undated := *a
	undated.Timestamp = 0
	hash := undated.ContentHash()
	return content(hash[:])
}

// statedClaim is a claim of the file.
type statedClaim struct {
	Unsigned
	// content is only set if the cluster has claims to compare it with.
	content content
}

// heldClaim is a claim that the cluster has, and that counts.
type heldClaim struct {
	hash      assertion.Hash
	content   content
	timestamp uint64
	value     assertion.ObjectValue
	list      string
	// foreign marks a claim of the signer from whom the source is taken over.
	foreign bool
}

// cell has the claims of the file in its order, and those of the cluster newest first.
type cell struct {
	stated []statedClaim
	held   []heldClaim
}

// cellChange is what an edition has to do about a cell.
type cellChange struct {
	// kind is "" if the source says the same as before.
	kind ChangeKind
	// counting are the claims of the file that count, and stands the hashes of those that are stored already.
	counting []statedClaim
	stands   map[int]assertion.Hash // by the number of the claim
	// before are the held claims that counted.
	before   []heldClaim
	withdraw []assertion.Hash
}

// compare works out how to make the cluster say what the file says. With every, all claims of a cell
// count: its predicate has many values, or its rows have dates of their own (dated). Otherwise the
// last value or list counts, and the claims that it replaces stay as history if they are older than date.
func (c *cell) compare(every, dated bool, date uint64) cellChange {
	change := cellChange{counting: c.stated, before: c.held}
	if !every && len(c.stated) > 1 {
		last := c.stated[len(c.stated)-1]
		list := last.Claim.List()
		change.counting = slices.DeleteFunc(slices.Clone(c.stated), func(s statedClaim) bool {
			return s.number != last.number && (list == "" || s.Claim.List() != list)
		})
	}
	if len(c.held) == 0 && len(c.stated) > 0 {
		change.kind = Added
		return change
	}
	change.stands = map[int]assertion.Hash{}
	if !every && len(c.held) > 1 {
		newest := c.held[0]
		change.before = slices.DeleteFunc(slices.Clone(c.held), func(h heldClaim) bool {
			return h.hash != newest.hash && (newest.list == "" || h.list != newest.list)
		})
	}
	type identity struct {
		content
		timestamp uint64
	}
	identify := func(what content, timestamp uint64) identity {
		if !dated {
			timestamp = 0
		}
		return identity{what, timestamp}
	}
	stated, before := map[identity]bool{}, map[identity]heldClaim{}
	for _, s := range change.counting {
		stated[identify(s.content, s.Claim.Timestamp)] = true
	}
	same := true
	for _, h := range slices.Backward(change.before) {
		before[identify(h.content, h.timestamp)] = h
		same = same && stated[identify(h.content, h.timestamp)]
	}
	switch same = same && len(before) == len(stated); {
	case len(c.stated) == 0:
		change.kind = Removed
	case !same:
		change.kind = Changed
	}
	for _, s := range change.counting {
		if h, ok := before[identify(s.content, s.Claim.Timestamp)]; ok && !h.foreign && (same || every) {
			change.stands[s.number] = h.hash
		}
	}
	for _, h := range c.held {
		inFile := stated[identify(h.content, h.timestamp)]
		var stays bool
		switch sentAgain := inFile && (dated || h.timestamp == date); {
		case h.foreign:
			stays = sentAgain
		case every:
			stays = inFile
		default:
			stays = same || sentAgain || change.kind == Changed && h.timestamp < date && !change.copies(h.value)
		}
		if !stays {
			change.withdraw = append(change.withdraw, h.hash)
		}
	}
	return change
}

// copies reports whether the source now gives a value as a copy. An earlier claim of that value must
// not stay as history, because it would still show that the source has the value at first hand.
func (c *cellChange) copies(value assertion.ObjectValue) bool {
	return slices.ContainsFunc(c.counting, func(s statedClaim) bool { return len(s.Claim.DerivedFrom) > 0 && s.Claim.Object == value })
}

// describe says what the source said of a cell, and what it says now.
func (c *cellChange) describe(source string, key cellKey) Change {
	var before, after []string
	seen := map[assertion.ObjectValue]bool{} // a source may have given the same list twice
	for _, h := range slices.Backward(c.before) {
		if !seen[h.value] {
			before, seen[h.value] = append(before, valueText(h.value)), true
		}
	}
	for _, s := range c.counting {
		after = append(after, s.Value())
	}
	if slices.Equal(before, after) {
		after = []string{"the same, with another type, class, confidence, date or original"}
	}
	return Change{Kind: c.kind, Source: source, Subject: key.subject, Predicate: key.predicate, Period: key.period,
		Before: strings.Join(before, ", "), After: strings.Join(after, ", ")}
}
