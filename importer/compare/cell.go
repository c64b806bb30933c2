package compare

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/internal/text/display"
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

func compareKeys(a, b cellKey) int {
	return cmp.Or(cmp.Compare(a.subject, b.subject), cmp.Compare(a.predicate, b.predicate), cmp.Compare(a.period, b.period))
}

// content identifies a claim apart from its timestamp.
type content [16]byte

func contentOf(a *assertion.Assertion) content {
	undated := *a
	undated.Timestamp = 0
	hash := undated.ContentHash()
	return content(hash[:])
}

// fileClaim is a claim of the file.
type fileClaim struct {
	mapping.Unsigned
	// content is only set if the cluster has claims to compare it with.
	content content
	// former is the amount as version 0.7 stored it, if it is respelled now.
	former string
}

// storedClaim is a claim that the cluster has, and that counts.
type storedClaim struct {
	hash      assertion.Hash
	content   content
	timestamp uint64
	value     assertion.ObjectValue
	list      string
	// takenOver marks a claim of the signer from whom the source is taken over.
	takenOver bool
	// shared marks a claim that another key has signed beside the source's own, as after a take-over.
	shared bool
	// full marks a claim that has no room for another signature.
	full bool
	// replaced marks a claim that is older than a complete one. It may expire before the edition is published.
	replaced bool
	// complete marks a claim that replaces all earlier ones, and wasSet one of those that a writer has set.
	complete, wasSet bool
	// unsets marks a claim that ends the earlier values, and gives none.
	unsets bool
}

// cell has the claims of the file in its order, and those of the cluster newest first.
type cell struct {
	file   []fileClaim
	stored []storedClaim
	// lastLogIndex is the highest log index of the stored claims.
	lastLogIndex uint64
	// lastSet is the date of the newest complete claim among them.
	lastSet uint64
}

// cellChange is what an edition has to do about a cell.
type cellChange struct {
	// kind is "" if the source says the same as before.
	kind ChangeKind
	// counting are the claims of the file that the cluster is to have.
	counting []fileClaim
	// storedAs has the hashes of those among them that are stored already.
	storedAs map[int]assertion.Hash // by the number of the claim
	// cosigned has the timestamps of those that are stored only with the signature of the key that the source is
	// taken from. With that timestamp the new key signs the very same claim, which keeps its place in the log.
	cosigned map[int]uint64
	withdraw []assertion.Hash
	// before and after are the claims that give the source's values, as the predicate is described now.
	before []storedClaim
	after  []fileClaim
}

// storesClaims reports whether some claims of the file are not stored yet.
func (c *cellChange) storesClaims() bool { return len(c.storedAs) < len(c.counting) }

// valueRules are the parts of a predicate's description that matter to an edition.
type valueRules struct {
	// many says that all of a source's values count, and not only its newest.
	many bool
	// changes says that the fact changes over time, so that earlier values are its history.
	changes bool
	// dates says that the values are dates, and dateOrder how answers read one such as 05/03/2024.
	dates     bool
	dateOrder string
}

// compare works out how to make the cluster say what the file says. With dated, the rows have dates of
// their own. Otherwise the new claims get the given date.
func (c *cell) compare(rules valueRules, dated bool, date uint64) cellChange {
	if rules.dates {
		c.equateDates(rules.dateOrder)
	}
	change := cellChange{before: c.sinceUnset()}
	if len(c.stored) == 0 && len(c.file) > 0 {
		change.kind, change.counting = Added, c.file
	} else {
		change.storedAs = map[int]assertion.Hash{}
		if dated {
			for date, part := range c.byDate() {
				change.planChanges(part, rules, date)
			}
			slices.SortFunc(change.counting, func(a, b fileClaim) int { return a.Number - b.Number })
		} else {
			change.planChanges(c, rules, date)
		}
	}
	change.after = change.counting
	if !rules.many && !dated {
		change.after, change.before = lastValue(change.counting), newestValue(change.before)
	}
	switch {
	case c.isUnset() && len(c.file) == 0:
	case c.isUnset():
		change.kind = Added
	case len(c.file) == 0:
		change.kind = Removed
	case len(c.stored) > 0 && change.differs(dated):
		change.kind = Changed
	}
	return change
}

// sinceUnset returns the stored claims that came after the last unset, or all if there is none.
func (c *cell) sinceUnset() []storedClaim {
	if last := slices.IndexFunc(c.stored, func(h storedClaim) bool { return h.unsets }); last >= 0 {
		return c.stored[:last]
	}
	return c.stored
}

// isUnset reports whether the source has stored claims, but no longer gives a value.
func (c *cell) isUnset() bool { return len(c.stored) > 0 && c.stored[0].unsets }

func (c *cell) byDate() map[uint64]*cell {
	parts := map[uint64]*cell{}
	at := func(date uint64) *cell {
		if parts[date] == nil {
			parts[date] = new(cell)
		}
		return parts[date]
	}
	for _, s := range c.file {
		part := at(s.Claim.Timestamp)
		part.file = append(part.file, s)
	}
	for _, h := range c.stored {
		part := at(h.timestamp)
		part.stored = append(part.stored, h)
	}
	return parts
}

