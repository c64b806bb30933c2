package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

const batchPath = "/v1/assert/batch"

// RequestBytes is the size at which batches are split. A node takes more, but wants a whole request
// within 30 seconds, and this much needs 8 of them at 1 Mbit/s.
const RequestBytes = 1 << 20

// Assert stores a signed claim. An answer with the status `exists` is a success
// too: the claim was there, or an earlier try of this call stored it.
func (c *Client) Assert(ctx context.Context, a *assertion.Assertion) (*v1.AssertResponse, error) {
	body, err := json.Marshal(a)
	if err != nil {
		return nil, fmt.Errorf("encode the claim: %w", err)
	}
	return c.AssertJSON(ctx, body)
}

// AssertJSON stores a signed claim that is encoded already.
func (c *Client) AssertJSON(ctx context.Context, body []byte) (*v1.AssertResponse, error) {
	result, err := exchange[v1.AssertResponse](ctx, c, call{method: http.MethodPost, path: "/v1/assert", contentType: v1.MediaJSON, body: body}, nil)
	if err != nil {
		return nil, err
	}

	c.warnings.note(ctx, result.WhyNot, result.Warnings)
	return result, nil
}

// AssertBatch stores signed claims in their order, in as many requests as the limits need.
// The results are in the order of the claims, numbered from 1; each claim is
// accepted or refused by itself, so that an answer without an error may hold refusals. An
// error means that the claims it names and those after them may not have been
// stored; the results up to there are returned with it.
func (c *Client) AssertBatch(ctx context.Context, claims []*assertion.Assertion) (*v1.BatchResponse, error) {
	return c.AssertBatchWithSources(ctx, claims, nil)
}

// AssertBatchWithSources is AssertBatch that also sends the texts that the source
// hashes were made from, as AssertWithSource does for one claim.
func (c *Client) AssertBatchWithSources(ctx context.Context, claims []*assertion.Assertion, sources map[assertion.Hash]string) (*v1.BatchResponse, error) {
	batch, err := c.assertBatch(ctx, claims, sources, true)
	c.warnings.noteBatch(ctx, batch)
	return batch, err
}

func (c *Client) assertBatch(ctx context.Context, claims []*assertion.Assertion, sources map[assertion.Hash]string, prove bool) (_ *v1.BatchResponse, err error) {
	var media string
	var lines [][]byte
	all, canonical := &v1.BatchResponse{}, false
	for at := 0; at < len(claims); {
		if now := c.form.canonical(); lines == nil || now != canonical {
			canonical = now
			if media, lines, err = encodeBatch(claims, sources, canonical); err != nil {
				return nil, err
			}
		}
		end := chunk(lines, at)
		part, err := c.postLines(ctx, media, lines[at:end])
		if media == v1.MediaClaims && turnsAway(err) {
			c.form.refused.Store(true)
			continue
		}
		if err == nil && prove {
			err = c.proveAgain(ctx, claims[at:end], sources, part)
		}
		if err != nil {
			return all, fmt.Errorf("claims %d to %d: %w", at+1, end, err)
		}
		for i := range part.Results {
			part.Results[i].Line = at + i + 1
		}
		if at == 0 {
			all = part
		} else {
			all.Results, all.Index = append(all.Results, part.Results...), max(all.Index, part.Index)
		}
		at = end
	}
	return all, nil
}

// proveAgain sends the claims of a batch again whose proof of work was good for
// nothing any more when the cluster applied them, as after an answer that was
// lost.
func (c *Client) proveAgain(ctx context.Context, claims []*assertion.Assertion, sources map[assertion.Hash]string, answer *v1.BatchResponse) error {
	for range maxProofs {
		var positions []int
		var again []*assertion.Assertion
		for i, r := range answer.Results {
			if r.Code == v1.CodeWorkReused || r.Code == v1.CodeWorkStale {
				positions, again = append(positions, i), append(again, claims[i])
			}
		}
		if len(again) == 0 {
			return nil
		}
		part, err := c.assertBatch(ctx, again, sources, false)
		if err != nil {
			return cmp.Or(errors.Unwrap(err), err) // without its numbers, which are not the caller's
		}
		for j, i := range positions {
			answer.Results[i] = part.Results[j]
		}
		answer.Index = max(answer.Index, part.Index)
	}
	return nil
}

// chunk is the end of the longest run of lines from at on that one request may
// hold.
func chunk(lines [][]byte, at int) int {
	size, end := 0, at
	for end < len(lines) && end-at < v1.MaxBatchClaims {
		size += len(lines[end])
		if size > RequestBytes && end > at {
			break
		}
		end++
	}
	return end
}

// AssertNDJSON stores the claims of one request that is encoded already: one
// claim a line, within the limits of a batch.
func (c *Client) AssertNDJSON(ctx context.Context, body []byte) (*v1.BatchResponse, error) {
	batch, err := exchange[v1.BatchResponse](ctx, c, call{method: http.MethodPost, path: batchPath, contentType: v1.MediaNDJSON, body: body}, nil)
	c.warnings.noteBatch(ctx, batch)
	return batch, err
}

// Prepare asks a node for the canonical bytes and the hash of a claim, to
// compare with one's own.
func (c *Client) Prepare(ctx context.Context, a *assertion.Assertion) (*v1.PrepareResponse, error) {
	unsigned := *a
	unsigned.Signatures = nil
	return exchange[v1.PrepareResponse](ctx, c, call{method: http.MethodPost, path: "/v1/assert/prepare", onlyReads: true}, &unsigned)
}
