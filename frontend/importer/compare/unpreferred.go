package compare

import (
	"context"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/frontend/importer/table"
)

// Once a source has an edition, a rule that prefers it counts only the claims of the edition's key. So the first
// edition ends the overrides that other keys have made for that source.

// Unpreferred counts the claims of other signing keys that a source's first edition leaves unpreferred.
type Unpreferred struct {
	Source string `json:"source"`
	Claims int    `json:"claims"`
	// Message says that in a sentence, with the remedy.
	Message string `json:"message"`
}

// noteOthersClaim counts a stored claim that the edition leaves as it is, because another key has signed it.
func (c *comparer) noteOthersClaim(ctx context.Context, s *source, predicate string) (err error) {
	if s.Latest != nil {
		return nil
	}

	preferred, known := c.preferred[predicate]
	if !known {
		preferred, err = c.reader.Preferred(ctx, predicate)
		if err != nil {
			return err
		}
		c.preferred[predicate] = preferred
	}

	s.othersClaims++
	if slices.Contains(preferred, s.Hash) {
		s.othersPreferred++
	}
	return nil
}

// reportOthersClaims says what the first edition of a source means for the claims of other keys.
func (c *comparer) reportOthersClaims(s *source) {
	switch {
	case s.othersPreferred > 0 && s.NeedsEdition:
		c.result.Report.Unpreferred = append(c.result.Report.Unpreferred, Unpreferred{Source: s.Name, Claims: s.othersPreferred,
			Message: fmt.Sprintf("the first edition of the source %s leaves %s by other signing keys unpreferred, and their later ones too, "+
				"because the standing rule then counts only the edition's key; give the file a source of its own, and list both in prefer",
				table.Quote(s.Name), table.Count(s.othersPreferred, "claim"))})
	case s.othersClaims > 0:
		c.remark("other signing keys have made %s on the source %s, which editions leave as they are; an administrator can replace them with --take-over",
			table.Count(s.othersClaims, "claim"), table.Quote(s.Name))
	}
}
