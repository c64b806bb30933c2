package index

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// A client may send a claim again while it is being erased.
func TestSignersOfAClaimThatIsBeingErased(t *testing.T) {
	const claims, readers = 200, 4
	db := stocked(t, claims)
	var target atomic.Pointer[assertion.Assertion]
	target.Store(one(0))
	var reading sync.WaitGroup
	defer reading.Wait()
	defer target.Store(nil)
	for range readers {
		reading.Go(func() {
			for claim := target.Load(); claim != nil; claim = target.Load() {
				if _, err := db.Signers(claim); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for i := range claims {
		claim := one(i)
		target.Store(claim)
		b, err := db.NewBatch()
		if err != nil {
			t.Fatal(err)
		}
		e := &assertion.Erasure{ID: fmt.Sprint(i), Claims: []assertion.Hash{claim.ContentHash()}}
		at := assertion.Commit{Position: assertion.Position{Index: uint64(claims + i)}}
		if err := errors.Join(b.erase(e, at), b.Commit(), b.Close()); err != nil {
			t.Fatal(err)
		}
		if signers, err := db.Signers(claim); err != nil || len(signers) > 0 {
			t.Fatalf("erased claim %d has the signers %v, error %v", i, signers, err)
		}
	}
}
