package answercache

import "math"

// IgnoreTime makes the kept answers hold at all times before or after their own.
func (c *Cache) IgnoreTime(before bool) {
	for _, a := range c.answers {
		if before {
			a.from = 0
		} else {
			a.until = math.MaxUint64
		}
	}
}

// TableBytes is the memory of a cache without answers.
const TableBytes = tableBytes
