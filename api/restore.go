package api

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

func restoreRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/cluster/restore", access: auth.Admin, handler: (*Server).restore,
		id: "restore", tag: tagCluster, summary: "Put records of a backup into the log",
		description: "For `stemectl restore`, which reads them from a backup. Signatures are verified as always; quotas, proofs of work and the content defence do not apply, and what the defence had decided on a claim comes with its record. It only adds: where the newest entry counts (sources and their status, aliases, labels, seeds, decisions) one that the cluster has stays. An API key that it has takes only the revisions that follow its own, and a revoked key stays revoked. An administrator's decisions count as those of the key that restores. Erasures are the exception: those of the backup apply here too, and what this cluster has erased stays erased. Repeating it is safe.",
		body:        &bodyDoc{description: fmt.Sprintf("Up to %d records as the log holds them, each with its length as a big-endian u32 before it.", v1.MaxBatchClaims), media: []string{v1.MediaBinary}, schemas: []string{""}},
		answers:     []answerDoc{{http.StatusOK, "What became of them.", v1.MediaJSON, "RestoreResponse"}},
		codes: append(bodyCodes(), assertion.CodeRecordInvalid, v1.CodeBatchTooLong, v1.CodeBatchEmpty, v1.CodeNoLeader, v1.CodeOutcomeUnknown, v1.CodeOverloaded, v1.CodeStopping,
			v1.CodeRecovering, v1.CodeNodeRemoved, v1.CodeNodeDiverged, v1.CodeNodeFailed, v1.CodeTooStale, v1.CodeTimeout, v1.CodeFormatTooLow),
	}
}

// restore is POST /v1/cluster/restore: it puts records of a backup into the log of
// a running cluster, and only adds: what the cluster has decided since stays.
func (s *Server) restore(c *call) error {
	if _, err := mediaType(c.Request(), v1.MediaBinary); err != nil {
		return err
	}
	body, err := readBody(c, v1.MaxBatchBytes)
	if err != nil {
		return err
	}
	records, err := splitRecords(body)
	if err != nil {
		return err
	}
	if err := c.ready(); err != nil {
		return err
	}
	ctx := c.bounded()
	view, err := c.store.Read(ctx, cluster.Consistency{})
	if err != nil {
		return err
	}
	answer := v1.RestoreResponse{Refused: []v1.RestoreRefusal{}}
	entries, places, err := s.restorable(c, view, records, &answer)
	if closing := view.Close(); err != nil || closing != nil {
		return cmp.Or(err, closing)
	}
	if len(entries) > 0 {
		if err := s.putBack(ctx, c, entries, places, &answer); err != nil {
			return err
		}
	}
	setIndex(c, answer.Index)
	return s.ok(c, answer)
}

// splitRecords takes the body apart: before each record is its length as u32,
// big-endian.
func splitRecords(body []byte) (records [][]byte, err error) {
	bad := func(detail string) error {
		return &fault.Error{Code: assertion.CodeRecordInvalid, Detail: detail, Fix: "send what `stemectl restore` sends: for each record its length as a big-endian u32, and the record"}
	}
	for len(body) > 0 {
		if len(body) < 4 {
			return nil, bad("the body ends within a length")
		}
		size := binary.BigEndian.Uint32(body)
		body = body[4:]
		if size == 0 || uint64(size) > uint64(len(body)) {
			return nil, bad("the body ends within a record, or one is empty")
		}
		records, body = append(records, body[:size:size]), body[size:]
		if len(records) > v1.MaxBatchClaims {
			return nil, &fault.Error{Code: v1.CodeBatchTooLong, Detail: fmt.Sprintf("more than %d records", v1.MaxBatchClaims), Fix: "send several requests"}
		}
	}
	if len(records) == 0 {
		return nil, &fault.Error{Code: v1.CodeBatchEmpty, Detail: "there is no record in the body", Fix: "send at least one"}
	}
	return records, nil
}

