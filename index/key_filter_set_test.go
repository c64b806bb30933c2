package index

import (
	"math/rand/v2"
	"testing"
)

// The set begins with a single shard, so it grows as one with 4,096 times as many fingerprints does.
func TestAFingerprintSetGrowsAndStaysSelective(t *testing.T) {
	const scale, tries = 1 << leastShardBits, 10_000
	set := fingerprintSet{tables: []fingerprintTable{newFingerprintTable(0)}}
	random := rand.New(rand.NewPCG(1, 2))
	var added []uint64
	for _, c := range []struct {
		standsFor, tables int
		mostByChance      float64
	}{
		{5_000_000, 1, 0.025},
		{20_000_000, 2, 0.045},
		{100_000_000, 3, 0.075},
		{1_000_000_000, 4, 0.11},
	} {
		for len(added) < c.standsFor/scale {
			added = append(added, random.Uint64())
			set.add(added[len(added)-1])
		}
		for _, fingerprint := range added {
			if !set.contains(fingerprint) {
				t.Fatalf("at %d, the set has lost %x", c.standsFor, fingerprint)
			}
			set.add(fingerprint) // a question is added again with each of its claims
		}
		byChance := 0
		for range tries {
			if set.contains(random.Uint64()) {
				byChance++
			}
		}
		if len(set.tables) != c.tables || float64(byChance) > c.mostByChance*tries {
			t.Errorf("at %d, %d tables contain %d of %d other fingerprints", c.standsFor, len(set.tables), byChance, tries)
		}
		bytes, longest := 0, 0
		for _, table := range set.tables {
			for _, shard := range table.shards {
				bytes += 2 * cap(shard)
				longest = max(longest, len(shard))
			}
		}
		if bytes > 3*len(added) || longest > fingerprintsPerShard*5/4 {
			t.Errorf("at %d, %d fingerprints take %d bytes, and the longest shard has %d", c.standsFor, len(added), bytes, longest)
		}
	}
}

// After a start, hashes are loaded in order. They would crowd the first shards of a table that is too small.
func TestAFingerprintSetBeginsWithRoomForWhatIsStored(t *testing.T) {
	for stored, shards := range map[uint64]int{0: 1 << 12, 4_000_000: 1 << 12, 20_000_000: 1 << 15, 100_000_000: 1 << 17} {
		if set := newFingerprintSet(stored); len(set.tables[0].shards) != shards {
			t.Errorf("for %d keys there are %d shards, want %d", stored, len(set.tables[0].shards), shards)
		}
	}
}
