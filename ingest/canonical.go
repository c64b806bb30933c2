package ingest

import (
	"context"

	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/tracing"
)

// jsonSurplus is about how much longer the JSON of a claim is than its canonical line. It is charged
// too, so that a quota lasts for about as many claims in either form.
func jsonSurplus(a *assertion.Assertion) int64 {
	const fixedFields, signature, vectorComponent, hash = 170, 150, 8, 33
	return int64(fixedFields + signature*len(a.Signatures) + vectorComponent*len(a.Vector) + hash*len(a.DerivedFrom))
}

// AllReadCanonical reports whether every member is known to read canonical lines. An older one would
// count them against the sender's circuit breaker, so clients are not invited to send them before.
func (w *Writer) AllReadCanonical(ctx context.Context) bool {
	if !w.canonical.Load() { // a format is never lowered
		_ = w.config.Open.With(trace.ContextWithSpan(ctx, tracing.None()), cluster.Consistency{Level: cluster.Local}, func(v View) error {
			w.canonical.CompareAndSwap(false, v.Format() >= assertion.StageFormat)
			return nil
		}) // without a view it stays unknown
	}
	return w.canonical.Load()
}

// readLine reads and validates the claim of a line in either form, checks it against the API key,
// and notes the name of its source.
func (w *write) readLine(line Line) (claim *assertion.Assertion, err error) {
	var source []byte
	if line.Canonical {
		if claim, source, err = assertion.DecodeLine(line.Text); err == nil {
			w.Bytes += jsonSurplus(claim)
		}
	} else {
		claim, err = assertion.DecodeJSON(line.Text)
	}
	if err == nil {
		err = w.validateClaim(claim)
	}
	if err == nil {
		err = w.mayStore(claim)
	}
	switch {
	case err != nil:
		return nil, err
	case !line.Canonical:
		w.noteSourceName(claim, line.Text)
	case len(source) > 0 && w.sourceNames[claim.SourceHash] == "":
		w.nameSource(claim.SourceHash, string(source))
	}
	return claim, nil
}
