package recovery

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/node/identity"
)

// A cluster that was restored from production may be its successor or a copy for staging, and nothing in their data
// tells which. So the operator says it when the copy is made, and the copy's id says it from then on, in its data
// directories and backups alike.

const (
	// stagingChoice in RestoreRequest.SkipErasures makes a copy for staging, and skips the erasures of all such copies.
	stagingChoice = "staging"
	stagingSuffix = "-" + stagingChoice
)

func (r *RestoreRequest) isForStaging() bool { return slices.Contains(r.SkipErasures, stagingChoice) }

// checkIsCopy refuses to make a copy for staging in the place of the cluster that was backed up, unless that is one.
func (r *RestoreRequest) checkIsCopy(backedUp string, former []formerNode) error {
	newest := slices.IndexFunc(former, func(n formerNode) bool { return n.clusterID() != "" })
	replacesOriginal := newest >= 0 && former[newest].clusterID() == backedUp
	if !r.isForStaging() || !replacesOriginal || strings.HasSuffix(backedUp, stagingSuffix) {
		return nil
	}
	return fmt.Errorf("--skip-erasures %s is only for a cluster that is itself a copy, never for production, and %s holds data of the backup's own cluster %s: "+
		"leave it out, or make the copy in an empty data directory", stagingChoice, former[newest].folderWith(identity.FileName), backedUp)
}

// newClusterID returns the id of the cluster that the restore makes.
func (r *RestoreRequest) newClusterID() string {
	id := identity.NewCluster()
	if r.isForStaging() {
		return id[:len(id)-len(stagingSuffix)] + stagingSuffix
	}
	return id
}

// skips reports whether the request does without the erasures of another cluster, or of a folder.
func (r *RestoreRequest) skips(name string) bool {
	return slices.Contains(r.SkipErasures, name) || r.isForStaging() && strings.HasSuffix(name, stagingSuffix)
}

// folderName is what the operator calls a folder whose cluster is not known. It is never taken for a copy's id.
func folderName(path string) string {
	name := filepath.Base(path)
	if name == stagingChoice || strings.HasSuffix(name, stagingSuffix) {
		return name + "/"
	}
	return name
}
