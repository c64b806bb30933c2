package prover_test

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query/prover"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

const tile = 256

// countingView counts the leaves that are read.
type countingView struct {
	*index.View
	read *uint64
}

func (v countingView) LeafHashes(from, to uint64) ([]assertion.Hash, error) {
	*v.read += to - from
	return v.View.LeafHashes(from, to)
}

// grownViews returns a view after each of some tiles. The log's clock tells histories apart.
func grownViews(t *testing.T, id string, clock uint64, tiles int) (views []*index.View) {
	log := indextest.New(t, clock)
	b := must(log.DB.NewBatch())
	must(0, errors.Join(b.SetClusterID(id), b.Commit(), b.Close()))
	for n := range tiles {
		var entries []assertion.Entry
		for i := range tile {
			entries = append(entries, &assertion.Assertion{Subject: "s", Predicate: "p", Object: assertion.Number(float64(n*tile + i)),
				Signatures: []assertion.Signature{{AgentID: assertion.AgentID{1}, Version: assertion.SignatureV2}}})
		}
		must(log.Write(t.Context(), cluster.Caller{}, entries...))
		v := must(log.DB.View())
		t.Cleanup(func() { v.Close() })
		views = append(views, v)
	}
	return views
}

func TestTheFirstProofAfterAStartReadsFewLeaves(t *testing.T) {
	ctx, path, views := t.Context(), filepath.Join(t.TempDir(), "proofs"), grownViews(t, "c1", 1_800_000_000, 8)
	p := prover.New(sign)
	cache := p.UseCache(path, slog.Default())
	for steps, more := uint64(1), true; more; steps++ {
		var err error
		_, more, err = p.Advance(ctx, views[5], func() bool { return true })
		if changed, total := cache.Unsaved(); err != nil || changed != steps || total != steps || more != (steps < 6) {
			t.Fatalf("after %d steps, %d of %d tiles are unsaved, and more is %v: %v", steps, changed, total, more, err)
		}
	}
	must(0, cache.Save(ctx))
	if changed, _ := cache.Unsaved(); changed != 0 {
		t.Errorf("%d tiles are unsaved after a save", changed)
	}
	saved := must(os.ReadFile(path))

	for name, c := range map[string]struct {
		views   []*index.View
		damaged bool
		tiles   uint64
		logged  string
	}{
		"the same tree":             {views: views[5:6], tiles: 1},
		"a tree that has grown":     {views: views[7:], tiles: 3},
		"an index that catches up":  {views: []*index.View{views[2], views[5]}, tiles: 2},
		"a damaged file":            {views: views[5:6], damaged: true, tiles: 6, logged: "damaged"},
		"another history":           {views: grownViews(t, "c1", 1_900_000_000, 2)[1:], tiles: 3, logged: "other data"},
		"a cluster with another id": {views: grownViews(t, "c2", 1_800_000_000, 2)[1:], tiles: 3, logged: "other data"},
	} {
		must(0, os.WriteFile(path, saved, 0o600))
		if c.damaged {
			must(0, os.Truncate(path, 50))
		}
		var log strings.Builder
		var read uint64
		p := prover.New(sign)
		p.UseCache(path, slog.New(slog.NewTextHandler(&log, nil)))
		for _, v := range c.views {
			got, want := must(p.Checkpoint(ctx, countingView{v, &read})), must(prover.New(sign).Checkpoint(ctx, v))
			if got.Checkpoint.Root != want.Checkpoint.Root {
				t.Errorf("%s: the root differs from that of all leaves", name)
			}
		}
		if read != c.tiles*tile || (log.Len() > 0) != (c.logged != "") || !strings.Contains(log.String(), c.logged) {
			t.Errorf("%s: %d leaves were read and the log has %q, want %d and %q", name, read, log.String(), c.tiles*tile, c.logged)
		}
	}
}
