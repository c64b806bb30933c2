package index

import (
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
)

// orderedSpaces are those whose new keys sort after all older ones, or mostly before them. They hold most of the bytes.
var orderedSpaces = [256]bool{spaceClaim: true, spaceTree: true, spaceAll: true}

// shapeTables says how Pebble arranges its tables. The format does not depend on any of it.
//
// More sublevels in level 0, larger blocks and MinLZ would each save work too, but make the reads of a million
// claims dearer: by a tenth or more for the last two, and by another table to look into for each sublevel.
func shapeTables(po *pebble.Options) {
	po.L0CompactionThreshold = 4
	po.L0StopWritesThreshold = 24
	po.LBaseMaxBytes = 256 << 20 // a smaller base brings another level sooner, which rewrites every key once more
	po.Experimental.SpanPolicyFunc = endOfTable

	for i := range po.Levels {
		po.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
		po.Levels[i].FilterType = pebble.TableFilter
	}
}

// endOfTable ends a table where an ordered space begins or ends. The new tables of such a space then overlap no
// older ones, so a compaction of other keys does not rewrite them.
func endOfTable(start []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	for space := int(start[0]) + 1; space < len(orderedSpaces); space++ {
		if orderedSpaces[space] || orderedSpaces[space-1] {
			return pebble.SpanPolicy{}, []byte{byte(space)}, nil
		}
	}
	return pebble.SpanPolicy{}, nil, nil
}
