package index

import "github.com/stemedb/stemedb/internal/heavyread"

// UseMeter makes the view report the size of what it decodes for its reader to hold: the claims that it looks up or
// returns as a list, and the values of sums. A read fails if the meter refuses. Walks and pages are not counted,
// because a walk holds one claim at a time and a page has a bound of its own. Forks do not inherit the meter.
func (v *View) UseMeter(m *heavyread.Meter) { v.meter = m }
