package index

import (
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
)

func TestAnOrderedSpaceSharesNoTableWithAnother(t *testing.T) {
	d, err := Open(t.TempDir(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()

	for _, space := range []byte{spaceAgent, spaceClaim, spaceSupport, spaceTree, spaceAll, spaceHash, spaceSubject} {
		if err := d.db.Set(key(space, []byte("key")), nil, pebble.NoSync); err != nil {
			t.Fatal(err)
		}
	}
	if err := d.Flush(); err != nil {
		t.Fatal(err)
	}

	levels, err := d.db.SSTables()
	if err != nil {
		t.Fatal(err)
	}
	var spaces []string
	for _, table := range slices.Concat(levels...) {
		spaces = append(spaces, string([]byte{table.Smallest.UserKey[0], table.Largest.UserKey[0]}))
	}

	slices.Sort(spaces)
	if want := []string{"aa", "cc", "ee", "ff", "gg", "hx"}; !slices.Equal(spaces, want) {
		t.Errorf("the tables go from one space to another as in %q, want %q", spaces, want)
	}
}
