package changes

import (
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// inPeriods begins a chunk that lies behind all events, at a cursor of View.WalkTimed.
const inPeriods = "~"

// keysPerRecord is how many keys the search for periods reads for each record of a chunk. It decodes few of them.
const keysPerRecord = 100

// addPeriods adds the questions with a period that begins or ends between the two times, which takes no write.
// They follow the last events, in the same chunk as far as they fit.
func (t *chunk) addPeriods() error {
	d := t.diff
	if t.next != "" || d.span != nil || d.beginsEmpty() {
		return nil
	}

	cursor, continued := strings.CutPrefix(d.Cursor.chunk, inPeriods)
	if !continued {
		cursor = ""
	}

	next, err := t.View.WalkTimed(d.showsHidden(), cursor, keysPerRecord*t.Engine.Limits.ChunkSize, func(c *assertion.Claim) error {
		if !c.Review.Hides() || d.Filter.Quarantined {
			t.addPeriod(c)
		}
		return t.Step()
	})
	if next != "" {
		t.next = inPeriods + next
	}
	return err
}

func (t *chunk) addPeriod(c *assertion.Claim) {
	period := c.Qualifiers()
	for _, boundary := range []*int64{period.From, period.Until} {
		switch {
		case boundary == nil, *boundary <= int64(t.diff.From):
		case *boundary <= int64(t.diff.To):
			t.add(c.Subject, c.Predicate)
		default:
			t.nextBoundary = min(t.nextBoundary, uint64(*boundary))
		}
	}
}

// showsHidden reports whether the later answers may rest on claims that are hidden in the later state.
func (d *DiffRequest) showsHidden() bool {
	f := d.Filter
	rewinds := d.Axis == AxisAsOf && !d.ToPresent && !d.Ahead
	return rewinds || f.Lifecycles != nil || f.Superseded || f.Quarantined
}
