package schemachange

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/descriptions"
	"github.com/stemedb/stemedb/query"
)

// Check refuses valid schemas that would change what is stored. The refusal has the code predicate_invalid.
func Check(r query.Reader, req v1.SchemaCheckRequest) (*v1.SchemaCheckResponse, error) {
	moves, err := descriptions.Moves(req.Schemas, r.Descriptions)
	if err != nil {
		return nil, err
	}

	c := checker{Reader: r, strict: req.Strict, exceptUntil: req.ExceptUntil, exceptSources: map[assertion.Hash]bool{}}
	for _, source := range req.ExceptSources {
		c.exceptSources[source] = true
	}

	for _, m := range moves {
		if err := c.checkValues(m); err != nil {
			return nil, err
		}
		if err := c.checkEditions(m); err != nil {
			return nil, err
		}
	}
	return &v1.SchemaCheckResponse{Index: r.Index()}, nil
}

// checker has the parts of a v1.SchemaCheckRequest that hold for all its schemas.
type checker struct {
	query.Reader
	strict        bool
	exceptUntil   uint64
	exceptSources map[assertion.Hash]bool
}
