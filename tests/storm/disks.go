package storm

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/stemedb/stemedb/tests/testkit/disk"
)

const (
	// diskSize is that of a node's disk in MiB. Its file takes space as it fills.
	diskSize = 1024
	// scarce is what a disk that is nearly full has left in bytes, less than the
	// setting min-free-disk.
	scarce = 16 << 20
	filler = "filler"
)

// mountDisks gives each node a disk of its own.
func (s *storm) mountDisks() error {
	for _, n := range s.nodes {
		d, err := disk.Mount(s.dir, n.Name+"-disk", diskSize)
		if err != nil {
			return err
		}
		n.disk, n.DataDir = d, filepath.Join(d.Dir, "data")
	}
	return nil
}

// cutPower takes the power from a node's machine: the process ends, and what it had
// not synced is lost.
func cutPower(_ context.Context, _ *storm, n *node, _ Event) error {
	n.up = false
	return errors.Join(n.disk.CutPower(), n.Kill(), n.disk.Repower())
}

// fill leaves no space on a node's disk, or too little.
func fill(_ context.Context, _ *storm, n *node, e Event) error {
	return n.disk.Fill(filler, int64(e.Chance%2)*scarce)
}

func free(_ context.Context, _ *storm, n *node, _ Event) error { return n.disk.Free(filler) }

// hang makes every write to a node's disk wait.
func hang(_ context.Context, _ *storm, n *node, _ Event) error { return n.disk.Freeze() }

func thaw(_ context.Context, _ *storm, n *node, _ Event) error { return n.disk.Thaw() }
