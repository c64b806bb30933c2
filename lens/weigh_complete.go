package lens

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/internal/few"
)

// A complete statement has all the values that its agent gives on a source. It replaces the earlier ones
// under every name of the question, even if the predicate has many values.

// isComplete reports whether the rules take a claim to be complete.
func (in *Input) isComplete(c *assertion.Claim) bool { return in.Version >= RulesV7 && c.Complete() }

// completeStatements remembers the newest complete statement of each agent on each source.
type completeStatements struct {
	newest few.Map[voiceID, completeStatement]
}

type completeStatement struct {
	timestamp uint64
	// list is empty once another value of the agent has come between. So no reader has to look further
	// back for the rest of the list.
	list  string
	timed bool
}

// replaces reports whether a complete statement has replaced a value. It must be called for the
// statements that are no denials, newest first.
func (c *completeStatements) replaces(s *statement) bool {
	who := s.inRow().voiceID
	newest, found := c.newest.Get(who)
	if !found {
		if s.complete {
			c.newest.Set(who, completeStatement{s.claim.Timestamp, s.list, s.claim.Qualifiers().Timed()})
		}
		return false
	}

	if newest.list != "" && s.list == newest.list && s.claim.Timestamp == newest.timestamp {
		return false
	}
	newest.list = ""
	c.newest.Set(who, newest)

	from := s.claim.Qualifiers().From
	announced := from != nil && *from > int64(newest.timestamp)
	return newest.timed || !announced
}
