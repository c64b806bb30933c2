package changes

import (
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// inPeriods begins a chunk that lies behind all events, at the position of a claim.
const inPeriods = "~"

// addPeriods adds the questions with a period that begins or ends between the two times, or a decision that ends then, which takes no write.
// They follow the last events, in the same chunk as far as they fit.
func (t *chunk) addPeriods() (err error) {
	d := t.diff
	if t.next != "" || d.span != nil || d.beginsEmpty() {
		return nil
	}

	var after assertion.Position
	if cursor, continued := strings.CutPrefix(d.Cursor.chunk, inPeriods); continued {
		after, err = v1.ParsePosition(cursor)
		if err != nil {
			return cluster.ErrBadCursor
		}
	}

	next, later, err := t.View.WalkPeriods(min(d.From, d.To), max(d.From, d.To), d.showsHidden(), after, t.Engine.Limits.ChunkSize, func(c *assertion.Claim) error {
		if !c.Review.Hides() || d.Filter.Quarantined {
			t.add(c.Subject, c.Predicate)
		}
		return t.Step()
	})
	if err != nil {
		return err
	}

	t.nextBoundary = later
	if next != nil {
		t.next = inPeriods + v1.FormatPosition(*next)
		return nil
	}

	later, err = t.View.WalkDecisionEnds(min(d.From, d.To), max(d.From, d.To), func(q assertion.Question) error {
		t.add(q.Subject, q.Predicate)
		return t.Step()
	})
	t.nextBoundary = min(t.nextBoundary, later)
	return err
}

// showsHidden reports whether the later answers may rest on claims that are hidden in the later state.
func (d *DiffRequest) showsHidden() bool {
	f := d.Filter
	rewinds := d.Axis == AxisAsOf && !d.ToPresent && !d.Ahead
	return rewinds || f.Lifecycles != nil || f.Superseded || f.Quarantined
}
