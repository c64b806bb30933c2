package erasure

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// Plan is what one pass over a view has found.
type Plan struct {
	Names, Words []assertion.NameHash
	Claims       []assertion.Hash
	Redactions   []assertion.Redaction
	// Beside has, for those of the Claims whose question keeps a claim, the hash of such a claim.
	Beside map[assertion.Hash]assertion.Hash
	// Blocks begins with those of the Names, so that a part with names also has such a block.
	Blocks []assertion.Block
	// First are redactions that go before the claims, because a second try finds them only by those.
	// So do those of an authority, which a tombstone would inherit, and those of the votes on the claims.
	First []assertion.Redaction
	// Owners go before the claims too.
	Owners []assertion.SourceOwner
	// Mentioning are the questions of the claims that go from subjects which stay. They are not written.
	// If a record's id has been reused since a claim, its question has the name of what the record was then.
	Mentioning []assertion.Question
	// Stages are to be discarded before the parts are written.
	Stages []assertion.Hash
	// Setting changes that of expiry. It is written before the parts too, so that their purge removes the old one.
	Setting []assertion.Entry
	// Expired goes before all other parts, so that no expired claim comes back while those are written.
	Expired *assertion.ExpiredClaims
}

// Parts splits the plan into log entries, numbered from first. Claims go before
// redactions: once an alias is gone, a second try would not find the claims behind it.
func (p *Plan) Parts(id, reason string, first uint32) (parts []*assertion.Erasure) {
	for _, expired := range expiredParts(p.Expired) {
		parts = append(parts, &assertion.Erasure{ID: id, Part: first + uint32(len(parts)), Reason: reason, Expired: expired})
	}

	for rest := *p; len(rest.Names)+len(rest.Words)+len(rest.Claims)+len(rest.Redactions)+len(rest.First)+len(rest.Blocks)+len(rest.Owners) > 0; {
		part := &assertion.Erasure{ID: id, Part: first + uint32(len(parts)), Reason: reason}
		part.Owners, part.Redactions = take(&rest.Owners), take(&rest.First)
		if len(part.Redactions)+len(rest.Owners) > 0 {
			parts = append(parts, part)
			continue
		}
		part.Names, part.Words, part.Blocks = take(&rest.Names), take(&rest.Words), take(&rest.Blocks)
		if len(rest.Blocks) == 0 { // a second try could not tell what an erased claim has stated
			part.Claims = take(&rest.Claims)
			part.Beside = p.besideAll(part.Claims)
		}
		if len(rest.Blocks)+len(rest.Claims) == 0 {
			part.Redactions = take(&rest.Redactions)
		}
		parts = append(parts, part)
	}
	return parts
}

// take removes as many items from the front of a list as fit into one part.
func take[T any](list *[]T) (taken []T) {
	n := min(len(*list), assertion.MaxErased)
	taken, *list = (*list)[:n], (*list)[n:]
	return taken
}

// MaxListed bounds the lists of a Summary.
const MaxListed = 100

// Summary describes the plans of a Planner, for the administrator to check.
type Summary struct {
	// Claims counts all claims, Mentions those of them that are about other subjects.
	Claims, Mentions int
	// Passages counts those of the claims that a Retention takes as passages.
	Passages int
	// Unknown counts the requested hashes that are recorded without a claim, because that may have expired.
	Unknown int
	// Entries counts redactions by kind, and the prefixes that the setting of expiry loses.
	Entries map[string]int
	// Subjects lose all their claims, Affected subjects only some.
	Subjects, Affected []string
	// Kept are names that stay although they may mean the same person.
	Kept []string
}

func list(names *[]string, name string) {
	if at, found := slices.BinarySearch(*names, name); !found && len(*names) < MaxListed {
		*names = slices.Insert(*names, at, name)
	}
}
