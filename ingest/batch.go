package ingest

import (
	"context"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/process/tracing"
)

// Line is one claim of a batch as it was sent.
type Line struct {
	// Number is its line, or its position in an array, from 1.
	Number int
	Text   []byte
	// Canonical says that Text is for assertion.DecodeLine, and no JSON.
	Canonical bool
}

// AssertBatch stores many claims, in order. A line that is refused does not affect the others, unless
// the request has UnchangedSince. Nothing refers to the text of the lines afterwards.
func (w *Writer) AssertBatch(ctx context.Context, req Request, lines []Line) (*v1.BatchResponse, error) {
	w.verifier.enter()
	defer w.verifier.leave()
	return w.begin(ctx, req).assertBatch(lines)
}

func (w *write) assertBatch(lines []Line) (*v1.BatchResponse, error) {
	w.lines = len(lines)
	if auth.Scope(w.Key) != "" {
		w.batchSubjects = make(map[assertion.Hash]string, len(lines))
	}
	results := make([]v1.BatchResult, len(lines))
	claims := make([]*assertion.Assertion, 0, len(lines))
	indexes := make([]int, 0, len(lines)) // of claims in results
	for i, line := range lines {
		results[i].Line = line.Number
		claim, err := w.readLine(line)
		if err != nil {
			refuse(&results[i], fault.Of(err))
			continue
		}
		if w.batchSubjects != nil {
			w.batchSubjects[claim.ContentHash()] = claim.Subject
		}
		claims, indexes = append(claims, claim), append(indexes, i)
	}
	if c := w.limitCheck; c != nil && c.failed != nil {
		return nil, c.failed
	}
	claims, indexes = w.verifyLines(claims, indexes, results)
	if err := w.awaitPredecessor(); err != nil {
		return nil, err
	}
	claims, indexes, err := w.refuseMisfits(claims, indexes, results)
	if err != nil {
		return nil, err
	}
	if w.UnchangedSince != nil {
		return w.assertIfUnchanged(claims, results)
	}
	claims, indexes, err = w.refuseBlocked(claims, indexes, results)
	if err != nil {
		return nil, err
	}
	claims, indexes, err = w.refuseOtherSigners(claims, indexes, results)
	if err != nil {
		return nil, err
	}
	var index uint64
	if len(claims) > 0 {
		entries := make([]assertion.Entry, len(claims))
		for i, claim := range claims {
			entries[i] = claim
		}
		written, err := w.store(entries)
		if err != nil {
			return nil, err
		}
		index = written.Index
		for i, outcome := range written.Results {
			result := &results[indexes[i]]
			if outcome.Refused != nil {
				hash := claims[i].ContentHash()
				result.Hash = &hash
				refuse(result, fault.Of(outcome.Refused))
				continue
			}
			result.Hash = &outcome.Hash
			if f := refusal(outcome.Outcome); f != nil {
				refuse(result, f)
				continue
			}
			result.Status, result.Findings = status(outcome.Outcome), outcome.Admission.Findings
		}
	}
	claims, indexes = w.reportExpired(claims, indexes, results)
	if !w.NoHints {
		w.judgeBatch(index, claims, indexes, results)
		w.warnBatch(index, claims, indexes, results)
		w.hintBatch(index, claims, indexes, results)
		w.addOverruled(index, claims, indexes, results)
	}
	return &v1.BatchResponse{Results: results, Index: index}, nil
}

// verifyLines verifies all claims at once and keeps the good ones with their
// indexes; the others are refused in results.
func (w *write) verifyLines(claims []*assertion.Assertion, indexes []int, results []v1.BatchResult) ([]*assertion.Assertion, []int) {
	_, span := tracing.Start(w.ctx, w.config.Tracer, "verify")
	defer span.End()
	kept := 0
	for i, err := range w.verifier.verify(claims...) {
		if err != nil {
			result := &results[indexes[i]]
			hash := claims[i].ContentHash()
			result.Hash = &hash
			refuse(result, fault.Of(err))
			continue
		}
		claims[kept], indexes[kept] = claims[i], indexes[i]
		kept++
	}
	return claims[:kept], indexes[:kept]
}

func refuse(r *v1.BatchResult, f *fault.Error) {
	r.Status, r.Code, r.Field, r.Detail, r.Fix = v1.StatusRefused, f.Code, f.Field, f.Detail, f.Fix
}
