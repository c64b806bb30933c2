package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/internal/cluster"
)

// ExtendChain adds the log since a cluster's last backup to a store, whose backups are all. Unlike TakeLog, it never
// takes a full backup. If the last backup is a full one, it first adds the log that leads up to that one,
// so that a full backup leaves no gap in the times that can be restored.
//
// Errors: cluster.ErrLogUnchanged if there is nothing to add, and those for which NeedsFull is true.
func ExtendChain(ctx context.Context, store Store, all []Found, clusterID string, source Source) (Taken, error) {
	links := chain(all, clusterID)
	if len(links) == 0 {
		return Taken{}, fmt.Errorf("%w: there is no full backup of this cluster to continue", ErrGap)
	}

	if request, found := gapBefore(all, links); found {
		_, err := add(store, source, request)
		gapStays := NeedsFull(err) || errors.Is(err, cluster.ErrLogUnchanged)
		if err != nil && !gapStays {
			return Taken{}, err
		}
	}
	return continueChain(ctx, store, links, source, func(string) {})
}

// gapBefore returns the request for the log between a new chain and the backup before it, if no backup holds that.
func gapBefore(all, links []Found) (request Request, found bool) {
	if len(links) != 1 {
		return Request{}, false
	}

	full := links[0].Metadata
	for _, f := range slices.Backward(all) {
		if m := f.Metadata; m != nil && m.ClusterID == full.ClusterID && m.Compare(full) < 0 {
			request = m.Continuation()
			request.Until = full
			return request, !m.Contradicts(full) && successor(all, m) == nil
		}
	}
	return Request{}, false
}
