package api

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
)

func batchRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/assert/batch", access: auth.Write, handler: (*Server).batch,
		id: "assertBatch", tag: tagClaims, summary: "Store many signed claims",
		description: "Lines are independent: one that is refused does not touch the others. Results come in the order of the lines. At most 1000 claims and 8 MiB.",
		body: &bodyDoc{description: "One claim per line, or a JSON array of claims.", media: []string{v1.MediaNDJSON, v1.MediaJSON},
			schemas: []string{"", "AssertionInputs"}, example: "[" + exampleJSON(exampleClaim()) + "]"},
		answers: []answerDoc{{http.StatusOK, "What became of each line.", v1.MediaJSON, "BatchResponse"}},
		codes:   slices.Concat(bodyCodes(), writeCodes(), []string{assertion.CodeInvalidJSON, v1.CodeBatchEmpty, v1.CodeBatchTooLong}),
	}
}

// batch is POST /v1/assert/batch. Each line stands for itself: one that is
// refused does not touch the others. Lines are decided in order.
func (s *Server) batch(c *call) error {
	if err := c.ready(); err != nil {
		return err
	}
	s.verifier.enter()
	defer s.verifier.leave()
	buffer := s.buffer()
	defer s.release(buffer) // decoded claims share no memory with it
	lines, err := batchLines(c, buffer)
	if err != nil {
		return err
	}
	c.lines = int64(len(lines))
	results := make([]v1.BatchResult, len(lines))
	claims := make([]*assertion.Assertion, 0, len(lines))
	places := make([]int, 0, len(lines)) // of claims in results
	for i, line := range lines {
		results[i].Line = line.number
		claim, err := s.readClaim(line.text)
		if err == nil {
			err = mayStore(c, claim)
		}
		if err != nil {
			refuse(&results[i], fault.Of(err))
			continue
		}
		c.noteSourceName(claim, line.text)
		claims, places = append(claims, claim), append(places, i)
	}
	claims, places = s.verifyLines(c, claims, places, results)
	var index uint64
	if len(claims) > 0 {
		entries := make([]assertion.Entry, len(claims))
		for i, claim := range claims {
			entries[i] = claim
		}
		written, err := s.write(c, entries)
		if err != nil {
			return err
		}
		if index = written.Index; index > 0 {
			setIndex(c, index)
		}
		for i, outcome := range written.Results {
			result := &results[places[i]]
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
	s.warnBatch(c, claims, places, results)
	s.hintBatch(c, results)
	s.noteBatch(c, results)
	return s.ok(c, v1.BatchResponse{Results: results, Index: index})
}

// batchLine is one claim of a batch as it was sent.
type batchLine struct {
	number int // its line or its place in the array, from 1
	text   []byte
}

// batchLines reads the body and takes it apart by its media type.
func batchLines(c *call, buffer *bytes.Buffer) ([]batchLine, error) {
	media, err := mediaType(c.Request(), v1.MediaNDJSON, v1.MediaJSON)
	if err != nil {
		return nil, err
	}
	body, err := readBodyInto(buffer, c, v1.MaxBatchBytes)
	if err != nil {
		return nil, err
	}
	return splitBatch(body, media)
}

func splitBatch(body []byte, media string) ([]batchLine, error) {
	split := splitLines
	if media == v1.MediaJSON {
		split = splitArray
	}
	lines, err := split(body, v1.MaxBatchClaims)
	switch {
	case errors.Is(err, errTooManyLines):
		return nil, &fault.Error{Code: v1.CodeBatchTooLong, Detail: fmt.Sprintf("more than %d claims", v1.MaxBatchClaims), Fix: "send several batches"}
	case err != nil:
		return nil, err
	case len(lines) == 0:
		return nil, &fault.Error{Code: v1.CodeBatchEmpty, Detail: "there is no claim in the body", Fix: "send one claim per line, or a JSON array of claims"}
	}
	return lines, nil
}

// verifyLines verifies all claims at once and keeps the good ones with their
// places; the others are refused in results.
func (s *Server) verifyLines(c *call, claims []*assertion.Assertion, places []int, results []v1.BatchResult) ([]*assertion.Assertion, []int) {
	_, span := s.span(c, "verify")
	defer span.End()
	kept := 0
	for i, err := range s.verifier.verify(claims...) {
		if err != nil {
			result := &results[places[i]]
			hash := claims[i].ContentHash()
			result.Hash = &hash
			refuse(result, fault.Of(err))
			continue
		}
		claims[kept], places[kept] = claims[i], places[i]
		kept++
	}
	return claims[:kept], places[:kept]
}

func refuse(r *v1.BatchResult, f *fault.Error) {
	r.Status, r.Code, r.Field, r.Detail, r.Fix = v1.StatusRefused, f.Code, f.Field, f.Detail, f.Fix
}

// noteBatch counts a batch of which no line was good as a failure of its sender.
func (s *Server) noteBatch(c *call, results []v1.BatchResult) {
	for i := range results {
		if c.failure = failureOf(results[i].Code, s.kinds[results[i].Code].status); c.failure == 0 {
			return
		}
	}
}
