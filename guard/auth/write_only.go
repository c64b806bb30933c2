package auth

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
)

// RefuseRead is the refusal of a read by a write-only API key.
func RefuseRead(key *assertion.APIKey) error {
	return &fault.Error{Code: v1.CodeForbidden, Detail: Holder(key) + " is write-only, so it reads only the claims and imports of the sources that it lists",
		Fix: "name such a source, or have an administrator let the key read all sources: stemectl keys update " + key.ID + " --allow-reads"}
}
