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

// PrepareLine is Prepare for a line of a batch, whose refusal is a result too.
func (w *Writer) PrepareLine(line Line) v1.PrepareResult {
	prepared, err := w.Prepare(line.Text)
	result := v1.PrepareResult{Line: line.Number, PrepareResponse: prepared}
	if err != nil {
		f := fault.Of(err)
		result.Code, result.Field, result.Detail, result.Fix = f.Code, f.Field, f.Detail, f.Fix
	}
	return result
}
