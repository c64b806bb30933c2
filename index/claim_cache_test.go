package index

import (
	"errors"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// cosign adds one more signature to plain(i), in the log entry after the last one.
func cosign(db *DB, i int, signer byte) error {
	batch, err := db.NewBatch()
	if err != nil {
		return err
	}
	a, index := plain(i), batch.Applied().Index+1
	a.Signatures[0].AgentID = assertion.AgentID{signer, 2}
	_, err = batch.Assert(a, a.ContentHash(), assertion.Commit{Position: assertion.Position{Index: index}, At: index}, assertion.Admission{})
	batch.SetApplied(cluster.Applied{Index: index, Term: 1, CommittedAt: index})
	return errors.Join(err, batch.Commit(), batch.Close())
}

// seqOfPlain is where fill has put plain(i), in batches of one.
func seqOfPlain(i int) seq { return newSeq(assertion.Position{Index: uint64(i + 1)}) }

func cachedClaims(c *claimCache) (claims []*cachedClaim, bytes int64) {
	for i := range c.slots {
		if held := c.slots[i].held.Load(); held != nil {
			claims, bytes = append(claims, held), bytes+held.bytes
		}
	}
	return claims, bytes
}

func TestEveryViewReadsItsOwnStateOfAClaim(t *testing.T) {
	const claims = 12
	rapid.Check(t, func(t *rapid.T) {
		must := func(err error) {
			if err != nil {
				t.Fatal(err)
			}
		}
		db, err := Open("db", Options{FS: vfs.NewMem(), MemTableBytes: 1 << 20})
		must(err)
		defer db.Close()
		room := rapid.Int64Range(0, 20_000).Draw(t, "room")
		db.claims = &claimCache{slots: make([]claimSlot, rapid.IntRange(1, 40).Draw(t, "slots"))}
		db.claims.room.Store(room)
		for i := range claims {
			must(cosign(db, i, 0))
		}
		var views []*View
		defer func() {
			for _, v := range views {
				must(v.Close())
			}
		}()
		open := func(*rapid.T) {
			v, err := db.View()
			must(err)
			views = append(views, v)
		}
		open(t)
		claim := rapid.IntRange(0, claims-1)
		t.Repeat(map[string]func(*rapid.T){
			"open a view": open,
			"co-sign":     func(t *rapid.T) { must(cosign(db, claim.Draw(t, "claim"), rapid.ByteRange(1, 8).Draw(t, "signer"))) },
			"read": func(t *rapid.T) {
				v, at := views[rapid.IntRange(0, len(views)-1).Draw(t, "view")], seqOfPlain(claim.Draw(t, "claim"))
				want, err := db.load(v.snapshot, at)
				must(err)
				for range 2 {
					got, err := v.stored(at)
					if err != nil || !reflect.DeepEqual(got, want) {
						t.Fatalf("read %+v, %v, and the snapshot has %+v", got, err, want)
					}
					got.claim.Signatures[0].Timestamp++ // as readers may
				}
			},
			"": func(t *rapid.T) {
				if _, held := cachedClaims(db.claims); held > room || held+db.claims.room.Load() != room {
					t.Fatalf("%d of %d bytes are used, and %d are said to be free", held, room, db.claims.room.Load())
				}
			},
		})
	})
}

func TestReadersBesideTheWriterSeeTheirOwnState(t *testing.T) {
	const claims = 40
	db, err := Open("db", Options{FS: vfs.NewMem(), CacheBytes: 64 << 10})
	succeed(t, err)
	defer db.Close()
	fill(t, db, 0, claims, 1, plain)
	var ended atomic.Bool
	var readers sync.WaitGroup
	for range 4 {
		readers.Go(func() {
			for !ended.Load() && !t.Failed() {
				v := openView(t, db)
				for i := range claims {
					got, err := v.stored(seqOfPlain(i))
					want, _ := db.load(v.snapshot, seqOfPlain(i))
					if err != nil || !reflect.DeepEqual(got, want) {
						t.Errorf("read %+v, %v, and the snapshot has %+v", got, err, want)
					}
				}
				succeed(t, v.Close())
			}
		})
	}
	for i := range 10 * claims {
		succeed(t, cosign(db, i%claims, byte(i/claims)))
	}
	ended.Store(true)
	readers.Wait()
}

func TestOnlyOrdinaryReadsOfSmallClaimsFillTheCache(t *testing.T) {
	db, err := Open("db", Options{FS: vfs.NewMem()})
	succeed(t, err)
	defer db.Close()
	sized := func(i int) *assertion.Assertion {
		a := plain(i)
		a.Object = assertion.Text("")
		a.Object = assertion.Text(string(make([]byte, maxCachedClaimBytes-a.Size()+i)))
		return a
	}
	fill(t, db, 0, 2, 1, sized)
	for _, step := range []struct {
		what        string
		claim, held int
		pass        bool
	}{
		{"a claim of a pass", 0, 0, true}, {"a claim that is one byte too large", 1, 0, false}, {"the largest claim", 0, 1, false},
	} {
		v := openView(t, db)
		if step.pass {
			v.pass = &pass{}
		}
		_, err := v.stored(seqOfPlain(step.claim))
		v.pass = nil
		succeed(t, errors.Join(err, v.Close()))
		if held, _ := cachedClaims(db.claims); len(held) != step.held {
			t.Errorf("after %s, the cache holds %d claims, want %d", step.what, len(held), step.held)
		}
	}
	if db.claims.get(seqOfPlain(0), db.Commits()) == nil {
		t.Error("the cache does not give back what it holds")
	}
}

func TestADeletedClaimLeavesTheCacheForGood(t *testing.T) {
	at := seqOfPlain(0)
	for name, remove := range map[string]func(*Batch) error{
		"by its key": func(b *Batch) error { return b.readable.Delete(claimKey(at), nil) },
		"by a range": func(b *Batch) error { return b.readable.DeleteRange([]byte{spaceClaim}, []byte{spaceClaim + 1}, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			db, err := Open("db", Options{FS: vfs.NewMem()})
			succeed(t, err)
			defer db.Close()
			fill(t, db, 0, 1, 1, plain)
			earlier := openView(t, db)
			defer earlier.Close()
			_, err = earlier.stored(at)
			succeed(t, err)
			b, err := db.NewBatch()
			succeed(t, err)
			succeed(t, errors.Join(remove(b), b.Commit(), b.Close()))
			if _, err := earlier.stored(at); err != nil {
				t.Errorf("the earlier view has lost the claim: %v", err)
			}
			if held, _ := cachedClaims(db.claims); len(held) > 0 {
				t.Errorf("the cache still holds %+v", held[0].claim)
			}
		})
	}
}

// A field that is added to claims must be added to copyOf, if it can be changed in place.
func TestACopyOfAClaimSharesNothing(t *testing.T) {
	var populate func(reflect.Value)
	populate = func(v reflect.Value) {
		switch v.Kind() {
		case reflect.Struct:
			for field, value := range v.Fields() {
				if field.IsExported() && field.Name != "Keys" { // a view sets that on its own copy
					populate(value)
				}
			}
		case reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			populate(v.Index(0))
		case reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
			populate(v.Elem())
		case reflect.Map, reflect.Interface:
			t.Errorf("this test cannot fill a %s", v.Type())
		default:
		}
	}
	var compare func(path string, a, b reflect.Value)
	compare = func(path string, a, b reflect.Value) {
		switch kind := a.Kind(); {
		case kind == reflect.Struct:
			for i := range a.NumField() {
				compare(path+"."+a.Type().Field(i).Name, a.Field(i), b.Field(i))
			}
		case kind != reflect.Slice && kind != reflect.Pointer || a.IsNil():
		case a.Pointer() == b.Pointer():
			t.Errorf("the copy shares %s", path)
		case kind == reflect.Slice:
			compare(path+"[0]", a.Index(0), b.Index(0))
		default:
			compare(path, a.Elem(), b.Elem())
		}
	}
	original := new(storedClaim)
	populate(reflect.ValueOf(&original.claim).Elem())
	copied := new(claimRoom).copyOf(original)
	if !reflect.DeepEqual(copied, original) {
		t.Fatalf("the copy is %+v, want %+v", copied, original)
	}
	compare("claim", reflect.ValueOf(original.claim), reflect.ValueOf(copied.claim))
}
