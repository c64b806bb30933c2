package client

import (
	"slices"
	"strings"
	"sync"
)

// maxOrigins bounds the positions whose cluster a client remembers.
const maxOrigins = 256

// origins remembers which cluster the latest feeds and watches ended in, so that a caller
// who continues from their positions learns of a restore without passing a cluster's id.
type origins struct {
	mu     sync.Mutex
	recent []origin // the oldest first
}

type origin struct{ position, cluster string }

func (o *origins) remember(position, cluster string) {
	if index, _, _ := strings.Cut(position, "."); index == "0" || cluster == "" {
		return // every log has the same beginning
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.recent = slices.DeleteFunc(o.recent, func(each origin) bool { return each.position == position })
	o.recent = append(o.recent[max(len(o.recent)+1-maxOrigins, 0):], origin{position, cluster})
}

// of returns the cluster of a position, "" if it is not known.
func (o *origins) of(position string) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, each := range o.recent {
		if each.position == position {
			return each.cluster
		}
	}
	return ""
}
