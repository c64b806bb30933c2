package ingest

import (
	"context"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/process/tracing"
)

// Assert stores one claim, given as JSON, together with the supersessions that it brings. Its
// results are like those of Put.
func (w *Writer) Assert(ctx context.Context, req Request, body []byte) (*v1.AssertResponse, error) {
	w.verifier.enter()
	defer w.verifier.leave()
	return w.begin(ctx, req).assert(body)
}

func (w *write) assert(body []byte) (*v1.AssertResponse, error) {
	claim, supersessions, err := assertion.DecodeStatementJSON(body)
	if err != nil {
		return nil, err
	}
	if err := w.validateClaim(claim); err != nil {
		return nil, err
	}
	w.noteSourceName(claim, body)
	if err := w.mayStore(claim); err != nil {
		return nil, err
	}
	err = w.verifySingle(claim)
	if w.gathering.Queued != nil {
		defer w.gathering.Queued() // the others need not wait for a claim that is refused
	}
	if err != nil {
		return nil, err
	}

	defer w.gate.backlog.noteEnd(time.Now())
	if len(supersessions) == 0 {
		return w.putClaim(claim)
	}
	w.corrected = &assertion.Correction{Claim: claim, Supersessions: supersessions}
	if err := w.corrected.Validate(); err != nil {
		return nil, err
	}
	for i, one := range supersessions {
		err := w.mayStore(one)
		if err == nil {
			err = w.validate(one)
		}
		if err != nil {
			return nil, assertion.InField(fmt.Sprintf("supersessions[%d]", i), err)
		}
	}
	if err := w.refuseMisfit(claim); err != nil {
		return nil, err
	}
	return w.correct()
}

// putClaim stores a verified claim that corrects no other.
func (w *write) putClaim(claim *assertion.Assertion) (*v1.AssertResponse, error) {
	if err := w.refuseMisfit(claim); err != nil {
		return nil, err
	}
	if !w.replaces(claim) {
		return w.put(claim)
	}

	if err := w.checkSigners(claim); err != nil {
		return nil, err
	}
	if why := w.signers.refusals[claim]; why != nil {
		return nil, otherSigner(why)
	}
	return w.put(claim)
}

// verifySingle verifies the signatures of a claim that came by itself, with its group if the gate holds it back.
func (w *write) verifySingle(claim *assertion.Assertion) error {
	group := w.gate.arrive(w.verifier.requests.Load() > 1)
	if group == nil {
		return w.traceVerification(func() error { return w.verifier.verify(claim)[0] })
	}
	_, span := tracing.Start(w.ctx, w.config.Tracer, "gather")
	w.gathering = group.gathering()
	err := group.pass(claim)
	fault.EndSpan(span, err)
	return err
}
