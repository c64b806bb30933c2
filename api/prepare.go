package api

import (
	"bytes"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
)

func prepareRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/assert/prepare", access: auth.Read, scope: noSubject, handler: (*Server).prepare,
		id: "prepare", tag: tagClaims, summary: "Canonical bytes and hash to sign",
		description: "For clients without a CBOR encoder: holds the claim to everything but its signatures, normalises it, and returns the bytes that an Ed25519 signature of version 2 covers. Stores nothing. A batch, as for `/v1/assert/batch`, is answered with `results`, one for each claim.",
		body: &bodyDoc{description: "One claim, or a batch; signatures are ignored.",
			media: []string{v1.MediaJSON, v1.MediaNDJSON}, schemas: []string{"PrepareInput", ""}, example: exampleDraft},
		answers: []answerDoc{{http.StatusOK, "What to sign, and the claim to add the signature to.", v1.MediaJSON, "PrepareAnswer"}},
		codes:   slices.Concat(claimCodes(), bodyCodes(), []string{v1.CodeBatchEmpty, v1.CodeBatchTooLong}),
	}
}

// prepare is POST /v1/assert/prepare, for one claim or a batch.
func (s *Server) prepare(c *call) error {
	media, err := mediaType(c.Request(), v1.MediaJSON, v1.MediaNDJSON)
	if err != nil {
		return err
	}
	body, err := readBody(c, v1.MaxBatchBytes)
	switch {
	case err != nil:
		return err
	case media == v1.MediaNDJSON || bytes.HasPrefix(bytes.TrimSpace(body), []byte("[")):
		lines, err := splitBatch(body, media)
		if err != nil {
			return err
		}
		return s.ok(c, s.writer.PrepareBatch(lines))
	case len(body) > v1.MaxAssertBytes:
		return tooLarge(v1.MaxAssertBytes)
	}
	prepared, err := s.writer.Prepare(body)
	if err != nil {
		return err
	}
	return s.ok(c, prepared)
}
