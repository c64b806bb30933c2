package index

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2"
)

func TestCompactingInPartsDropsAllDeletedKeys(t *testing.T) {
	const tables, keysInTable, valueBytes = 6, 50, 1000
	db := newLedger(t).db
	keyOf := func(i int) []byte { return fmt.Appendf([]byte{0xfe}, "%04d", i) }

	random, value := rand.NewChaCha8([32]byte{}), make([]byte, valueBytes)
	for i := range tables * keysInTable {
		_, _ = random.Read(value) // it never fails
		succeed(t, db.db.Set(keyOf(i), value, pebble.NoSync))
		if (i+1)%keysInTable == 0 {
			succeed(t, db.db.Compact(t.Context(), keyOf(i+1-keysInTable), keyOf(i), false))
		}
	}
	for i := range tables * keysInTable {
		if i%keysInTable > 0 {
			succeed(t, db.db.Delete(keyOf(i), pebble.NoSync))
		}
	}
	succeed(t, db.snapshots.publish(db.db, db.writer.head, db.commits.Add(1)))
	succeed(t, db.Flush())

	var from []byte
	for more := true; more; more = from != nil {
		next, err := db.CompactFrom(t.Context(), from, 1)
		succeed(t, err)
		from = next
	}

	if left := LiveBytes(db.Metrics()); left > keysInTable*valueBytes {
		t.Errorf("%d bytes are left of %d keys", left, tables)
	}
	for i := range tables {
		_, err := db.get(db.db, keyOf(i*keysInTable))
		succeed(t, err)
	}
}
