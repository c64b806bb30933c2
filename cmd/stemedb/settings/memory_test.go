package settings

import (
	"math"
	"testing"

	"github.com/spf13/pflag"
)

func TestOnlyDefaultsAreFittedToTheMemory(t *testing.T) {
	const mib = 1 << 20
	for name, test := range map[string]struct {
		limit           uint64
		variable        string
		cache, memTable uint64
	}{
		"no limit":                      {math.MaxInt64, "", 128 * mib, 64 * mib},
		"just enough for the defaults":  {1024 * mib, "", 128 * mib, 64 * mib},
		"a little less":                 {1024*mib - 16, "", 128*mib - 2, 64*mib - 1},
		"a small container":             {256 * mib, "", 32 * mib, 16 * mib},
		"a limit that no node can keep": {0, "", 8 * mib, 4 * mib},
		"a cache of the usual size":     {256 * mib, "STEMEDB_CACHE_BYTES=134217728", 128 * mib, 16 * mib},
		"a memtable of the usual size":  {256 * mib, "STEMEDB_MEMTABLE_BYTES=67108864", 32 * mib, 64 * mib},
		"an empty variable":             {256 * mib, "STEMEDB_CACHE_BYTES=", 32 * mib, 16 * mib},
	} {
		environ := []string{"STEMEDB_DATA_DIR=data", test.variable}
		server, err := Resolve(new(pflag.FlagSet), environ)
		if err != nil {
			t.Fatal(err)
		}

		for _, effective := range [][]Effective{server, Private("data", environ)} {
			FitToMemory(effective, test.limit)
			s, err := Build(effective)
			if err != nil {
				t.Fatal(err)
			}

			if uint64(s.Node.CacheBytes) != test.cache || s.Node.MemTableBytes != test.memTable {
				t.Errorf("%s: a cache of %d bytes, and memtables of %d", name, s.Node.CacheBytes, s.Node.MemTableBytes)
			}
		}
	}
}
