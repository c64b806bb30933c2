package peerbench

import (
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"sync"

	"github.com/stemedb/stemedb/assertion"
)

// record is one claim, in the forms that the systems store it in.
type record struct {
	claim      *assertion.Assertion
	hash       assertion.Hash
	encoded    []byte // the signed claim as JSON
	key, value string // all that etcd stores
}

// dataset is the sequence of records that every cluster receives. They are kept,
// so that each is signed once in a run.
type dataset struct {
	claim   func(i uint64) (*assertion.Assertion, error)
	records []record
	// keys, unless it is 0, is the number of subjects. Records with the same subject are then updates of one key.
	keys int
}

// slice returns count records, starting at number first.
func (d *dataset) slice(first, count int) ([]record, error) {
	made := len(d.records)
	d.records = append(d.records, make([]record, max(0, first+count-made))...)
	errs := make([]error, runtime.GOMAXPROCS(0))
	var signers sync.WaitGroup
	for s := range errs {
		signers.Go(func() {
			for i := made + s; i < len(d.records) && errs[s] == nil; i += len(errs) {
				d.records[i], errs[s] = d.record(i)
			}
		})
	}
	signers.Wait()
	return d.records[first : first+count], errors.Join(errs...)
}

func (d *dataset) record(i int) (record, error) {
	claim, err := d.claim(uint64(i))
	if err != nil {
		return record{}, err
	}

	key := fmt.Sprintf("key%09d", i)
	if d.keys > 0 {
		key = claim.Subject
	}
	text, _ := claim.Object.Text()
	encoded, err := json.Marshal(claim)
	return record{claim: claim, hash: claim.ContentHash(), encoded: encoded, key: key, value: text}, err
}
