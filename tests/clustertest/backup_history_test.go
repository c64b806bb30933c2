package clustertest

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestBackupsAfterADiskWasRolledBack(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	n, dir, snapshot := c.Nodes[0], filepath.Join(c.Dir, "backups"), filepath.Join(c.Dir, "snapshot")
	c.Stop(n)
	c.do(os.CopyFS(snapshot, os.DirFS(n.DataDir)))
	c.do(n.Start())
	c.WaitReady()
	lost := c.Write(0, 2)
	createBackup(c, dir)
	c.Stop(n)

	c.wipe()
	c.do(os.Rename(snapshot, n.DataDir))
	c.do(n.Start())
	c.WaitReady()
	kept := c.Write(10, 8)
	_, first := createBackup(c, dir, "--log-only")
	kept = append(kept, c.Write(20, 1)...)
	last, second := createBackup(c, dir, "--log-only")
	if first.Kind != backup.Full || second.Kind != backup.Log {
		t.Fatalf("a %s and a %s backup follow the rollback", first.Kind, second.Kind)
	}
	if output, exit := stemectl(c, "backup", "verify", "--dir", dir); exit != 0 {
		t.Errorf("verify: %s", output)
	}

	// Beside a backup that ends with the same index and term at another time, the log backup is of no use.
	mixed := filepath.Join(c.Dir, "mixed", filepath.Base(last))
	c.do(os.CopyFS(mixed, os.DirFS(last)))
	sink, err := backup.NewDir(filepath.Dir(mixed), time.Unix(0, 0))
	c.do(err)
	first.CommittedAt--
	_, err = backup.Write(t.Context(), sink, *first, func(io.Writer) error { return nil }, backup.Options{})
	c.do(err)
	if output, exit := stemectl(c, "backup", "verify", mixed); exit == 0 || !strings.Contains(output, "another history") {
		t.Errorf("verify of two histories: %s", output)
	}

	c.KillAll()
	c.wipe()
	c.restored(last)
	c.MustHold(n, client.Consistency{}, kept)
	c.mustLack(n, lost)
}
