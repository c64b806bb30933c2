package recovery

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// withClaims returns a cluster that has the claims 0 to 3.
func withClaims(t *testing.T) *expiring {
	c := newExpiring(t, 1000)
	t.Cleanup(func() { _ = c.state.Close() })
	for i := range 4 {
		c.write(claimtest.Claim(i))
	}
	return c
}

func (c *expiring) eraseClaim(i int) {
	c.clock++
	c.erase(erasure.Request{Claims: []assertion.Hash{claimtest.Claim(i).ContentHash()}})
}

// backUp adds a full backup to a folder.
func (c *expiring) backUp(dir string) string {
	state, err := c.state.Copy(0)
	succeed(c.t, err)
	content := OfState(state)
	defer content.Close()

	taken, err := backup.TakeFull(backup.Folder(dir), func(_ backup.Request, sink backup.Sink) (*backup.Metadata, error) {
		return content.WriteTo(c.t.Context(), sink, backup.Options{})
	})
	succeed(c.t, err)
	return taken.Path
}

// mustHold compares which of the claims 0 to 3 a cluster has.
func (c *expiring) mustHold(want ...int) {
	c.t.Helper()
	var held []int
	c.read(func(v *index.View) {
		for i := range 4 {
			if _, err := v.Get(claimtest.Claim(i).ContentHash()); err == nil {
				held = append(held, i)
			}
		}
	})
	if !slices.Equal(held, want) {
		c.t.Errorf("it holds the claims %v, want %v", held, want)
	}
}

func restoredUntilTheEnd(t *testing.T, r RestoreRequest) (*expiring, Restored) {
	t.Helper()
	c, out := restoredNode(t, r)
	t.Cleanup(func() { _ = c.state.Close() })
	return c, out
}

func mustStopAndName(t *testing.T, r RestoreRequest, name string) {
	t.Helper()
	cfg := testConfig(t.TempDir())
	_, err := Restore(t.Context(), cfg, r)
	if left := namesIn(t, cfg.DataDir); !errors.Is(err, ErrDoubtfulErasures) || !strings.Contains(err.Error(), "--skip-erasures "+name) || len(left) > 1 {
		t.Errorf("%v, which should name %s; it has left %v", err, name, left)
	}
}

func TestEachLineOfRestoresKeepsItsErasuresAndItsIndexes(t *testing.T) {
	dir, origin := t.TempDir(), withClaims(t)
	first := origin.backUp(dir)
	origin.eraseClaim(0)
	origin.backUp(dir)

	// Twice from one backup.
	staging, one := restoredUntilTheEnd(t, RestoreRequest{Path: first})
	staging.mustHold(1, 2, 3)
	staging.eraseClaim(1)
	staging.backUp(dir)

	mustStopAndName(t, RestoreRequest{Path: first}, one.ClusterID)
	mustStopAndName(t, RestoreRequest{Path: first, ErasuresFrom: []string{dir}}, one.ClusterID)
	accepting, _ := restoredUntilTheEnd(t, RestoreRequest{Path: first, AcceptErasures: []string{one.ClusterID}})
	accepting.mustHold(2, 3)

	skip := []string{one.ClusterID}
	production, two := restoredUntilTheEnd(t, RestoreRequest{Path: first, SkipErasures: skip})
	production.mustHold(1, 2, 3)
	second := production.backUp(dir)
	production.eraseClaim(2)
	production.backUp(dir)

	// A restored cluster is restored.
	last, three := restoredUntilTheEnd(t, RestoreRequest{Path: second, SkipErasures: skip})
	last.mustHold(1, 3)

	skipped := last.state.SkippedRanges()
	if len(skipped) != 2 || skipped[0].ClusterID != "c1" || skipped[1].ClusterID != two.ClusterID {
		t.Fatalf("the skipped ranges are %+v", skipped)
	}
	for name, lost := range map[string]uint64{"the origin": origin.state.AppliedIndex(), "staging": staging.state.AppliedIndex(), "production": production.state.AppliedIndex()} {
		if skipped.Check(lost) == nil {
			t.Errorf("the last index of %s, %d, is in none of the skipped ranges %+v", name, lost, skipped)
		}
	}
	if err := skipped.Check(two.Point, two.Continues, three.Point, three.Continues); err != nil {
		t.Errorf("an index that was kept: %v", err)
	}
}

func TestAnotherClustersErasureThatRemovesNothingIsLeftOut(t *testing.T) {
	dir, ours, theirs := t.TempDir(), withClaims(t), newCluster(t, "c2", 1000)
	theirs.write(claimtest.Claim(9))
	theirs.eraseClaim(9)
	theirs.backUp(dir)
	succeed(t, theirs.state.Close())

	_, digest, _ := ours.state.Current()
	if _, out := restoredUntilTheEnd(t, RestoreRequest{Path: ours.backUp(dir)}); out.Erasures != 0 || out.Digest != digest {
		t.Errorf("%+v, want the digest %s", out, digest)
	}
}

