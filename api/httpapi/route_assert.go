package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/fault"
)

func assertRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/assert", access: auth.Write, handler: withShapeAdvice(storeBody(v1.MaxAssertBytes, assert)),
		quotingCode: v1.CodeOtherSigner,

		id: "assert", tag: tagClaims, summary: "Store one signed claim",
		description: "The claim is stored on a quorum before the answer. The same content again by the same signer answers `exists`; by another signer it answers `cosigned`. A request whose outcome is unknown may be repeated as it is. With `parent_hash` the claim is a lifecycle transition of its parent and must share a signer with it, or come with an admin key. With `supersessions`, signed ones, the claim takes the place of others: all of it is done, or nothing. What the content defence quarantines is stored, answers leave it out, and the answer is 202. If the source does not say just what was written, the answer has `counts: false` and `why_not`. " +
			"To set a value, as the SDKs' `set` does, sign the claim with `\"stemedb:complete\": true` and a new random text as `\"stemedb:event\"` in its `source_metadata`. " +
			"It then replaces all that its signer has given for that source on the question. The claims of a list have the same timestamp, and the event's text as `\"stemedb:list\"` too. " +
			"To unset, set the Reference `stemedb:unknown`. Retry with the same signed claims.",
		body: &bodyDoc{description: "The claim with its signatures.", media: []string{v1.MediaJSON}, schemas: []string{"AssertionInput"}, example: exampleJSON(exampleClaim())},
		answers: []answerDoc{
			{http.StatusCreated, "The claim is new.", v1.MediaJSON, "AssertResponse"},
			{http.StatusOK, "The claim exists, or gained a signer.", v1.MediaJSON, "AssertResponse"},
			{http.StatusAccepted, "The claim waits for a review; answers leave it out until it is approved.", v1.MediaJSON, "AssertResponse"},
		},
		codes: slices.Concat(claimCodes(), signatureCodes(), bodyCodes(), writeCodes(),
			[]string{v1.CodeNotOwner, v1.CodeParentNotFound, v1.CodeParentDiffers, v1.CodeSignatureV1Cosign, v1.CodeSignersFull, v1.CodeContentRefused,
				assertion.CodeSupersessionInvalid, v1.CodeTargetNotFound, v1.CodeFormatTooLow, v1.CodeErased, v1.CodeOtherSigner}),
	}
}

func assert(c *call, body []byte) (*v1.AssertResponse, error) {
	return c.server.writer.Assert(c.Request().Context(), c.writeRequest(), body)
}

func batchRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/assert/batch", access: auth.Write, handler: withShapeAdvice(assertBatch()),
		quotingCode: v1.CodeOtherSigner,

		id: "assertBatch", tag: tagClaims, summary: "Store many signed claims",
		description: "Without `unchanged_since`, lines are independent: one that is refused does not touch the others. Results come in the order of the lines. At most 1000 claims and 8 MiB. With the header `X-Vouch: true` and a key that may both write and review, or without authentication, the built-in rules of the content defence only flag the claims. As the header `Accept-Post` of the answer says, the claims may also be canonical bytes in `application/cbor-seq`, which is cheaper. Those are answered with `created` in the place of most results. With the header `Prefer: return=minimal`, the results have no warnings, hints or replaced values, and do not say whether a claim counts.",
		params: []paramDoc{
			{in: inQuery, name: "after", schema: hashSchema,
				description: "The hash of a claim that is being stored by another request. The batch is checked at once, but stored only after that claim."},
			{in: inQuery, name: "after_index", schema: `{"type":"integer","minimum":0}`,
				description: "With `after`, the log index of an earlier answer. If that claim was stored up to this index, or does not arrive in time, the batch is refused."},
			{in: inQuery, name: "standing", schema: `{"type":"boolean","default":false}`,
				description: "Name the denials and announced periods that complete claims leave in place. Nodes that do not know complete claims refuse this parameter."},
			{in: inQuery, name: "unchanged_since", schema: `{"type":"integer","minimum":0}`,
				description: "The log index of a read or of a conditional write. The claims are then stored together or not at all, and only if nothing has changed since what their signer says for their source on their questions. With 0, the signer must have said nothing there. Each needs an event id, and must count. At most 512 claims and 256 KiB."},
			{in: inQuery, name: "cluster_id", schema: `{"type":"string","minLength":1}`,
				description: "The cluster that `unchanged_since` is from. Any other cluster, such as a restored one, refuses the write. The header `X-Stemedb-Cluster` does the same."},
		},
		body: &bodyDoc{description: "One claim per line, a JSON array of claims, or a CBOR sequence with an array for each claim: its signed record as a byte string, and the text of its source, which may be empty.",
			media: []string{v1.MediaNDJSON, v1.MediaJSON, v1.MediaClaims}, schemas: []string{"", "AssertionInputs", ""}, example: "[" + exampleJSON(exampleClaim()) + "]"},
		answers: []answerDoc{{http.StatusOK, "What became of each line.", v1.MediaJSON, "BatchResponse"}},
		codes: slices.Concat(batchCodes(), claimCodes(), signatureCodes(), // under a condition, the code of a line is that of the request
			[]string{assertion.CodeHashInvalid, v1.CodeInvalidParameter, v1.CodeMissingParameter, v1.CodeTargetNotFound, v1.CodeFormatTooLow,
				v1.CodeChangedSince, v1.CodeWouldNotCount, v1.CodeOtherSigner, v1.CodeErased}),
	}
}

