package node

import (
	"fmt"
	"slices"
	"sync"
)

// clusterSightings remembers the peers that have told this process that they belong to a cluster. Their silence
// afterwards does not mean that the cluster is gone, so an empty one must not take its place.
type clusterSightings struct {
	mu      sync.Mutex
	members []peer
}

// note takes the answers of one round of greetings. An answer replaces what was heard from that name or address.
func (s *clusterSightings) note(peers []peer) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, p := range peers {
		s.members = slices.DeleteFunc(s.members, func(seen peer) bool { return seen.NodeID == p.NodeID || seen.address == p.address })
		if p.belongsToCluster() {
			s.members = append(s.members, p)
		}
	}
}

// checkNone returns an error if a node other than the proposer of a new cluster has one already.
// A proposer says that it has state while it asks for promises.
func (s *clusterSightings) checkNone(proposer string) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, seen := range s.members {
		if seen.NodeID != proposer {
			return fmt.Errorf("%s at %s belonged to a cluster when it last answered: start that node, or restart this one if that cluster is gone for good",
				seen.NodeID, seen.address)
		}
	}
	return nil
}
