package v1

import (
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// Shorten moves the results that only say that a claim is new to Created. The lines must be numbered without gaps.
func (r *BatchResponse) Shorten() {
	created, others := make([]byte, 0, len(r.Results)*hex.EncodedLen(len(assertion.Hash{}))), r.Results[:0]
	for i := range r.Results {
		result := &r.Results[i]
		remarks := len(result.Findings) + len(result.Replaced) + len(result.Warnings) + len(result.Standing)
		if result.Status == StatusCreated && remarks == 0 && result.WhyNot == nil {
			created = hex.AppendEncode(created, result.Hash[:])
		} else {
			others = append(others, *result)
		}
	}
	r.Created, r.Results = string(created), others
}

// Expand undoes Shorten, so that Results has one entry for each line.
func (r *BatchResponse) Expand() error {
	const digits = 2 * len(assertion.Hash{})
	if r.Created == "" {
		return nil
	}
	hashes, others := make([]assertion.Hash, len(r.Created)/digits), r.Results
	all, created := make([]BatchResult, len(hashes)+len(others)), r.Created
	for i := range all {
		if len(others) > 0 && (others[0].Line == i+1 || len(hashes) == 0) {
			all[i], others = others[0], others[1:]
			continue
		}
		var err error
		if hashes[0], err = assertion.ParseHash(created[:digits]); err != nil {
			return fmt.Errorf("the hash of line %d: %w", i+1, err)
		}
		all[i], hashes, created = BatchResult{Line: i + 1, Hash: &hashes[0], Status: StatusCreated}, hashes[1:], created[digits:]
	}
	for i := range all {
		if all[i].Line != i+1 || created != "" {
			return errors.New("its results and its created hashes do not make up the lines of a batch")
		}
	}
	r.Created, r.Results = "", all
	return nil
}
