package lens

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/internal/sorted"
)

// recency answers with the newest claim: by timestamp, then by log position.
// Its score is the timestamp of a value's newest claim, its confidence the
// effective confidence of the winning claim. The other values follow by their
// newest timestamp and then the tie rule, since a tally keeps no log position.
type recency struct{}

func (recency) Name() string { return "recency" }
func (recency) Rule() string {
	return "the value of the newest claim wins; of equal timestamps the higher log index"
}
func (recency) Needs() Needs { return NeedsTally | NeedsNewest }

func (l recency) Resolve(in Input) (*Resolution, error) {
	in = in.adaptedTo(l)
	all := in.candidates()
	if len(all) == 0 {
		return resolve(l, in, all), nil
	}
	if len(in.Claims) == 0 {
		return nil, errors.New("recency: the input has a tally but not the newest claim")
	}
	newest := in.Claims[0]
	object := rootOf(countsFor(in.Tally), newest.Object)
	for i := range all {
		all[i].Score = float64(all[i].Newest)
	}
	slices.SortFunc(all, func(a, b Candidate) int {
		return cmp.Or(cmp.Compare(b.Newest, a.Newest), tieRule(&a, &b))
	})
	in.ties.sortTies(all, isTie)
	latest := sorted.Leading(all, func(a, b *Candidate) bool { return a.Newest == b.Newest })
	byPlace := len(latest) > 1 && in.ties.bySourceOrder(latest)
	if byPlace { // the order in which editions were loaded means nothing
		in.ties.order(latest)
		object = all[0].Object
		newest = in.Claims[slices.IndexFunc(in.Claims, func(c *assertion.Claim) bool { return c.Object == object })]
	}
	idx := slices.IndexFunc(all, func(c Candidate) bool { return c.Object == object })
	if idx < 0 {
		return nil, fmt.Errorf("recency: the tally lacks the value of the newest claim %s", newest.Hash)
	}
	winner := all[idx]
	winner.Claim = &newest.Hash
	copy(all[1:idx+1], all[:idx])
	all[0] = winner
	r := resolve(l, in, all)
	r.Explanation.TieBreak = ""
	if byPlace {
		r.Explanation.TieBreak = tieByPosition
	} else if len(all) > 1 && all[1].Newest == winner.Newest {
		r.Explanation.TieBreak = tieByLogIndex
	}
	if in.Version >= RulesV3 && r.Winner.Object != object { // the newest value was ruled out
		if i := slices.IndexFunc(in.Claims, func(c *assertion.Claim) bool { return c.Object == r.Winner.Object }); i >= 0 {
			newest = in.Claims[i]
		}
	}
	r.Confidence = in.remainingConfidence(newest)
	r.setReason("the newest claim, of %d at log index %d, says %s",
		newest.Timestamp, newest.Commit.Index, in.asWritten(r.Winner))
	return r, nil
}
