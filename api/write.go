package api

import (
	"fmt"
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/tracing"
	"github.com/stemedb/stemedb/query"
)

// writeResult is what became of the entries of one request; Index is as in
// cluster.WriteResult.
type writeResult struct {
	Index   uint64
	Results []limits.Entry // parallel to the entries
}

// write stores verified entries. Each is decided by itself: what the limits refuse
// says so in its result, and the rest goes on.
func (s *Server) write(c *call, entries []assertion.Entry) (out writeResult, err error) {
	ctx, span := tracing.Start(c.bounded(), s.tracer, "admit")
	if out.Results, err = s.admitWrite(ctx, c, entries); err == nil {
		err = s.inspect(ctx, c, entries, out.Results)
	}
	fault.EndSpan(span, err)
	if err == nil {
		out.Index, err = s.propose(c, entries, out.Results)
	}
	c.account.SettleWrite(out.Results, err)
	if err == nil && len(c.sourceNames) > 0 {
		if err := s.registerSourceNames(c, entries, out.Results); err != nil {
			s.config.Logger.WarnContext(ctx, "claims are stored, but not the names of their sources", "error", err)
		}
	}
	return out, err
}

// propose hands the entries that were let in to the store, notes in results what
// became of them, and counts the claims that were stored.
func (s *Server) propose(c *call, entries []assertion.Entry, results []limits.Entry) (index uint64, err error) {
	sent, places := make([]assertion.Entry, 0, len(entries)), make([]int, 0, len(entries))
	for i, e := range entries {
		if results[i].Refused != nil {
			continue
		}
		if c.corrected != nil { // let in as its claim is
			e = c.corrected
		}
		if !results[i].Admission.Plain() {
			e = &assertion.Admitted{Entry: e, Admission: results[i].Admission}
		}
		sent, places = append(sent, e), append(places, i)
	}
	if len(sent) == 0 {
		return 0, nil
	}
	ctx := c.bounded()
	written, err := c.store.Write(ctx, s.caller(c), sent...)
	switch {
	case err != nil && ctx.Err() != nil && !fault.FromCluster(err):
		return 0, fmt.Errorf("%w: the node did not answer in time (%w)", cluster.ErrOutcomeUnknown, err)
	case err != nil:
		return 0, err
	case len(written.Results) != len(sent):
		return 0, fmt.Errorf("%w: the store answered %d outcomes for %d entries", cluster.ErrOutcomeUnknown, len(written.Results), len(sent))
	}
	for j, i := range places {
		r := &results[i]
		r.Result = written.Results[j]
		switch {
		case !r.Outcome.Stored():
			r.Admission.Findings = nil // of what was stored before
		case entries[i].Kind() == assertion.KindAssertion:
			s.metrics.stored(&r.Admission)
		}
	}
	return written.Index, nil
}

// put stores one verified entry and answers what became of it. Entries that go along with
// it are written in the same request.
func (s *Server) put(c *call, entry assertion.Entry, along ...assertion.Entry) error {
	result, err := s.write(c, append([]assertion.Entry{entry}, along...))
	if err != nil {
		return err
	}
	setIndex(c, result.Index)
	outcome := result.Results[0]
	if outcome.Refused != nil {
		return outcome.Refused
	}
	if c.corrected != nil && (outcome.Outcome == cluster.NotOwner || outcome.Outcome == cluster.TargetNotFound) {
		entry = c.corrected.Supersessions[0] // the claim itself is no transition
	}
	if f := entryRefusal(entry, outcome.Outcome); f != nil {
		return f
	}
	status, code := status(outcome.Outcome), http.StatusOK
	switch status {
	case v1.StatusCreated:
		code = http.StatusCreated
	case v1.StatusQuarantined:
		code = http.StatusAccepted
	}
	answer := v1.AssertResponse{Hash: outcome.Hash, Status: status, Index: result.Index, Findings: outcome.Admission.Findings}
	if claim, ok := entry.(*assertion.Assertion); ok && status != v1.StatusQuarantined {
		s.afterWrite(c, func(r query.Reader) (err error) {
			if status == v1.StatusExists {
				if answer.Hint, err = r.RestoreHint(answer.Hash); err != nil {
					return err
				}
			}
			if answer.OwnClaims, err = r.OwnClaims(claim, result.Index, c.corrected); err != nil || status != v1.StatusCreated {
				return err
			}
			warnings, err := r.NameWarnings(claim)
			answer.Warnings = warnings[claim]
			return err
		})
	}
	return s.answer(c, code, v1.MediaJSON, answer)
}
