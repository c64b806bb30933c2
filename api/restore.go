package api

import (
	"encoding/binary"
	"fmt"
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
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
	answer, err := s.writer.Restore(c.bounded(), c.writeRequest(), records)
	if err != nil {
		return err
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
