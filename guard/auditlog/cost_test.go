package auditlog

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/tests/testkit/costs"
)

// A full log must not walk over the tombstones of the entries that it has removed before.
func TestCostOfAFullLog(t *testing.T) {
	const bound = 100
	fs := vfs.NewMem()
	l := open(t, fs, bound)
	defer func() { check(t, l.Close()) }()

	age := func() {
		for range 10 * bound {
			l.Record("ann", nil)
		}
		l.flush()
	}
	measure := func(operation string, f func()) {
		before := l.steps.Load()
		f()
		costs.Check(t, operation, costs.KeysRead, float64(l.steps.Load()-before))
	}
	recordOne := func() {
		l.Record("bob", nil)
		l.flush()
	}

	age()
	measure("an entry in a full audit log", recordOne)
	measure("all 100 entries of a full audit log", func() { page(t, l, "", 0, 2*bound) })

	check(t, l.Redact(t.Context(), "1", keepAll))
	age()
	measure("an entry in a full audit log", recordOne)

	check(t, l.Close())
	l = open(t, fs, bound)
	measure("an entry in a full audit log", recordOne)
}
