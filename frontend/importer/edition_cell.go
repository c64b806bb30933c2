package importer

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/basis"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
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
	mapping.Unsigned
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
	// counting are the claims of the file that the cluster is to have, and stands the hashes of those that are stored already.
	counting []statedClaim
	stands   map[int]assertion.Hash // by the number of the claim
	withdraw []assertion.Hash
	// before and after are the claims that give the source's values, as the predicate is described now.
	before []heldClaim
	after  []statedClaim
}

// valueRules are the parts of a predicate's description that bear on an edition.
type valueRules struct{ many, changes bool }

func (e *edition) rulesOf(ctx context.Context, predicate string) (valueRules, error) {
	rules, known := e.rules[predicate]
	if !known {
		d, err := cmp.Or(e.plan.Basis, &basis.Basis{Node: e.record.node}).Description(ctx, predicate)
		if err != nil {
			return rules, err
		}
		rules = valueRules{assertion.ManyValued(predicate, d), d != nil && d.Changes}
		e.rules[predicate] = rules
	}
	return rules, nil
}

// compare works out how to make the cluster say what the file says. With dated, the rows have dates of
// their own. Otherwise the new claims get the given date.
func (c *cell) compare(rules valueRules, dated bool, date uint64) cellChange {
	change := cellChange{before: c.held}
	if len(c.held) == 0 && len(c.stated) > 0 {
		change.kind, change.counting = Added, c.stated
	} else {
		change.stands = map[int]assertion.Hash{}
		if dated {
			for date, part := range c.byDate() {
				change.arrange(part, rules, date)
			}
			slices.SortFunc(change.counting, func(a, b statedClaim) int { return a.Number - b.Number })
		} else {
			change.arrange(c, rules, date)
		}
	}
	change.after = change.counting
	if !rules.many && !dated {
		change.after, change.before = lastValue(change.counting), newestValue(c.held)
	}
	switch {
	case len(c.stated) == 0:
		change.kind = Removed
	case len(c.held) > 0 && change.differs(dated):
		change.kind = Changed
	}
	return change
}

func (c *cell) byDate() map[uint64]*cell {
	parts := map[uint64]*cell{}
	at := func(date uint64) *cell {
		if parts[date] == nil {
			parts[date] = new(cell)
		}
		return parts[date]
	}
	for _, s := range c.stated {
		part := at(s.Claim.Timestamp)
		part.stated = append(part.stated, s)
	}
	for _, h := range c.held {
		part := at(h.timestamp)
		part.held = append(part.held, h)
	}
	return parts
}

// lastValue returns the last of some claims, with the rest of its list.
func lastValue(stated []statedClaim) []statedClaim {
	if len(stated) < 2 {
		return stated
	}
	last := stated[len(stated)-1]
	list := last.Claim.List()
	return slices.DeleteFunc(slices.Clone(stated), func(s statedClaim) bool {
		return s.Number != last.Number && (list == "" || s.Claim.List() != list)
	})
}

// newestValue returns the first of some claims, with the rest of its list.
func newestValue(held []heldClaim) []heldClaim {
	if len(held) < 2 {
		return held
	}
	return slices.DeleteFunc(slices.Clone(held), func(h heldClaim) bool {
		return h.hash != held[0].hash && (h.list == "" || h.list != held[0].list)
	})
}

func contentsOf(stated []statedClaim) map[content]bool {
	contents := make(map[content]bool, len(stated))
	for _, s := range stated {
		contents[s.content] = true
	}
	return contents
}

// arrange leaves the cluster with all claims of the file and no others, and with the last value as the
// newest. The answer is then right whether the predicate has one value or many, whenever that is
// described. Only a fact that changes keeps the values that the source gave before date.
func (c *cellChange) arrange(of *cell, rules valueRules, date uint64) {
	last := lastValue(of.stated)
	inFile, isLast := contentsOf(of.stated), contentsOf(last)
	stays := func(h heldClaim) bool {
		if inFile[h.content] {
			return !h.foreign || h.timestamp == date // which is sent again
		}
		return rules.changes && len(last) > 0 && !h.foreign && h.timestamp < date && !copies(last, h.value)
	}
	kept := slices.DeleteFunc(slices.Clone(of.held), func(h heldClaim) bool { return !stays(h) })
	places := placesOf(kept, inFile)
	if len(places) < len(inFile) || len(kept) > 0 && !isLast[kept[0].content] { // no new claim could outrank the later ones
		kept = slices.DeleteFunc(kept, func(h heldClaim) bool { return h.timestamp > date })
		places = placesOf(kept, inFile)
	}
	if len(last) > 0 {
		place, stored := places[last[len(last)-1].content]
		outranks := func(s statedClaim) bool {
			at, stored := places[s.content]
			return !isLast[s.content] && (!stored || at < place)
		}
		switch outranked := stored && (!isLast[kept[0].content] || slices.ContainsFunc(of.stated, outranks)); {
		case outranked && kept[place].timestamp < date:
			maps.DeleteFunc(places, func(what content, _ int) bool { return isLast[what] })
		case outranked && !rules.many: // the very same claim cannot be stored again, so its rivals give way
			c.arrange(&cell{slices.DeleteFunc(slices.Clone(of.stated), outranks), of.held}, rules, date)
			return
		}
	}
	for _, s := range of.stated {
		if place, stored := places[s.content]; stored && !kept[place].foreign {
			c.stands[s.Number] = kept[place].hash
		}
	}
	c.counting = append(c.counting, of.stated...)
	for _, h := range of.held {
		if len(kept) > 0 && kept[0].hash == h.hash {
			kept = kept[1:]
		} else {
			c.withdraw = append(c.withdraw, h.hash)
		}
	}
}

// placesOf finds the newest claim with each of the wanted contents.
func placesOf(held []heldClaim, wanted map[content]bool) map[content]int {
	places := make(map[content]int, len(held))
	for i, h := range slices.Backward(held) {
		if wanted[h.content] {
			places[h.content] = i
		}
	}
	return places
}

// copies reports whether the source now gives a value as a copy. An earlier claim of that value must
// not stay as history, because it would still show that the source has the value at first hand.
func copies(stated []statedClaim, value assertion.ObjectValue) bool {
	return slices.ContainsFunc(stated, func(s statedClaim) bool { return len(s.Claim.DerivedFrom) > 0 && s.Claim.Object == value })
}

// differs reports whether the source gives other values than before.
func (c *cellChange) differs(dated bool) bool {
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
	before, after := map[identity]bool{}, map[identity]bool{}
	for _, h := range c.before {
		before[identify(h.content, h.timestamp)] = true
	}
	for _, s := range c.after {
		after[identify(s.content, s.Claim.Timestamp)] = true
	}
	return !maps.Equal(before, after)
}

// describe says what the source said of a cell, and what it says now.
func (c *cellChange) describe(source string, key cellKey) Change {
	var before, after []string
	seen := map[assertion.ObjectValue]bool{} // a source may have given the same list twice
	for _, h := range slices.Backward(c.before) {
		if !seen[h.value] {
			before, seen[h.value] = append(before, mapping.ValueText(h.value)), true
		}
	}
	for _, s := range c.after {
		after = append(after, s.Value())
	}
	if slices.Equal(before, after) {
		after = []string{"the same, with another type, class, confidence, date or original"}
	}
	return Change{Kind: c.kind, Source: source, Subject: key.subject, Predicate: key.predicate, Period: key.period,
		Before: strings.Join(before, ", "), After: strings.Join(after, ", ")}
}