// lastValue returns the last of some claims, with the rest of its list.
func lastValue(claims []fileClaim) []fileClaim {
	if len(claims) < 2 {
		return claims
	}
	last := claims[len(claims)-1]
	list := last.Claim.List()
	return slices.DeleteFunc(slices.Clone(claims), func(s fileClaim) bool {
		return s.Number != last.Number && (list == "" || s.Claim.List() != list)
	})
}

// newestValue returns the first of some claims, with the rest of its list.
func newestValue(stored []storedClaim) []storedClaim {
	if len(stored) < 2 {
		return stored
	}
	return slices.DeleteFunc(slices.Clone(stored), func(h storedClaim) bool {
		return h.hash != stored[0].hash && (h.list == "" || h.list != stored[0].list)
	})
}

func contentsOf(claims []fileClaim) map[content]bool {
	contents := make(map[content]bool, len(claims))
	for _, s := range claims {
		contents[s.content] = true
	}
	return contents
}

// planChanges chooses which claims to store and withdraw, so that the cell ends up with the file's values and no
// others, the last row being the newest. The answer is then right even if the predicate is later declared to have
// one value or many. If the predicate is declared to change over time, values older than date are kept as history.
func (c *cellChange) planChanges(of *cell, rules valueRules, date uint64) {
	last := lastValue(of.file)
	inFile, isLast := contentsOf(of.file), contentsOf(last)
	stays := func(h storedClaim) bool {
		if inFile[h.content] && (!h.replaced || h.timestamp == date) { // the same claim cannot be stored twice
			return !h.takenOver || !h.full || h.timestamp == date
		}
		// A new value replaces only what its own signer has said, so the other key would go on giving the old one.
		signedByOther := h.takenOver || h.shared
		return rules.changes && len(last) > 0 && !signedByOther && h.timestamp < date && !copies(last, h.value)
	}
	kept := slices.DeleteFunc(slices.Clone(of.stored), func(h storedClaim) bool { return !stays(h) })
	indexes := indexesOf(kept, inFile)
	if len(indexes) < len(inFile) || len(kept) > 0 && !isLast[kept[0].content] {
		// Something has to be stored, and a new claim could not outrank those with a later date.
		kept = slices.DeleteFunc(kept, func(h storedClaim) bool { return h.timestamp > date })
		indexes = indexesOf(kept, inFile)
	}
	if len(last) > 0 {
		index, isStored := indexes[last[len(last)-1].content]
		outranks := func(s fileClaim) bool {
			at, isStored := indexes[s.content]
			return !isLast[s.content] && (!isStored || at < index)
		}
		// The last row is stored already, but another value is newer, or is about to be.
		outranked := isStored && (!isLast[kept[0].content] || slices.ContainsFunc(of.file, outranks))
		switch {
		case outranked && kept[index].timestamp < date: // so it is stored again, with the new date
			maps.DeleteFunc(indexes, func(what content, _ int) bool { return isLast[what] })
		case outranked && !rules.many: // the same claim cannot be stored twice, so the rows that would outrank it are left out
			c.planChanges(&cell{file: slices.DeleteFunc(slices.Clone(of.file), outranks), stored: of.stored}, rules, date)
			return
		}
	}
	c.carryOver(of, kept, indexes)
}

// carryOver notes which claims of the file are among the kept ones, and withdraws the stored claims that are not
// kept. indexes says which of the kept claims stands for each content. Of the claims that are taken over, only
// those stay that the new key signs too, since its later editions would not see the others.
func (c *cellChange) carryOver(of *cell, kept []storedClaim, indexes map[content]int) {
	for _, s := range of.file {
		index, isStored := indexes[s.content]
		switch {
		case !isStored:
		case kept[index].takenOver:
			if c.cosigned == nil {
				c.cosigned = map[int]uint64{}
			}
			c.cosigned[s.Number] = kept[index].timestamp
		default:
			c.storedAs[s.Number] = kept[index].hash
		}
	}
	c.counting = append(c.counting, of.file...)
	next := 0 // of kept, which is in the same order
	for _, h := range of.stored {
		stays := next < len(kept) && kept[next].hash == h.hash
		if stays {
			index, isStored := indexes[h.content]
			stays = !h.takenOver || isStored && index == next
			next++
		}
		if !stays {
			c.withdraw = append(c.withdraw, h.hash)
		}
	}
}

// indexesOf returns the index of the newest stored claim with each of the wanted contents.
func indexesOf(stored []storedClaim, wanted map[content]bool) map[content]int {
	indexes := make(map[content]int, len(stored))
	for i, h := range slices.Backward(stored) {
		if wanted[h.content] {
			indexes[h.content] = i
		}
	}
	return indexes
}

// copies reports whether the source now gives a value as a copy. An earlier claim of that value must
// not stay as history, because it would still show that the source has the value at first hand.
func copies(claims []fileClaim, value assertion.ObjectValue) bool {
	return slices.ContainsFunc(claims, func(s fileClaim) bool { return len(s.Claim.DerivedFrom) > 0 && s.Claim.Object == value })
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
			before, seen[h.value] = append(before, display.Value(h.value)), true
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
