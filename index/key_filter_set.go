package index

import "slices"

const (
	// fingerprintsPerShard is the average at which a table is full. It then contains 3 % of all
	// other fingerprints by chance, and an insertion moves about 2 KiB.
	fingerprintsPerShard = 2048
	// leastShardBits gives the first table room for 8 million fingerprints.
	leastShardBits = 12
	// shardBitsStep makes each further table eight times as large as the one before it.
	shardBitsStep = 3
)

// fingerprintSet holds any number of evenly distributed 64-bit numbers in two bytes each. It contains
// all that were added, and a few others: about 4 % of them at 20 million, and 7 % at 100 million.
//
// It grows by adding a larger table when the last one is full. Nothing is copied or read again, so
// no insertion takes longer because the set is large.
type fingerprintSet struct {
	tables []fingerprintTable
}

// fingerprintTable chooses a shard by the first bits of a fingerprint, and stores the next 16 there, in order.
type fingerprintTable struct {
	shardBits int
	shards    [][]uint16
	count     int
}

// newFingerprintSet returns a set whose first table has room for twice the expected number.
func newFingerprintSet(expected uint64) fingerprintSet {
	shardBits := leastShardBits
	for uint64(fingerprintsPerShard)<<shardBits < 2*expected {
		shardBits++
	}
	return fingerprintSet{tables: []fingerprintTable{newFingerprintTable(shardBits)}}
}

func newFingerprintTable(shardBits int) fingerprintTable {
	return fingerprintTable{shardBits: shardBits, shards: make([][]uint16, 1<<shardBits)}
}

func (t *fingerprintTable) locate(fingerprint uint64) (shard *[]uint16, bits uint16) {
	return &t.shards[fingerprint>>(64-t.shardBits)], uint16(fingerprint >> (48 - t.shardBits))
}

func (t *fingerprintTable) contains(fingerprint uint64) bool {
	shard, bits := t.locate(fingerprint)
	_, found := slices.BinarySearch(*shard, bits)
	return found
}

func (s *fingerprintSet) contains(fingerprint uint64) bool {
	for i := range s.tables {
		if s.tables[i].contains(fingerprint) {
			return true
		}
	}
	return false
}

// len counts the fingerprints, apart from those that it seemed to contain already.
func (s *fingerprintSet) len() (n uint64) {
	for i := range s.tables {
		n += uint64(s.tables[i].count)
	}
	return n
}

func (s *fingerprintSet) add(fingerprint uint64) {
	newest := len(s.tables) - 1
	for i := range newest {
		if s.tables[i].contains(fingerprint) {
			return
		}
	}
	table := &s.tables[newest]
	shard, bits := table.locate(fingerprint)
	at, found := slices.BinarySearch(*shard, bits)
	if found {
		return
	}
	*shard = slices.Insert(*shard, at, bits)
	table.count++
	if table.count == fingerprintsPerShard*len(table.shards) {
		s.tables = append(s.tables, newFingerprintTable(table.shardBits+shardBitsStep))
	}
}
