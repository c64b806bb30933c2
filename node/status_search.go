package node

import "github.com/stemedb/stemedb/sync/gossip"

// searchState says whether this node answers searches. An index that is still behind what the node had
// when it caught up would leave out hits, and so does not count.
func (r *reporter) searchState() uint8 {
	switch {
	case r.cfg.Searches == nil:
		return gossip.SearchOff
	case r.replayer.hasCaughtUp() && r.cfg.Searches(r.replayer.caughtUpAt()):
		return gossip.SearchReady
	}
	return gossip.SearchBuilding
}

// searchName is a state of search as the API names it, or "" if that is unknown.
func searchName(state uint8) string {
	switch state {
	case gossip.SearchOff:
		return "off"
	case gossip.SearchBuilding:
		return "building"
	case gossip.SearchReady:
		return "ready"
	}
	return ""
}