func TestAnUnreadableListStopsARestoreUnlessItIsCovered(t *testing.T) {
	for _, file := range []string{"erasures-000000.bin", backup.MetadataName} {
		t.Run(file, func(t *testing.T) {
			dir, c := t.TempDir(), withClaims(t)
			first := c.backUp(dir)
			c.eraseClaim(0)
			damaged := c.backUp(dir)
			succeed(t, os.WriteFile(filepath.Join(damaged, file), []byte("rot"), 0o600))

			mustStopAndName(t, RestoreRequest{Path: first}, filepath.Base(damaged))
			without, _ := restoredUntilTheEnd(t, RestoreRequest{Path: first, SkipErasures: []string{filepath.Base(damaged)}})
			without.mustHold(0, 1, 2, 3)

			c.eraseClaim(1)
			newest := c.backUp(dir)
			for _, path := range []string{first, newest} {
				covered, _ := restoredUntilTheEnd(t, RestoreRequest{Path: path})
				covered.mustHold(2, 3)
			}
		})
	}
}

func TestOneChoiceSkipsEveryCopyForStagingAndNothingOfProduction(t *testing.T) {
	dir, production := t.TempDir(), withClaims(t)
	first := production.backUp(dir)
	production.eraseClaim(0)
	production.backUp(dir)

	// The first copy was made without the choice, and the later ones as its error says.
	cfg := testConfig(filepath.Join(t.TempDir(), "staging"))
	nightly := RestoreRequest{Path: first, Replace: true}
	var unmarked string
	for night := range 3 {
		out, err := Restore(t.Context(), cfg, nightly)
		if night == 1 {
			if !errors.Is(err, ErrDoubtfulErasures) || !strings.Contains(err.Error(), "--skip-erasures "+unmarked+",staging ") {
				t.Fatalf("the second night: %v", err)
			}
			nightly.SkipErasures = []string{unmarked, stagingChoice}
			out, err = Restore(t.Context(), cfg, nightly)
		}
		succeed(t, err)
		unmarked = cmp.Or(unmarked, out.ClusterID)

		staging := &expiring{t: t, cfg: cfg}
		staging.state, err = cfg.openState()
		succeed(t, err)
		staging.mustHold(1, 2, 3)
		staging.eraseClaim(1)
		staging.backUp(dir)
		staging.read(func(v *index.View) {
			erased, err := ErasuresOf(v, 0)
			succeed(t, err, erased.Save(cfg.DataDir))
		})

		logs, err := cfg.openLog()
		succeed(t, err)
		succeed(t, logs.SetUint64([]byte(raftlog.KeyStarts), 1), logs.Close(), staging.state.Close())
	}

	// A restore of production is asked about the copies, and its successor is never taken for one.
	mustStopAndName(t, RestoreRequest{Path: first, SkipErasures: []string{unmarked}}, "")
	successor, out := restoredUntilTheEnd(t, RestoreRequest{Path: production.backUp(t.TempDir())})
	successor.eraseClaim(2)
	successor.backUp(dir)
	mustStopAndName(t, nightly, out.ClusterID)
}

func TestProductionIsNotReplacedByACopyForStaging(t *testing.T) {
	r := RestoreRequest{Path: withClaims(t).backUp(t.TempDir()), Replace: true, SkipErasures: []string{stagingChoice}}
	_, out := restoredUntilTheEnd(t, r)
	dir := t.TempDir()
	_, err := identity.Create(dir, identity.Identity{NodeID: "n1", ClusterID: out.From})
	succeed(t, err)

	for _, when := range []string{"before", "after"} {
		if _, err := Restore(t.Context(), testConfig(dir), r); err == nil || !strings.Contains(err.Error(), "never for production") {
			t.Errorf("%s its data is set aside: %v", when, err)
		}
		_, err = SetAside(dir)
		succeed(t, err)
	}
}

func TestAFolderIsNoCopyForStagingByItsName(t *testing.T) {
	first := withClaims(t).backUp(t.TempDir())
	for _, name := range []string{"staging", "db-staging"} {
		folder := filepath.Join(t.TempDir(), name)
		succeed(t, os.Mkdir(folder, 0o700), os.WriteFile(filepath.Join(folder, erasuresFile), []byte("rot"), 0o600))

		r := RestoreRequest{Path: first, ErasuresFrom: []string{folder}, SkipErasures: []string{stagingChoice}}
		mustStopAndName(t, r, name+"/")
		r.SkipErasures = append(r.SkipErasures, name+"/")
		restoredUntilTheEnd(t, r)
	}
}
