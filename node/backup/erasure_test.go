package backup

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestHeldBackupsGoWhenPromised(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := Retention{time.Hour, rapid.IntRange(1, 5).Draw(t, "keep"), time.Duration(rapid.IntRange(0, 16).Draw(t, "within")) * time.Hour / 2}
		now, index := time.Unix(1_700_000_000, 0), uint64(0)
		var all []Found
		take := func(kind Kind, purged uint64) {
			now, index = now.Add(r.Interval), index+1
			all = append(all, Found{Name: Name(now), Metadata: &Metadata{
				Kind: kind, ClusterID: "c", FirstIndex: index, Index: index, Timestamp: now, PurgedIndex: purged,
			}})
		}
		before := rapid.SliceOfN(rapid.SampledFrom([]Kind{Full, Log}), 1, 8).Draw(t, "before")
		for _, kind := range before {
			take(kind, 0)
		}
		erased := Erased{ClusterID: "c", Index: index, At: now}
		take(Full, erased.Index)
		held := Holding(all, erased, r, now)
		if len(held) != len(before) {
			t.Fatalf("%d backups are listed, want %d", len(held), len(before))
		}
		gone := map[string]time.Time{}
		for range 12 {
			take(Full, erased.Index)
			for _, f := range surplus(all, Keep{Full: r.Full, Since: now.Add(-r.Within)}, nil) {
				gone[f.Name] = now
			}
			all = slices.DeleteFunc(all, func(f Found) bool { return !gone[f.Name].IsZero() })
		}
		for _, h := range held {
			if !h.Gone.Equal(gone[h.Name].Add(r.Interval)) {
				t.Errorf("%s was to go one interval before %v, and went at %v", h.Name, h.Gone, gone[h.Name])
			}
		}
	})
}

func TestAnAbandonedHistoryMayHoldErasedContent(t *testing.T) {
	purged := full(50)
	purged.PurgedIndex = 40
	for _, m := range []Metadata{purged, logOf(51, 60)} {
		f := Found{Metadata: &m}
		erased := Erased{ClusterID: m.ClusterID, Index: 30, At: time.Unix(int64(m.CommittedAt), 0)}
		if f.MayHold(erased) {
			t.Errorf("a %s backup from after the erasure is listed", m.Kind)
		}

		erased.At = erased.At.Add(time.Second)
		if !f.MayHold(erased) {
			t.Errorf("a %s backup with higher indexes from before the erasure is not listed", m.Kind)
		}
	}
}
