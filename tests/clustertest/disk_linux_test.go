package clustertest

import (
	"errors"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/disk"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// mountDisk makes a file system of the given size in MiB below dir.
func mountDisk(t testing.TB, dir string, size int) *disk.Disk {
	t.Helper()
	d, err := disk.Mount(dir, "disk", size)
	if errors.Is(err, disk.ErrUnable) {
		suite.Missing(t, err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// TestADiskThatHangsOrIsFull runs a cluster of which one node keeps its data on a
// small disk. Whatever becomes of that, writes go on through the others, the node
// says why it refuses, and nothing acknowledged is lost. Not parallel: what others
// write could make the disk slow enough to be taken for one that hangs.
func TestADiskThatHangsOrIsFull(t *testing.T) {
	suite.System(t, suite.Slow)
	for _, kind := range logStores {
		t.Run(kind, func(t *testing.T) { hangsOrIsFull(t, map[string]string{"log-store": kind}) })
	}
}

// hangsOrIsFull goes through all that can become of a disk with boltdb; with wal
// through what reaches a leader's log.
func hangsOrIsFull(t *testing.T, settings map[string]string) {
	t.Helper()
	const minFree, lessFree = "33554432", 16 << 20 // bytes
	size, isWAL := 160, settings["log-store"] == "wal"
	if isWAL {
		size = 320 // a segment more at each leader whose last entries are removed
	}
	settings["write-timeout"] = "4s"
	c := New(t, Options{Settings: settings})
	small := mountDisk(t, c.Dir, size)
	ill, sound := c.Nodes[0], c.Nodes[1:]
	t.Cleanup(func() { // before the cluster's own, which would wait for a frozen node
		c.do(small.Thaw())
		c.KillAll()
		c.do(small.Unmount())
	})
	ill.DataDir = filepath.Join(small.Dir, "data")
	ill.Settings["disk-timeout"], ill.Settings["min-free-disk"] = "2s", minFree
	c.do(c.Cluster.Start())
	c.WaitReady()

	single, err := client.New([]string{ill.URL}, client.WithAttempts(1))
	c.do(err)
	t.Cleanup(single.Close)
	// refuses waits until the node answers a write with a code and a reason.
	refuses := func(code, reason string) {
		t.Helper()
		var answer *client.Error
		c.WaitFor(ill.Name+" answers "+code, func() bool {
			_, err := single.Assert(t.Context(), claimtest.Claim(-1)) // the same one each time
			return errors.As(err, &answer) && answer.Code == code
		})
		if answer.Status != 503 || answer.RetryAfter == 0 || !strings.Contains(answer.Detail, reason) {
			t.Errorf("a write is refused with %d, Retry-After %v, %q; want 503 and %q", answer.Status, answer.RetryAfter, answer.Detail, reason)
		}
	}
	unready := func(reason string) {
		t.Helper()
		c.WaitFor(ill.Name+" is not ready for its disk", func() bool {
			var answer *client.Error
			if _, err := single.Ready(t.Context(), 0); !errors.As(err, &answer) {
				return false
			}
			for _, check := range answer.Checks {
				if check.Name == "disk" && !check.OK && strings.Contains(check.Detail, reason) {
					return true
				}
			}
			return false
		})
	}
	// seen waits until the others see a state of the node's disk and a leader, which
	// is that node or not.
	seen := func(state string, leads bool) {
		t.Helper()
		for _, n := range sound {
			c.WaitFor(n.Name+" sees the disk "+state, func() bool {
				s := c.Status(n)
				if s == nil || s.Leader == "" || (s.Leader == ill.Name) != leads {
					return false
				}
				for _, m := range s.Members {
					if m.Node == ill.Name {
						return m.Disk == state
					}
				}
				return false
			})
		}
	}
	// place makes the node the leader, or another one.
	place := func(leads bool) {
		t.Helper()
		heir := sound[0]
		if leads {
			heir = ill
		}
		c.WaitFor(heir.Name+" leads", func() bool {
			done, err := c.Client(sound...).ChangeCluster(t.Context(), "transfer", v1.ClusterChange{Node: heir.Name})
			return err == nil && done.Node == heir.Name
		})
		seen("ok", leads)
	}
	next, pid, stored := 1, ill.PID(), c.Write(0, 1)[0]
	recovered := func(load *writers) {
		t.Helper()
		c.WaitReady(ill)
		seen("ok", c.leaderSeenBy(sound[0]) == ill.Name)
		load.more(c, 20)
		hashes := load.end()
		next = load.next
		c.WaitEqual()
		for _, n := range c.Nodes {
			c.MustHold(n, client.Consistency{Level: "local"}, hashes)
		}
	}

	begin := func() *writers {
		load := startWriters(c, 4, next)
		load.more(c, 50)
		return load
	}

	hangs := func(leads bool) {
		place(leads)
		load := begin()
		c.do(small.Freeze())
		began := time.Now()
		seen("unavailable", false)
		load.more(c, 50)
		t.Logf("hung (leader: %v): the others went on %v later", leads, time.Since(began).Round(time.Millisecond))
		refuses(v1.CodeDiskUnavailable, "has not completed within 2s")
		if s := ScrapeMetrics(t, ill).Values; s["stemedb_disk_unavailable"] != 1 || s["stemedb_cluster_is_leader"] != 0 {
			t.Errorf("while the disk hangs, stemedb_disk_unavailable is %v and stemedb_cluster_is_leader %v", s["stemedb_disk_unavailable"], s["stemedb_cluster_is_leader"])
		}
		unready("has not completed within 2s")
		if _, err := single.Get(t.Context(), stored, client.Consistency{Level: "local"}); err != nil {
			t.Errorf("a local read while the disk hangs: %v", err)
		}
		if _, err := single.Get(t.Context(), stored, client.Consistency{}); !errors.Is(err, client.Code(v1.CodeDiskUnavailable)) {
			t.Errorf("a linearizable read while the disk hangs: %v", err)
		}
		c.do(small.Thaw())
		recovered(load)
	}
	isLow := func(leads bool) {
		place(leads)
		load := begin()
		c.do(small.Fill("most", lessFree))
		seen("low", false) // a leader hands over
		load.more(c, 50)
		if low := ScrapeMetrics(t, ill).Values["stemedb_disk_low"]; low != 1 {
			t.Errorf("stemedb_disk_low is %v on a disk below its minimum", low)
		}
		c.do(small.Free("most"))
		recovered(load)
	}
	isFull := func(leads bool) {
		place(leads)
		load := begin()
		c.WaitFor("the disk is full", func() bool { // the node may free a block meanwhile, which is enough for its probe
			c.do(small.Fill("all", 0))
			return ScrapeMetrics(t, ill).Values["stemedb_disk_unavailable"] == 1
		})
		seen("unavailable", false)
		load.more(c, 50)
		refuses(v1.CodeDiskUnavailable, syscall.ENOSPC.Error())
		unready(syscall.ENOSPC.Error())
		c.do(small.Free("all"))
		recovered(load)
	}
	if isWAL {
		hangs(true)
		isFull(true)
		return
	}
	for _, happens := range []func(leads bool){hangs, isLow, isFull} {
		happens(true)
		happens(false)
	}
	// With one voter low on space and one away, only one of three has space.
	place(false)
	c.do(small.Fill("most", lessFree))
	seen("low", false)
	c.Kill(sound[1])
	refuses(v1.CodeDiskSpaceLow, "1 of 3 voters have room")
	if refused := ScrapeMetrics(t, sound[0]).Values["stemedb_disk_writes_refused"]; refused != 1 {
		t.Errorf("stemedb_disk_writes_refused is %v on the leader that refuses", refused)
	}
	c.Restart(sound[1])
	c.do(small.Free("most"))
	c.WaitReady()
	seen("ok", false)
	hashes := c.Write(next, 10)
	c.WaitEqual()
	c.MustHold(ill, client.Consistency{Level: "local"}, hashes)
	if pid != ill.PID() || !ill.Running() {
		t.Errorf("%s did not live through it", ill.Name)
	}
}
