package ingest

import (
	"context"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// ChangeKey stores an administrator's succession or revocation. The caller has checked the right to.
func (w *Writer) ChangeKey(ctx context.Context, req Request, change assertion.Entry) (*v1.AssertResponse, error) {
	write := w.begin(ctx, req)
	write.asAdmin = true
	return write.put(change)
}

// keyRefusal is the fault of an outcome that comes from the history of signing keys.
func keyRefusal(o cluster.Outcome) *fault.Error {
	switch o {
	case cluster.Revoked:
		return &fault.Error{Code: v1.CodeSigningKeyRevoked, Detail: "a key that signed this is revoked",
			Fix: "sign with its successor; if it has none, make a new key and ask an administrator to name it as the successor"}
	case cluster.Succeeded:
		return &fault.Error{Code: v1.CodeSuccessionConflict, Detail: "the key has a successor already, or the new key is part of another succession",
			Fix: "let the newest key name a new one; if you did not name the successor, have an administrator revoke the key"}
	case cluster.KeyHistoryFull:
		return &fault.Error{Code: v1.CodeSuccessionConflict, Detail: "the cluster holds as many successions and revocations as it takes from this API key, or from all together",
			Fix: "ask an administrator to make this one, or for a new API key"}
	}
	return admissionRefusal(o)
}
