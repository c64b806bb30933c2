package settings

import (
	"strconv"

	"github.com/stemedb/stemedb/node"
)

const (
	// The cache and a memtable take at most these parts of the memory limit, unless they are set.
	cachePart    = 8
	memTablePart = 16
	// leastMemory stands in for a smaller limit, which no node can keep. Tiny memtables would only make it slow too.
	leastMemory = 64 << 20
)

// FitToMemory lowers the defaults of the cache and the memtables to their parts of a memory limit.
func FitToMemory(effective []Effective, limit uint64) {
	limit = max(limit, leastMemory)
	usual := node.DefaultConfig()

	for i := range effective {
		switch e := &effective[i]; {
		case e.From != FromDefault:
		case e.Name == "cache-bytes":
			e.Value = strconv.FormatUint(min(uint64(usual.CacheBytes), limit/cachePart), 10)
		case e.Name == "memtable-bytes":
			e.Value = strconv.FormatUint(min(usual.MemTableBytes, limit/memTablePart), 10)
		}
	}
}
