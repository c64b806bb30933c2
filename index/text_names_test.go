package index

import (
	"errors"
	"fmt"
	"log/slog"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestTextsAreFoundByNameWhateverVersionStoredThem(t *testing.T) {
	name, options := assertion.Hash(blake3.Sum256([]byte("page"))), Options{FS: vfs.NewMem(), Logger: slog.New(slog.DiscardHandler)}
	db, err := Open("db", options)
	succeed(t, err)
	b, err := db.NewBatch()
	succeed(t, err)
	for i, source := range []assertion.Hash{{1}, name, {1}, {2}} {
		a := &assertion.Assertion{Subject: fmt.Sprint(i), Predicate: assertion.PassagePredicate, Object: assertion.Text("words"), Confidence: 1, SourceHash: source, Timestamp: uint64(100 - i),
			SourceMetadata: fmt.Appendf(nil, `{"source":"page","text":%q}`, assertion.TextID(source))}
		if i == 2 {
			a.Predicate, a.DerivedFrom = "length", []assertion.Hash{{7}}
		}
		a.Sign(claimtest.Key("owner"), 100)
		_, err := b.Assert(a, a.ContentHash(), assertion.Commit{Position: assertion.Position{Index: 1, Offset: uint16(i)}, At: 100}, assertion.Admission{})
		succeed(t, err)
	}
	succeed(t, errors.Join(b.Commit(), b.Close()))
	for range 2 {
		v, err := db.View()
		succeed(t, err)
		for want, f := range map[string]assertion.Filter{"0123": {Source: &name}, "1": {Source: &name, OwnSource: true}, "23": {Source: &name, AsOf: new(uint64(98))}} {
			got := ""
			for cursor, more := "", true; more; more = cursor != "" {
				var page []*assertion.Claim
				page, cursor, err = v.Page(f, cursor, 1)
				succeed(t, err)
				got += page[0].Subject
			}
			if got != want {
				t.Errorf("%+v selects %s, want %s", f, got, want)
			}
		}
		if first, err := v.FirstOnSource(name); err != nil || first.Subject != "0" {
			t.Errorf("the first claim is %+v: %v", first, err)
		}
		// Version 0.3 adds no keys, and leaves those of the claims that it erases.
		succeed(t, errors.Join(v.Close(), db.db.DeleteRange([]byte{spaceText}, []byte{spaceText + 1}, pebble.NoSync),
			db.db.Set(key(spaceText, name[:], make([]byte, orderLen)), nil, pebble.NoSync), db.Flush(), db.Close()))
		db, err = Open("db", options)
		succeed(t, err)
	}
	// While only this version writes, a start leaves the list as it is, even with a key that does not belong.
	stray := key(spaceText, make([]byte, len(name)), make([]byte, orderLen))
	for i, byEarlierVersion := range []bool{false, false, true} {
		note, err := db.get(db.db, keyTextsListed)
		succeed(t, err)
		b, err := db.NewBatch()
		succeed(t, err)
		b.head.applied.Index = uint64(2 + i)
		succeed(t, errors.Join(b.Commit(), b.Close(), db.db.Set(stray, nil, pebble.NoSync)))
		if byEarlierVersion {
			succeed(t, db.db.Set(keyTextsListed, note, pebble.NoSync))
		}
		succeed(t, errors.Join(db.Flush(), db.Close()))
		db, err = Open("db", options)
		succeed(t, err)
		if _, err := db.get(db.db, stray); (err != nil) != byEarlierVersion {
			t.Errorf("start %d: %v", i+1, err)
		}
	}
	succeed(t, db.Close())
}
