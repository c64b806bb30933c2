package clustertest

import (
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestExpiryBringsWritesBackToFullDisks(t *testing.T) {
	suite.System(t, suite.Slow)
	// One compaction can rewrite all of so small an index, so the minimum must leave room for a copy of it.
	c := New(t, Options{Settings: map[string]string{
		"min-free-disk": "100663296", "log-bytes": "16777216", "memtable-bytes": "8388608", "snapshot-interval": "1s", "defense": "off",
	}})
	for _, n := range c.Nodes {
		dir := filepath.Join(c.Dir, "disk-of-"+n.Name)
		c.do(os.Mkdir(dir, 0o755))
		small := mountDisk(t, dir, 248)
		t.Cleanup(func() {
			c.KillAll()
			c.do(small.Unmount())
		})
		n.DataDir = filepath.Join(small.Dir, "data")
	}
	c.do(c.Cluster.Start())
	c.WaitReady()

	db, err := client.New(c.URLs(), client.WithAttempts(1))
	c.do(err)
	t.Cleanup(db.Close)
	writer, err := db.Writer("monitor", assertion.Observational, claimtest.Key("monitor"))
	c.do(err)

	// The values are long, so that the disks fill within a minute or two.
	random, report := rand.NewChaCha8([32]byte{}), make([]byte, 2000)
	// Claims that are dated in the same second expire together. Each round has a second of its own, so that
	// the number that stay does not depend on the speed of the machine: the first, and those of the last values.
	const devices, keptEach = 100, 15
	date := time.Now().Add(-24 * time.Hour)
	update := func() error {
		date = date.Add(time.Second)
		rows := make([]client.Row, devices)
		for i := range rows {
			_, _ = random.Read(report) // it never fails
			rows[i] = client.Row{Subject: fmt.Sprint("device/", i), Predicate: "report", Value: hex.EncodeToString(report), Timestamp: date}
		}
		_, err := writer.SetMany(t.Context(), rows)
		return err
	}

	// Compactions may still give some space back after the first refusal.
	for refusals, rounds := 0, 0; refusals < 20; rounds++ {
		switch err := update(); {
		case rounds > 5000:
			t.Fatalf("the disks do not fill; the last write gave %v", err)
		case errors.Is(err, client.Code(v1.CodeDiskSpaceLow)):
			refusals++
			time.Sleep(200 * time.Millisecond)
		case err == nil:
			refusals = 0
		}
	}
	full := c.MustStatus(c.Nodes[0]).AssertionsCount

	_, err = c.Client(c.Nodes...).SetExpiry(t.Context(), v1.ExpiryRequest{Seconds: new(uint64(10))})
	c.do(err)
	c.WaitFor("the claims have expired, and all disks have room again", func() bool {
		status := c.Status(c.Nodes[0])
		return status != nil && status.AssertionsCount <= devices*keptEach && !slices.ContainsFunc(status.Members, func(m v1.Member) bool { return m.Disk != "ok" })
	})
	c.WaitFor("a write is taken", func() bool { return update() == nil })
	c.WaitEqual()
	t.Logf("the disks were full at %d claims, and %d are left", full, c.MustStatus(c.Nodes[0]).AssertionsCount)
}
