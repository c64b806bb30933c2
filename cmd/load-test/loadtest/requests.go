package loadtest

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/segmentio/encoding/json"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// write sends the next request. The wait for its signature counts too.
func (s *scenario) write(ctx context.Context, w *worker) error {
	r, err := s.supply.take(ctx)
	if err != nil {
		return err
	}
	if len(r.hashes) == 1 {
		return s.writeOne(ctx, w, r)
	}
	answer, err := w.sdk.AssertNDJSON(ctx, r.body)
	if err != nil {
		return err
	}
	if len(answer.Results) != len(r.hashes) {
		return fmt.Errorf("%d results for %d claims", len(answer.Results), len(r.hashes))
	}
	var faults []error
	for i, result := range answer.Results {
		if result.Status == v1.StatusRefused {
			faults = append(faults, fmt.Errorf("claim %d was refused: %s: %s", r.first+uint64(i), result.Code, result.Detail))
			continue
		}
		faults = append(faults, s.acknowledge(r, i, result.Hash, result.Status))
	}
	return errors.Join(faults...)
}

// writeOne sends a request with a single claim.
func (s *scenario) writeOne(ctx context.Context, w *worker, r request) error {
	body, err := w.lean.send("/v1/assert", r.body)
	if errors.Is(err, errAskTheSDK) {
		answer, err := w.sdk.AssertJSON(ctx, r.body)
		if err != nil {
			return err
		}
		return s.acknowledge(r, 0, &answer.Hash, answer.Status)
	}
	if err != nil {
		return err
	}
	var answer struct { // the hints are not worth decoding
		Hash   *assertion.Hash `json:"hash"`
		Status v1.Status       `json:"status"`
		Index  uint64          `json:"index"`
	}
	if err := json.Unmarshal(body, &answer); err != nil {
		return fmt.Errorf("the answer to claim %s cannot be read: %w", r.hashes[0], err)
	}
	w.index = max(w.index, answer.Index)
	return s.acknowledge(r, 0, answer.Hash, answer.Status)
}

// acknowledge notes that a claim is acknowledged.
func (s *scenario) acknowledge(r request, i int, hash *assertion.Hash, status v1.Status) error {
	if hash == nil || *hash != r.hashes[i] {
		return fmt.Errorf("claim %s was answered with another hash, status %s", r.hashes[i], status)
	}
	s.ledger.acknowledge(r.first + uint64(i))
	if status == v1.StatusQuarantined {
		s.quarantined.Add(1)
	}
	return nil
}

// kindsOfRead is how many different requests read sends.
const kindsOfRead = 3

// read asks for a claim, for the values of a question, or for the claims on a subject, in turn.
func (s *scenario) read(ctx context.Context, w *worker, k uint64) error {
	i, stored := s.ledger.any()
	if !stored {
		i = k // nothing is there yet, which is an answer too
	}
	q := client.Query{Consistency: s.options.consistency()}
	subject, predicate := s.corpus.question(i)
	switch {
	case k%kindsOfRead == 0 && stored:
		return s.readClaim(ctx, w, i, q.Consistency)
	case k%kindsOfRead == 1:
		q.Subject, q.Predicate = subject, predicate
		_, err := w.lean.send("/v1/skeptic?"+parameters(q.Consistency)+"&subject="+url.QueryEscape(subject)+"&predicate="+predicate, nil)
		if errors.Is(err, errAskTheSDK) {
			_, err = w.sdk.Skeptic(ctx, q)
		}
		return err
	}
	q.Subject, q.Limit = subject, 10
	_, err := w.lean.send("/v1/query?"+parameters(q.Consistency)+"&subject="+url.QueryEscape(subject)+"&limit=10", nil)
	if errors.Is(err, errAskTheSDK) {
		_, err = w.sdk.Query(ctx, q)
	}
	return err
}

// readClaim asks for claim number i by its hash.
func (s *scenario) readClaim(ctx context.Context, w *worker, i uint64, want client.Consistency) error {
	claim, err := s.corpus.claim(i)
	if err != nil {
		return err
	}
	hash := claim.ContentHash()
	_, err = w.lean.send("/v1/assertions/"+hash.String()+"?"+parameters(want), nil)
	if errors.Is(err, errAskTheSDK) {
		_, err = w.sdk.Get(ctx, hash, want)
	}
	missing := errors.Is(err, errNotFound) || errors.Is(err, client.Code(v1.CodeAssertionNotFound))
	if missing && want.Level != "linearizable" {
		return nil // the node may be behind
	}
	return err
}

// parameters spells a consistency as a part of a query string.
func parameters(want client.Consistency) string {
	if want.MaxStale > 0 {
		return "consistency=" + want.Level + "&max_stale=" + url.QueryEscape(want.MaxStale.String())
	}
	return "consistency=" + want.Level
}
