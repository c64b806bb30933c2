package ingest

import (
	"encoding/hex"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
)

// Prepare validates and normalises a claim, and returns the bytes that a signature must cover. It
// ignores signatures and stores nothing.
func (w *Writer) Prepare(text []byte) (*v1.PrepareResponse, error) {
	claim, err := w.readClaim(text)
	if err != nil {
		return nil, err
	}
	claim.Signatures = []assertion.Signature{} // in JSON [], for the client to fill
	hash := claim.ContentHash()
	return &v1.PrepareResponse{
		Hash: hash, Content: hex.EncodeToString(claim.ContentBytes()),
		Sign: hex.EncodeToString(hash[:]), Assertion: *claim,
	}, nil
}

// PrepareBatch is Prepare for each line of a batch.
func (w *Writer) PrepareBatch(lines []Line) v1.PrepareBatchResponse {
	results := make([]v1.PrepareResult, len(lines))
	for i, line := range lines {
		var err error
		r := &results[i]
		r.Line = line.Number
		if r.PrepareResponse, err = w.Prepare(line.Text); err != nil {
			f := fault.Of(err)
			r.Code, r.Field, r.Detail, r.Fix = f.Code, f.Field, f.Detail, f.Fix
		}
	}
	return v1.PrepareBatchResponse{Results: results}
}
