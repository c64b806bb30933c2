package overloadbench

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
)

// period is the time over which the kernel applies a quota by default, in microseconds.
const period = 100_000

// cgroup limits the processor time of one node.
type cgroup struct {
	dir string
	v1  bool
}

func newCgroup() (g cgroup, err error) {
	parent := "/sys/fs/cgroup"
	if _, err := os.Stat(parent + "/cpu/cpu.cfs_quota_us"); err == nil {
		parent, g.v1 = parent+"/cpu", true
	}
	g.dir, err = os.MkdirTemp(parent, "stemedb-bench-")
	if err != nil {
		return g, fmt.Errorf("make a cgroup, which needs root on Linux: %w", err)
	}
	return g, nil
}

// wrapper is put before a command line to run it in the group.
func (g cgroup) wrapper() []string {
	return []string{"sh", "-c", `echo $$ > "$0" && exec "$@"`, filepath.Join(g.dir, "cgroup.procs")}
}

// limit allows the group a number of processors. It also raises its weight tenfold, so that the
// group gets all of its quota on a busy machine too.
func (g cgroup) limit(processors float64) error {
	quota := int(processors * period)
	if g.v1 {
		return errors.Join(g.write("cpu.cfs_quota_us", quota), g.write("cpu.shares", 10240))
	}
	return errors.Join(g.write("cpu.max", quota), g.write("cpu.weight", 1000))
}

func (g cgroup) write(file string, value int) error {
	return os.WriteFile(filepath.Join(g.dir, file), []byte(strconv.Itoa(value)), 0o600)
}
