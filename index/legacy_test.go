package index

import (
	"bytes"
	"errors"
	"log/slog"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/assertion"
)

// tally is Support in the usual way of counting, which must not decline.
func (v *View) tally(subject, predicate string, at uint64) (*assertion.Tally, error) {
	t, ok, err := v.Support(subject, predicate, at, assertion.Counting{})
	if err == nil && !ok {
		err = errors.New("the sums do not answer")
	}
	return t, err
}

func TestTheSumsOfVersion01AreReplaced(t *testing.T) {
	for name, c := range map[string]struct {
		layout   byte
		by01     bool
		recounts uint64
	}{
		"written by 0.1":         {3, true, 1},
		"from before 0.1":        {oldestLayout, true, 1},
		"upgraded by 0.3":        {3, false, 0},
		"after going back to it": {supportLayout, false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			options := Options{FS: vfs.NewMem(), Logger: slog.New(slog.DiscardHandler)}
			db, err := Open("db", options)
			succeed(t, err)
			fill(t, db, 0, 100, 50, one)
			for _, space := range []byte(legacySpaces) {
				succeed(t, db.db.Set([]byte{space, 1}, nil, pebble.NoSync))
			}
			if c.by01 {
				succeed(t, errors.Join(db.db.Delete(keySupport, pebble.NoSync), db.db.DeleteRange([]byte{spaceSupport}, []byte{spaceSupport + 1}, pebble.NoSync)))
			}
			succeed(t, errors.Join(db.db.Set(keyLayout, []byte{c.layout}, pebble.NoSync), db.Flush(), db.Close()))

			db, err = Open("db", options)
			succeed(t, err)
			defer db.Close()
			if got := db.Commits(); got != c.recounts {
				t.Errorf("opening took %d batches, want %d", got, c.recounts)
			}
			fill(t, db, 100, 10, 10, one)
			keysRead(t, db, resolve("skeptic", 110))
			for _, space := range []byte(legacySpaces) {
				if found, err := db.hasPrefix(db.db, []byte{space}); found || err != nil {
					t.Errorf("the space %c is in use: %v", space, err)
				}
			}
			if raw, err := db.get(db.db, keyLayout); err != nil || !bytes.Equal(raw, []byte{supportLayout}) {
				t.Errorf("the layout is %x (%v), want one that version 0.1 refuses", raw, err)
			}
		})
	}
}
