package compare

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
)

// Once a source has an edition, a rule that prefers it counts only the claims of the edition's key. So the first
// edition would end the overrides that other keys have made for that source, and is refused.

// override is the newest claim of other keys on a question whose predicate prefers their source.
type override struct {
	hash                assertion.Hash
	timestamp, logIndex uint64
	unset               bool
}

// namedOverrides is how many of them a refusal names.
const namedOverrides = 10

// noteOthersClaim notes a stored claim that the edition leaves as it is, because another key has signed it.
func (c *comparer) noteOthersClaim(ctx context.Context, s *source, a *v1.Assertion) (err error) {
	if s.Latest != nil {
		return nil
	}

	preferred, known := c.preferred[a.Predicate]
	if !known {
		preferred, err = c.reader.Preferred(ctx, a.Predicate)
		if err != nil {
			return err
		}
		c.preferred[a.Predicate] = preferred
	}

	s.othersClaims++
	if !slices.Contains(preferred, s.Hash) {
		return nil
	}

	if s.overrides == nil {
		s.overrides = map[assertion.Question]override{}
	}
	q := assertion.Question{Subject: a.Subject, Predicate: a.Predicate}
	newest := s.overrides[q]
	if cmp.Or(cmp.Compare(a.Timestamp, newest.timestamp), cmp.Compare(a.LogIndex, newest.logIndex)) > 0 {
		s.overrides[q] = override{a.Hash, a.Timestamp, a.LogIndex, a.Object == assertion.Unknown()}
	}
	return nil
}

// checkOthersClaims refuses the first edition of a source if it would end overrides. Otherwise it remarks on the claims of other keys.
func (c *comparer) checkOthersClaims(s *source) error {
	var hashes []string
	for _, o := range s.overrides {
		if !o.unset {
			hashes = append(hashes, o.hash.Short())
		}
	}
	slices.Sort(hashes)

	lost := "only if those keys are lost, have an administrator add --take-over; the file then replaces their " + table.Count(s.othersClaims, "value")
	if len(hashes) > 0 && s.NeedsEdition {
		named := strings.Join(hashes[:min(len(hashes), namedOverrides)], ", ")
		if len(hashes) > namedOverrides {
			named += " and more"
		}
		return fmt.Errorf("%w: the first edition of the source %s would end %s by other signing keys, because a rule that prefers a source counts only "+
			"its edition's key; give the file a source of its own and list both in prefer, or unset or retract those claims (%s); %s",
			ErrNoEdition, table.Quote(s.Name), table.Count(len(hashes), "override"), named, lost)
	}

	if s.othersClaims > 0 {
		c.remark("other signing keys have made %s on the source %s, which editions leave as they are; %s", table.Count(s.othersClaims, "claim"), table.Quote(s.Name), lost)
	}
	return nil
}
