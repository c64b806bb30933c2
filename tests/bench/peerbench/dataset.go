package main

import (
	"encoding/json"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// record is one value, in the forms that the systems store it in.
type record struct {
	key, value string
	claim      []byte // signed, as JSON
	hash       assertion.Hash
}

// dataset is the sequence of records that every cluster receives. They are kept,
// so that each is signed once in a run.
type dataset struct {
	claim   func(i uint64) (*assertion.Assertion, error)
	records []record
}

// slice returns count records, starting at number first.
func (d *dataset) slice(first, count int) ([]record, error) {
	for i := len(d.records); i < first+count; i++ {
		claim, err := d.claim(uint64(i))
		if err != nil {
			return nil, err
		}
		encoded, err := json.Marshal(claim)
		if err != nil {
			return nil, err
		}
		text, _ := claim.Object.Text()
		d.records = append(d.records, record{
			key: fmt.Sprintf("key%09d", i), value: text, claim: encoded, hash: claim.ContentHash(),
		})
	}
	return d.records[first : first+count], nil
}
