package expiry

import "github.com/stemedb/stemedb/assertion"

// A retraction finds only the claims that are left. An expired claim that is sent again would escape it, and nothing
// would replace that claim any more. Nodes cannot tell it from a new claim with an old date, so they store neither.
// They decide that before the log, and so this rule may change without a new format.

// Replacements sums up the claims of one signer on one source and question, up to that question's horizon.
type Replacements struct {
	// counting is the date of the newest complete claim that is visible, and retracted that of the newest that is retracted.
	counting, retracted uint64
	// values has the date of the newest retracted claim of each value.
	values map[assertion.ObjectValue]uint64
}

// Add takes one of those claims, which must include the retracted ones.
func (r *Replacements) Add(c *assertion.Claim) {
	if c.Qualified() { // a denial replaces no other value, and a period only for a time
		return
	}

	if c.Superseded {
		if r.values == nil {
			r.values = map[assertion.ObjectValue]uint64{}
		}
		r.values[c.Object] = max(r.values[c.Object], c.Timestamp)
	}

	switch {
	case !c.Complete():
	case c.Superseded:
		r.retracted = max(r.retracted, c.Timestamp)
	case c.Visible():
		r.counting = max(r.counting, c.Timestamp)
	}
}

// HasCounting reports whether one of the claims is complete and counts. If they come newest first, the older ones then
// bear only on claims that it replaces.
func (r *Replacements) HasCounting() bool { return r.counting > 0 }

// Revives reports whether a plain claim of the signer would bring back what was retracted. It would if all later
// complete claims are retracted. If one of them still replaces it, it is left out only if its own value was retracted
// later, since it would count once the newer values are retracted too.
func (r *Replacements) Revives(a *assertion.Assertion) bool {
	if r.counting > a.Timestamp {
		return r.values[a.Object] > a.Timestamp
	}
	return r.retracted > a.Timestamp
}
