package v1

import "github.com/stemedb/stemedb/assertion"

// SchemaCheckRequest is the body of POST /v1/predicates/check.
//
//schema:closed
type SchemaCheckRequest struct {
	// Schemas are whole ones, in the order in which they would be stored.
	Schemas []*assertion.Schema `json:"schemas,omitempty"`
	// Strict also refuses to take a reading away, as by clearing a unit or by another type.
	Strict bool `json:"strict,omitempty"`
	// ExceptSources are sources whose claims are left out, because they get new editions together with the schemas.
	ExceptSources []assertion.Hash `json:"except_sources,omitempty"`
	// ExceptUntil leaves out what was stored up to this log index, because it was written for these schemas.
	ExceptUntil uint64 `json:"except_until,omitempty"`
}

// SchemaCheckResponse answers POST /v1/predicates/check if the schemas change nothing that is stored.
type SchemaCheckResponse struct {
	Index uint64 `json:"index"`
}
