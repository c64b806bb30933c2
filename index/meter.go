package index

import "github.com/stemedb/stemedb/internal/load/heavyread"

// UseMeter makes the view report the size of what it decodes for its reader to hold: the claims that it collects, and
// the values of sums. A read fails if the meter refuses. Get and walks are not counted, because they hold one claim at
// a time, nor are pages, which have a bound of their own. Forks do not inherit the meter.
func (v *View) UseMeter(m *heavyread.Meter) { v.meter = m }
