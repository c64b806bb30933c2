package v1

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// NodeOf returns the node whose key has signed something in the name of a cluster. It fails if that
// is neither this cluster nor a former one, or if the key is not listed.
func (r *NodeKeysResponse) NodeOf(clusterID string, signer assertion.AgentID) (string, error) {
	if r.ClusterID != clusterID && !slices.Contains(r.FormerClusterIDs, clusterID) {
		return "", fmt.Errorf("it is of the cluster %s, the keys are of %s", clusterID, r.ClusterID)
	}
	i := slices.IndexFunc(r.Keys, func(k NodeKey) bool { return k.Key == signer })
	if i < 0 {
		return "", fmt.Errorf("the key %s is not among those of the cluster's nodes", signer)
	}
	return r.Keys[i].NodeID, nil
}
