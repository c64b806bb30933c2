package writecheck

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// maxListGap is after how many other values of its signer a list that is not complete is taken to have ended.
const maxListGap = 16

// lookback follows the values of one signer, newest first, and says when the older ones no longer matter.
// That is after the first value or list that replaces others. On a predicate with many values there may be
// none, and it is enough to have seen a few values that were not written.
//
// It only chooses what the lens is given. Taking more claims than needed changes no result.
type lookback struct {
	many bool
	// written are the values of the statements that are judged, and wanted how many others to look for.
	written map[assertion.ObjectValue]bool
	wanted  int
	// upTo, unless it is nil, is a claim that a newer, complete one may have replaced.
	upTo *claim

	// replacing is the first claim that replaces others, and gap counts the claims since the last one of its list.
	replacing *claim
	gap       int
	// older counts the claims that were read although they are older than all that was written. Those with
	// a written value are counted in restated instead.
	older, restated int
	done            bool
}

// lookbackFor returns the lookback that serves some statements.
func (h *history) lookbackFor(statements ...*statement) lookback {
	l := lookback{many: h.many, wanted: 1}
	if !h.many {
		return l
	}

	l.written = map[assertion.ObjectValue]bool{}
	for _, s := range statements {
		for _, c := range s.claims {
			l.written[c.Object] = true
		}
		switch {
		case s.withdrawn:
			l.wanted = maxRead
		case s.replacesOthers(h.many):
			l.wanted = v1.MaxOwnClaims
		}
		if h.mayBeComplete && (l.upTo == nil || l.upTo.newerThan(s.oldest)) {
			l.upTo = s.oldest
		}
	}
	return l
}

// take is called with the signer's next older value.
func (l *lookback) take(c *claim) {
	switch {
	case l.done:
	case l.replacing != nil:
		l.gap++
		if c.list == l.replacing.list && (!l.replacing.complete || c.Timestamp == l.replacing.Timestamp) {
			l.gap = 0
		}
		l.done = l.gap == maxListGap || l.gap > 0 && l.replacing.complete
	case c.complete, !l.many && !assertion.StandsApart(c.list):
		l.replacing = c
		l.done = c.list == ""
	case l.many:
		if !l.written[c.Object] {
			l.wanted--
		}
		l.done = l.wanted <= 0 && (l.upTo == nil || !c.newerThan(l.upTo))
	}
}

// lookbacks has a lookback for each signer.
type lookbacks struct {
	start    lookback
	bySigner map[assertion.AgentID]*lookback
}

func (l *lookbacks) of(agent assertion.AgentID) *lookback {
	if l.bySigner == nil {
		l.bySigner = map[assertion.AgentID]*lookback{}
	}
	if l.bySigner[agent] == nil {
		l.bySigner[agent] = new(l.start)
	}
	return l.bySigner[agent]
}
