package clustertest

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/s3test"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// writeSteadily writes about ten claims a second. The function that it returns ends that, and gives their commit times.
func (c *Cluster) writeSteadily() (stop func() map[assertion.Hash]uint64) {
	db := c.Client()
	ctx, cancel := context.WithCancel(c.t.Context())
	var writer sync.WaitGroup
	c.t.Cleanup(writer.Wait)
	written := 0
	writer.Go(func() {
		for range timing.Ticks(ctx, 100*time.Millisecond) {
			if _, err := db.Assert(ctx, claimtest.Claim(written)); err == nil { // otherwise it is sent again
				written++
			}
		}
	})

	return func() map[assertion.Hash]uint64 {
		cancel()
		writer.Wait()
		c.Write(written, 1) // whose outcome may be unknown

		times := map[assertion.Hash]uint64{}
		for _, claim := range claimtest.Claims(0, written+1) {
			stored, err := db.Get(c.t.Context(), claim.ContentHash(), client.Consistency{})
			c.do(err)
			times[claim.ContentHash()] = stored.CommittedAt
		}
		return times
	}
}

// waitRestorable waits until the newest window of a store reaches three seconds beyond both now and its beginning.
func (c *Cluster) waitRestorable(url string) {
	c.t.Helper()
	now := uint64(time.Now().Unix())
	store, err := backup.OpenStore(url, backup.Keys{})
	c.do(err)
	c.WaitFor("log backups go on", func() bool {
		all, err := backup.List(c.t.Context(), store)
		c.do(err)
		return slices.ContainsFunc(backup.Windows(all), func(w backup.Window) bool { return w.To >= max(now, w.From)+3 })
	})
}

func TestScheduledBackupsRestoreToAPointInTime(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	s3test.Start(t)
	url := "s3://" + s3test.Bucket + "/cluster"
	c := New(t, Options{Settings: map[string]string{
		"backup-url": url, "backup-interval": "6s", "backup-log-interval": "2s", "backup-keep": "100",
		"snapshot-threshold": "10", "snapshot-interval": "500ms", "trailing-logs": "2",
	}})
	key, recipient := ageKey(c, "key.txt")
	for _, n := range c.Nodes {
		n.Settings["backup-age-recipients"] = recipient
	}
	c.do(c.Cluster.Start())
	c.WaitReady()

	people := []string{"Ada Quill", "Ben Marsh"}
	var erased []assertion.Hash
	for _, name := range people {
		claim := claimtest.Claim(1_000_000)
		claim.Subject = name
		claim.Signatures = nil
		claim.Sign(claimtest.Key(0), claim.Timestamp)
		answer, err := c.Client().Assert(t.Context(), claim)
		c.do(err)
		erased = append(erased, answer.Hash)
	}

	stop := c.writeSteadily()
	c.waitRestorable(url)
	for _, name := range people {
		leader := c.Leader()
		c.Kill(leader)
		c.waitRestorable(url)
		c.Restart(leader)
		c.eraseCommand(0, "--subject", name, "--reason", "on request", "--yes")
		c.waitPurged()
		c.waitRestorable(url)
	}
	commitTimes := stop()
	c.KillAll()

	for _, n := range c.Nodes {
		delete(n.Settings, "backup-url")
	}
	offered := c.offeredTimes(url)
	for _, point := range []offeredTime{offered[1], offered[len(offered)/2], offered[len(offered)-1]} {
		c.wipe()
		c.restored(point.path, "--to-time", fmt.Sprint(point.at), "--backup-age-identity-file", key)

		var before, after []assertion.Hash
		for hash, at := range commitTimes {
			if at <= point.at {
				before = append(before, hash)
			} else {
				after = append(after, hash)
			}
		}
		t.Logf("%d claims up to %d, and %d after it", len(before), point.at, len(after))
		c.MustHold(c.Nodes[1], client.Consistency{}, before)
		c.mustLack(c.Nodes[1], slices.Concat(after, erased))
		c.KillAll()
	}
}

type offeredTime struct {
	path string
	at   uint64
}

// offeredTimes returns the whole seconds that `backup list` offers.
func (c *Cluster) offeredTimes(url string) (offered []offeredTime) {
	c.t.Helper()
	var listed []struct {
		Path string `json:"path"`
		From uint64 `json:"restorable_from"`
		To   uint64 `json:"restorable_to"`
	}
	output, _ := stemectl(c, "backup", "list", "--dir", url, "--json")
	c.do(json.Unmarshal([]byte(output), &listed))

	for _, f := range listed {
		for at := f.From; at < f.To; at++ {
			offered = append(offered, offeredTime{f.Path, at})
		}
	}
	return offered
}

func TestALogBackupThatWasNotStoredCanBeTakenAgain(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1, Settings: map[string]string{"trailing-logs": "0", "min-free-disk": "0"}})
	dir := filepath.Join(c.Dir, "backups")
	createBackup(c, dir)

	for i := range 3 {
		c.Write(i, 1)
		path, m := createBackup(c, dir, "--log-only")
		if m.Kind != backup.Log {
			t.Fatalf("log backup %d is a %s one", i, m.Kind)
		}

		c.do(os.RemoveAll(path))
		if output, exit := stemectl(c, "cluster", "snapshot"); exit != 0 {
			t.Fatalf("snapshot: exit code %d, %s", exit, output)
		}
	}
}

func TestAnUnusableBucketStopsARestoreButNotANode(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Setenv("AWS_ENDPOINT_URL_S3", "http://127.0.0.1:1/no/base") // refused before it is dialled
	t.Setenv("AWS_ACCESS_KEY_ID", "test")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "test-secret")
	c := Start(t, Options{Nodes: 1, Settings: scheduled("s3://bucket")})
	n := c.Nodes[0]
	c.WaitLog(n, 0, "the scheduled backup failed")
	c.MustHold(n, client.Consistency{}, c.Write(0, 1))

	c.KillAll()
	c.wipe()
	n.Settings["restore-from"] = "s3://bucket/" + backup.Name(time.Now())
	c.do(n.Start())
	c.WaitFor("the node has ended", func() bool { return !n.Running() })
	if n.ExitCode() == 0 {
		t.Error("a failed restore ends the node with exit code 0")
	}
}
