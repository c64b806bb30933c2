package presentation

import (
	"fmt"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/importer/table"
)

// KeepJoinable reduces a response to the first pairs that the reader can make equal, and returns sentences on what is
// left out. Ask the node for v1.MaxLimit pairs, so that the others do not crowd them out.
func KeepJoinable(found *v1.RecurringResponse, limit int) (notes []string) {
	var joinable []v1.RecurringPair
	obstacles := map[string]int{}
	for _, pair := range found.Pairs {
		if pair.Obstacle == "" {
			joinable = append(joinable, pair)
		} else {
			obstacles[pair.Obstacle]++
		}
	}
	for _, obstacle := range slices.Sorted(maps.Keys(obstacles)) {
		notes = append(notes, fmt.Sprintf("This leaves out %s, because %s.", table.Count(obstacles[obstacle], "pair"), obstacle))
	}
	if unread := found.Total - len(found.Pairs); unread > 0 {
		notes = append(notes, fmt.Sprintf("This leaves out %s. Choose one predicate to see more.", table.Count(unread, "rarer pair")))
	}
	found.Total = len(joinable)
	found.Pairs = joinable[:min(len(joinable), limit)]
	return notes
}
