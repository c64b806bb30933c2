package clustertest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// inMemoryLimit returns what is put before a command line to run it in a cgroup with this limit.
func inMemoryLimit(t *testing.T, bytes int) []string {
	var files unix.Statfs_t
	if err := unix.Statfs(t.TempDir(), &files); err == nil && files.Type == unix.TMPFS_MAGIC {
		suite.Missing(t, errors.New("this test needs its temporary folder on a disk, since files on a tmpfs count as memory"))
	}

	parent, limitFile := "/sys/fs/cgroup", "memory.max"
	if _, err := os.Stat(parent + "/memory/memory.limit_in_bytes"); err == nil {
		parent, limitFile = parent+"/memory", "memory.limit_in_bytes"
	}

	group, err := os.MkdirTemp(parent, "stemedb-test-") //nolint:usetesting // it makes a cgroup
	if err != nil {
		suite.Missing(t, fmt.Errorf("this test needs root, to make a cgroup: %w", err))
	}
	t.Cleanup(func() {
		if err := os.Remove(group); err != nil {
			t.Error(err)
		}
	})

	if err := os.WriteFile(filepath.Join(group, limitFile), []byte(strconv.Itoa(bytes)), 0o600); err != nil {
		suite.Missing(t, fmt.Errorf("this test needs a cgroup that limits memory: %w", err))
	}
	return []string{"sh", "-c", `echo $$ > "$0" && exec env -u GOGC -u GOMEMLIMIT "$@"`, filepath.Join(group, "cgroup.procs")}
}

func TestANodeWithDefaultSettingsWorksIn256MiB(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	const claims = 300_000
	limited := inMemoryLimit(t, 256<<20)
	c := Start(t, Options{Nodes: 1, Wrap: func(string, *Node) []string { return limited }})
	n, db := c.Nodes[0], c.Client()

	writer, err := db.Writer("catalogue", assertion.Observational, claimtest.Key("catalogue"))
	c.do(err)
	for first := 0; first < claims; first += v1.MaxBatchClaims {
		rows := make([]client.Row, v1.MaxBatchClaims)
		for i := range rows {
			rows[i] = client.Row{Subject: fmt.Sprint("item/", first+i), Predicate: "label", Value: fmt.Sprint("part", first+i)}
		}
		_, err := writer.SetMany(t.Context(), rows)
		c.do(err)
	}

	mustServe := func() {
		t.Helper()
		subject, label := fmt.Sprint("item/", claims-1), fmt.Sprint("part", claims-1)
		answer, err := db.Answer(t.Context(), client.Query{Subject: subject, Predicate: "label"})
		c.do(err)
		if answer.Text != label {
			t.Errorf("the answer is %+v", answer)
		}

		// Each step of the search index has a wait of its own, so that a slow machine has time for all of them.
		for indexed := uint64(0); indexed < answer.Index; {
			c.WaitFor("the search index advances", func() bool {
				found, err := db.Search(t.Context(), client.Search{Text: label})
				if err != nil || found.SearchIndex <= indexed {
					return false
				}
				indexed = found.SearchIndex
				return true
			})
		}
		found, err := db.Search(t.Context(), client.Search{Text: label})
		c.do(err)
		if len(found.Hits) == 0 || found.Hits[0].Subject != subject {
			t.Errorf("the search finds %+v", found.Hits)
		}
	}

	mustServe()
	if _, taken := createBackup(c, t.TempDir()); taken.AssertionCount != claims {
		t.Errorf("the backup has %d claims", taken.AssertionCount)
	}

	c.Stop(n)
	c.Restart(n)
	mustServe()

	if strings.Contains(c.Log(n), "less memory than the settings need") {
		t.Error("the node warns about its memory")
	}
}
