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
	"github.com/stemedb/stemedb/ingest"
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

func (s *Server) batch(c *call) error {
	if err := c.ready(); err != nil {
		return err
	}
	buffer := s.buffer()
	defer s.release(buffer) // decoded claims share no memory with it
	lines, err := batchLines(c, buffer)
	if err != nil {
		return err
	}
	answer, err := s.writer.AssertBatch(c.bounded(), c.writeRequest(), lines)
	c.showQuota()
	if err != nil {
		return err
	}
	if answer.Index > 0 {
		setIndex(c, answer.Index)
	}
	s.noteBatch(c, answer.Results)
	return s.ok(c, answer)
}

// batchLines reads the body and takes it apart by its media type.
func batchLines(c *call, buffer *bytes.Buffer) ([]ingest.Line, error) {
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

func splitBatch(body []byte, media string) ([]ingest.Line, error) {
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

// noteBatch counts a batch of which no line was good as a failure of its sender.
func (s *Server) noteBatch(c *call, results []v1.BatchResult) {
	for i := range results {
		if c.failure = failureOf(results[i].Code, s.kinds[results[i].Code].status); c.failure == 0 {
			return
		}
	}
}