// restorable are the entries of records that are to be put into the log, with
// their places among the records. The rest is counted in the answer.
func (s *Server) restorable(c *call, view View, records [][]byte, answer *v1.RestoreResponse) (entries []assertion.Entry, places []int, err error) {
	for i, record := range records {
		e, admission, err := decodeRecord(record)
		if err == nil {
			err = s.holdRestored(e)
		}
		if err != nil {
			answer.Refused = append(answer.Refused, v1.RestoreRefusal{Record: i, Code: fault.Of(err).Code, Detail: fault.Of(err).Detail})
			continue
		}
		switch e.Kind() {
		case assertion.KindSource, assertion.KindSourceStatus, assertion.KindAlias, assertion.KindLabel, assertion.KindSeeds, assertion.KindDecision, assertion.KindPredicate, assertion.KindSettlement:
			// The newest counts, and what the cluster has is newer.
			decided, err := view.Decided(e)
			if err != nil {
				return nil, nil, err
			}
			if decided {
				answer.Existing++
				continue
			}
		}
		// Whatever key a record names, this cluster has verified only that of the request.
		if review, ok := e.(*assertion.Decision); ok {
			review.Reviewer = c.administrator()
		}
		if attributed(e) {
			admission.Authority = attribution(c, view)
		} else if admission.Authority != "" {
			admission.Authority = c.administrator()
		}
		if !admission.Plain() {
			e = &assertion.Admitted{Entry: e, Admission: admission}
		}
		entries, places = append(entries, e), append(places, i)
	}
	return entries, places, nil
}

// decodeRecord reads an entry as the log holds it.
func decodeRecord(record []byte) (e assertion.Entry, admission assertion.Admission, err error) {
	kind, record, admission, err := assertion.OpenEntry(record)
	if err != nil {
		return nil, admission, err
	}
	admission.Work = nil // what was admitted once needs no proof
	switch kind {
	case assertion.KindAssertion:
		a, _, err := assertion.DecodeRecord(record)
		if err == nil {
			a.DropOwnerless()
		}
		return a, admission, err
	case assertion.KindVote, assertion.KindEpoch, assertion.KindSupersession, assertion.KindEndorsement, assertion.KindSource, assertion.KindSourceStatus,
		assertion.KindAlias, assertion.KindLabel, assertion.KindSeeds, assertion.KindDecision, assertion.KindAPIKey,
		assertion.KindPredicate, assertion.KindSettlement, assertion.KindErasure, assertion.KindTombstone:
		e, err = assertion.DecodeEntry(kind, record)
		return e, admission, err
	}
	return nil, admission, &assertion.Error{Code: assertion.CodeRecordInvalid, Detail: fmt.Sprintf("entries of the kind %s are the cluster's own", kind), Fix: "leave them out"}
}

// holdRestored checks an entry as one that comes anew, its signatures included.
func (s *Server) holdRestored(e assertion.Entry) error {
	if err := s.hold(e); err != nil {
		return err
	}
	if claim, ok := e.(*assertion.Assertion); ok {
		return claim.Verify(s.verification())
	}
	return nil
}

// putBack writes entries and counts what became of them.
func (s *Server) putBack(ctx context.Context, c *call, entries []assertion.Entry, places []int, answer *v1.RestoreResponse) error {
	result, err := c.store.Write(ctx, s.caller(c), entries...)
	if err != nil {
		return err
	}
	answer.Index = result.Index
	// Imports send decisions and descriptions one by one, and posting those logs no warning either.
	level := slog.LevelDebug
	for i, r := range result.Results {
		inner := entries[i]
		if admitted, ok := inner.(*assertion.Admitted); ok {
			inner = admitted.Entry
		}
		if !attributed(inner) {
			level = slog.LevelWarn
		}
		f := entryRefusal(inner, r.Outcome)
		switch {
		case r.Outcome == cluster.Outdated, r.Outcome == cluster.Erased: // the cluster knows better
			answer.Existing++
		case f != nil:
			answer.Refused = append(answer.Refused, v1.RestoreRefusal{Record: places[i], Code: f.Code, Detail: f.Detail})
		case r.Outcome.Stored():
			answer.Added++
		default:
			answer.Existing++
		}
	}
	s.config.Logger.Log(ctx, level, "records of a backup were restored", "added", answer.Added, "existing", answer.Existing, "refused", len(answer.Refused), "index", answer.Index, "by", c.administrator())
	return nil
}