// batchCodes are those of every route that stores the lines of its body.
func batchCodes() []string {
	return slices.Concat(bodyCodes(), writeCodes(), []string{assertion.CodeInvalidJSON, assertion.CodeRecordInvalid, v1.CodeBatchEmpty, v1.CodeBatchTooLong})
}

// assertBatch makes the handler of batches of claims, which offers to take canonical bytes.
func assertBatch() handler {
	store := storeBatch(assertLines, v1.MediaClaims)
	accepted := []string{v1.MediaNDJSON + ", " + v1.MediaJSON + ", " + v1.MediaClaims}
	return func(s *Server, c *call) error {
		c.Response().Header()[v1.HeaderAcceptPost] = accepted
		return store(s, c)
	}
}

// storeBatch makes the handler of a route that stores the lines of its body, which is JSON or of a further media type.
func storeBatch(store func(*ingest.Writer, context.Context, ingest.Request, []ingest.Line) (*v1.BatchResponse, error), further ...string) handler {
	accepted := append([]string{v1.MediaNDJSON, v1.MediaJSON}, further...)
	return func(s *Server, c *call) error {
		if err := c.ready(); err != nil {
			return err
		}
		after := c.query.predecessor()
		standing := c.query.flag("standing", false)
		var unchangedSince *uint64
		if c.query.Has("unchanged_since") {
			unchangedSince = new(uint64(c.query.number("unchanged_since", 0, 0, math.MaxInt)))
		}
		if c.query.err != nil {
			return c.query.err
		}
		buffer := s.buffer()
		defer s.release(buffer) // decoded entries share no memory with it
		lines, err := batchLines(c, buffer, accepted)
		if err != nil {
			return err
		}
		s.batchLines.Add(int64(len(lines)))
		defer s.batchLines.Add(-int64(len(lines)))
		request := c.writeRequest()
		request.After = after
		request.Standing = standing
		request.UnchangedSince = unchangedSince
		answer, err := store(s.writer, c.Request().Context(), request, lines)
		c.showQuota()
		if err != nil {
			return err
		}
		if answer.Index > 0 {
			setIndex(c, answer.Index)
		}
		s.noteBatch(c, answer.Results)
		if lines[0].Canonical {
			answer.Shorten()
		}
		return s.ok(c, answer)
	}
}

// predecessor reads which claim a batch must follow, and returns nil if it names none.
func (q *queryString) predecessor() *ingest.Predecessor {
	claim := q.hash("after")
	switch {
	case claim == nil && q.Has("after_index"):
		q.refuse(missing("after", "give the hash of the claim that the batch follows, or remove after_index"))
	case claim == nil:
	case !q.Has("after_index"):
		q.refuse(missing("after_index", "give the index of an answer from before that claim was sent"))
	default:
		index, err := strconv.ParseUint(q.Get("after_index"), 10, 64)
		if err != nil {
			q.refuse(fault.Invalid("after_index", "not a log index", "give the index of an earlier answer"))
		}
		return &ingest.Predecessor{Claim: *claim, EarlierIndex: index}
	}
	return nil
}

