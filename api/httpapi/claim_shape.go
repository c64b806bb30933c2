package httpapi

import (
	"context"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/fault"
)

// shapeAdvice follows the fix of an error of shape. A decoder reports one fault at a time, so somebody
// who writes a claim by hand would otherwise need a request for each field, and hear of signing last.
const shapeAdvice = `. A valid claim, before it is signed, is {"subject":"kettle","predicate":"price","object":{"type":"Number","value":25},` +
	`"confidence":1,"source_class":"Observational","source":"price list","timestamp":1735689600}. ` +
	`POST /v1/assert/prepare takes that, and returns the bytes to sign and the claim to add the signature to`

// isShapeError reports whether a code says that a body does not have the form of a signed claim.
func isShapeError(code string) bool {
	switch code {
	case v1.CodeUnsupportedMediaType, v1.CodeBatchEmpty, assertion.CodeInvalidJSON,
		assertion.CodeUnknownField, assertion.CodeDuplicateField, assertion.CodeMissingField, assertion.CodeInvalidField,
		assertion.CodeObjectInvalid, assertion.CodeSourceClassInvalid, assertion.CodeHashInvalid, assertion.CodeUnsigned:
		return true
	}
	return false
}

// withShapeAdvice adds shapeAdvice to the refusals of a route whose body holds claims.
func withShapeAdvice(next handler) handler {
	return func(s *Server, c *call) error {
		err := next(s, c)
		if err == nil || c.query.err != nil {
			return err
		}

		refusal := *fault.Of(err)
		if !isShapeError(refusal.Code) || refusal.Fix == ingest.FixOfMisfit {
			return err
		}
		refusal.Fix += shapeAdvice
		return &refusal
	}
}

// assertLines stores a batch. Only its first error of shape gets shapeAdvice, so that the answer stays small.
func assertLines(w *ingest.Writer, ctx context.Context, req ingest.Request, lines []ingest.Line) (*v1.BatchResponse, error) { //nolint:revive // storeBatch takes a method of Writer
	answer, err := w.AssertBatch(ctx, req, lines)
	if err != nil {
		return nil, err
	}

	first := slices.IndexFunc(answer.Results, func(r v1.BatchResult) bool { return isShapeError(r.Code) && r.Fix != ingest.FixOfMisfit })
	if first >= 0 {
		answer.Results[first].Fix += shapeAdvice
	}
	return answer, nil
}
