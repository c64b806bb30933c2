package lens

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// An announcement is a claim whose period begins after it was made, such as next month's price. What its agent
// says in the meantime without a period is about that meantime, so the announcement replaces it when it begins.
// If the predicate has many values, only a complete announcement does that.

func (e *entry) isAnnouncement() bool { return e.from > int64(e.timestamp) }

// withoutInterim returns some statements, newest first, without those that an announcement has replaced.
// Their other values go to in.replaced.
func (in *Input) withoutInterim(timely []statement) []statement {
	if in.Version < RulesV5 || !slices.ContainsFunc(timely, func(s statement) bool { return s.claim.Qualified() }) {
		return timely
	}
	type speaker struct {
		voiceID
		assertion.Question
	}
	type announcement struct {
		from  int64
		value assertion.ObjectValue
	}
	many := in.Rules.many(in.Predicate)
	standing := map[speaker]announcement{}
	kept := make([]statement, 0, len(timely))
	for _, s := range slices.Backward(timely) {
		if s.denies || s.bundle != nil || assertion.StandsApart(s.list) {
			kept = append(kept, s)
			continue
		}
		who, e := speaker{s.inRow().voiceID, questionOf(s.claim)}, entryOf(s.claim)
		announced, stands := standing[who]
		replacesOthers := !many || s.complete
		switch {
		case replacesOthers && e.isAnnouncement():
			standing[who] = announcement{e.from, s.value}
		case stands && e.from == math.MinInt64 && e.until == math.MaxInt64 && int64(e.timestamp) < announced.from:
			if s.value != announced.value {
				in.replaced = append(in.replaced, s)
			}
			continue
		case replacesOthers:
			delete(standing, who)
		}
		kept = append(kept, s)
	}
	slices.Reverse(kept)
	return kept
}