// batchLines reads the body and takes it apart by its media type.
func batchLines(c *call, buffer *bytes.Buffer, accepted []string) ([]ingest.Line, error) {
	media, err := mediaType(c.Request(), accepted...)
	if err != nil {
		return nil, err
	}
	body, err := readRecords(buffer, c)
	if err != nil {
		return nil, err
	}
	return splitBatch(body, media)
}

func splitBatch(body []byte, media string) ([]ingest.Line, error) {
	split := splitLines
	switch media {
	case v1.MediaJSON:
		split = splitArray
	case v1.MediaClaims:
		split = splitCanonical
	}
	lines, err := split(body, v1.MaxBatchClaims)
	switch {
	case errors.Is(err, errTooManyLines):
		return nil, &fault.Error{Code: v1.CodeBatchTooLong, Detail: fmt.Sprintf("more than %d entries", v1.MaxBatchClaims), Fix: "send several batches"}
	case err != nil:
		return nil, err
	case len(lines) == 0:
		return nil, &fault.Error{Code: v1.CodeBatchEmpty, Detail: "there is no entry in the body", Fix: "send one on each line, or a JSON array of them"}
	}
	return lines, nil
}

// noteBatch counts a batch of which no line was good as a failure of its sender.
func (s *Server) noteBatch(c *call, results []v1.BatchResult) {
	for i := range results {
		c.failure = s.failureOf(c, results[i].Code)
		if c.failure == 0 {
			return
		}
	}
}

func prepareRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/assert/prepare", access: auth.Read, writeOnly: noValues, scope: noSubject, handler: withShapeAdvice((*Server).prepare),
		id: "prepare", tag: tagClaims, summary: "Canonical bytes and hash to sign",
		description: "For clients without a CBOR encoder: checks everything about the claim but its signatures, normalises it, and returns the bytes that an Ed25519 signature of version 2 covers. Stores nothing. A batch, as for `/v1/assert/batch`, is answered with `results`, one for each claim.",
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
	body, err := readRecords(new(bytes.Buffer), c)
	switch {
	case err != nil:
		return err
	case media == v1.MediaNDJSON || bytes.HasPrefix(bytes.TrimSpace(body), []byte("[")):
		lines, err := splitBatch(body, media)
		if err != nil {
			return err
		}
		s.sendPrepared(c, lines)
		return nil
	case len(body) > v1.MaxAssertBytes:
		return tooLarge(v1.MaxAssertBytes)
	}
	prepared, err := s.writer.Prepare(body)
	if err != nil {
		return err
	}
	return s.ok(c, prepared)
}

// sendPrepared answers with a v1.PrepareBatchResponse. It sends the results as it makes them,
// because together they can be several times as large as the request.
func (s *Server) sendPrepared(c *call, lines []ingest.Line) {
	begin(c, v1.MediaJSON)
	buffer := s.buffer()
	defer s.release(buffer)
	encoder := json.NewEncoder(buffer)
	encoder.SetEscapeHTML(false)
	buffer.WriteString(`{"results":[`)
	advised := false
	for i, line := range lines {
		if i > 0 {
			buffer.WriteByte(',')
		}
		result := s.writer.PrepareLine(line)
		if !advised && isShapeError(result.Code) {
			result.Fix += shapeAdvice
			advised = true
		}
		if err := encoder.Encode(result); err != nil {
			s.config.Logger.Error("a prepared claim cannot be encoded", "request_id", c.id, "line", line.Number, "error", err)
			panic(http.ErrAbortHandler) // the status has been sent, so only a broken connection can tell the client
		}
		buffer.Truncate(buffer.Len() - len("\n"))
		if buffer.Len() < maxPooledBuffer/4 {
			continue
		}
		if _, err := buffer.WriteTo(c.Response()); err != nil {
			return // the client has left
		}
	}
	buffer.WriteString("]}\n")
	_, _ = buffer.WriteTo(c.Response())
}
