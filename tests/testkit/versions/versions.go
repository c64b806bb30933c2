// Package versions lists the released versions of StemeDB, and builds their programs from the
// checkout's history for tests and benchmarks. Those build only Previous, and open the recorded data of the others.
// It is the only code that names their commits. Its tests compare the list with the table of versions in docs/operate/upgrading.md.
package versions

import (
	"context"
	"fmt"
	"os/exec"
	"slices"

	"github.com/stemedb/stemedb/internal/process/localcluster"
)

// Release is a released version.
type Release struct {
	Name string
	// CommandFormat is the newest cluster version that it understands.
	CommandFormat int
	// commit is empty while the checkout is this release, because no commit can hold its own hash.
	commit string
}

var (
	// V01 is version 0.1.
	V01 = Release{"0.1", 1, "a51182b0af422a025ef2e88e26f53dc7682dbcc6"}
	// V02 is version 0.2.
	V02 = Release{"0.2", 4, "7ca6a8089b82a9a0b3d62bffe98b4fb8c904b6da"}
	// V03 is version 0.3.
	V03 = Release{"0.3", 5, "b754cb28ce306115219f65bc0378e5cce6205c3a"}
	// V04 is version 0.4.
	V04 = Release{"0.4", 6, "0ecbe1ae128e0d9f604a65fcfdf51a68e7fa6f04"}
	// V05 is version 0.5.
	V05 = Release{"0.5", 7, "f63052c2ea0146d4928c6a3a9c69b161738be8b4"}
	// V06 is version 0.6.
	V06 = Release{"0.6", 7, "2578fc67586b3f01674b6496804b35760d85bdd6"}
	// V07 is version 0.7.
	V07 = Release{"0.7", 8, "0025ec6464ef51738c647ca2832e46be905302fe"}
	// V08 is version 0.8.
	V08 = Release{"0.8", 9, "5dc3dbfd7700237025c806e89ed53212b8460670"}
	// V09 is version 0.9.
	V09 = Release{"0.9", 10, "73a40649bcdbc0366c0f3ee201e51da8cce62793"}
	// V010 is version 0.10.
	V010 = Release{"0.10", 11, "3b7b6a140d3bfa7cbe23498e80f8a2ffcf9995aa"}
	// V011 is version 0.11.
	V011 = Release{"0.11", 12, ""}

	// Released lists every released version, oldest first. The current version opens the data of each.
	Released = []Release{V01, V02, V03, V04, V05, V06, V07, V08, V09, V010, V011}
	// Previous is the newest release that is older than the checkout. Rolling upgrades and going back
	// are supported between it and the current version.
	Previous = V010
)

// Since reports whether r is the given release or a later one. Their formats cannot tell, because a release may add none.
func (r Release) Since(first Release) bool {
	return slices.Index(Released, r) >= slices.Index(Released, first)
}

// Build returns the path of one of the release's programs, such as stemectl. If the checkout
// lacks the release's commit, the error is localcluster.ErrNoHistory.
func (r Release) Build(ctx context.Context, program string) (string, error) {
	if r.commit == "" {
		return localcluster.Build(ctx, "cmd/"+program)
	}

	path, err := localcluster.BuildCommit(ctx, r.commit, "cmd/"+program)
	if err != nil {
		return "", fmt.Errorf("version %s: %w", r.Name, err)
	}
	return path, nil
}

// ReadFile returns a file of the release, by its path in the repository.
func (r Release) ReadFile(ctx context.Context, path string) ([]byte, error) {
	text, err := exec.CommandContext(ctx, "git", "-c", "safe.directory=*", "show", r.commit+":"+path).Output()
	if err != nil {
		return nil, fmt.Errorf("read %s of version %s from the history: %w", path, r.Name, err)
	}
	return text, nil
}
