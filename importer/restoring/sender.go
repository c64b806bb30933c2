package restoring

import (
	"context"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/claims/history"
)

// maxDecidingEntries bounds the log entries with decisions in one request. The node commits them one
// after the other, and a load balancer waits only so long for an answer.
const maxDecidingEntries = 16

// Node is what a Sender needs of a client.
type Node interface {
	RestoreInOrder(ctx context.Context, request v1.RestoreRequest) (*v1.RestoreResponse, error)
}

// Record is a record of the other log.
type Record struct {
	Entry     assertion.Entry
	Admission assertion.Admission
	// LogIndex and Overrule are as in v1.RestoreRecord.
	LogIndex uint64
	Overrule bool
	// Line says where the caller has found the record. It is not sent.
	Line int
}

// Sender sends records in their order. It must not be used after an error.
type Sender struct {
	to       Node
	answered func([]Record, *v1.RestoreResponse)
	// waiting are the records of the next request, and encoded their log encodings.
	waiting []Record
	encoded [][]byte
	size    requestSize
	// digests has the digest of each history, up to its last record that the node has answered.
	digests map[history.Key]assertion.Hash
}

// NewSender returns a Sender that passes the records of each request and the node's answer to answered.
func NewSender(to Node, answered func([]Record, *v1.RestoreResponse)) *Sender {
	return &Sender{to: to, answered: answered, digests: map[history.Key]assertion.Hash{}}
}

// Add queues a record. If the request is full, it first sends the earlier ones.
func (s *Sender) Add(ctx context.Context, r Record) error {
	entry := r.Entry
	if !r.Admission.Plain() {
		entry = &assertion.Admitted{Entry: entry, Admission: r.Admission}
	}
	encoded, err := assertion.AppendEntry(nil, entry)
	if err != nil {
		return fmt.Errorf("encode a %s of the log entry %d: %w", r.Entry.Kind(), r.LogIndex, err)
	}
	for len(s.waiting) > 0 && !s.size.with(&r, encoded).fits() {
		if err := s.send(ctx, s.endBefore(r.LogIndex)); err != nil {
			return err
		}
	}
	s.waiting = append(s.waiting, r)
	s.encoded = append(s.encoded, encoded)
	s.size = s.size.with(&r, encoded)
	return nil
}

// Flush sends the records that are queued.
func (s *Sender) Flush(ctx context.Context) error {
	if len(s.waiting) == 0 {
		return nil
	}
	return s.send(ctx, len(s.waiting))
}

// endBefore returns how many waiting records to send so that those of a log entry stay in one request.
// If that entry alone fills the request, it returns them all.
func (s *Sender) endBefore(logIndex uint64) int {
	if first := slices.IndexFunc(s.waiting, func(r Record) bool { return r.LogIndex == logIndex }); first > 0 {
		return first
	}
	return len(s.waiting)
}

// send sends the first n waiting records.
func (s *Sender) send(ctx context.Context, n int) error {
	records := s.waiting[:n]
	answer, err := s.to.RestoreInOrder(ctx, s.request(records))
	if err != nil {
		return err
	}
	if err := s.extendHistories(records, answer); err != nil {
		return err
	}
	s.answered(records, answer)
	s.waiting = slices.Clone(s.waiting[n:])
	s.encoded = slices.Clone(s.encoded[n:])
	s.size = requestSize{}
	for i := range s.waiting {
		s.size = s.size.with(&s.waiting[i], s.encoded[i])
	}
	return nil
}

// request lets the first record of each history name what earlier requests have sent of it.
func (s *Sender) request(records []Record) (request v1.RestoreRequest) {
	named := map[history.Key]bool{}
	for i, r := range records {
		record := v1.RestoreRecord{Record: s.encoded[i], LogIndex: r.LogIndex, Overrule: r.Overrule}
		if key, ok := history.KeyOf(r.Entry); ok && !named[key] {
			named[key] = true
			record.Previous = new(s.digests[key])
		}
		request.Records = append(request.Records, record)
	}
	return request
}

// extendHistories adds records to the digests of their histories. One that the node has refused or skipped
// is no part of its history there, so the next record continues the history without it.
func (s *Sender) extendHistories(records []Record, answer *v1.RestoreResponse) (err error) {
	leftOut := map[int]bool{}
	for _, refusal := range answer.Refused {
		leftOut[refusal.Record] = true
	}
	for _, i := range answer.Skipped {
		leftOut[i] = true
	}
	for i, r := range records {
		key, ok := history.KeyOf(r.Entry)
		if !ok || leftOut[i] {
			continue
		}
		if s.digests[key], err = history.Extend(s.digests[key], r.Entry); err != nil {
			return err
		}
	}
	return nil
}

// requestSize measures a request by all that limits it.
type requestSize struct {
	records, bytes, decidingEntries int
	// lastDeciding is the log index of the last decision.
	lastDeciding uint64
}

func (s requestSize) with(r *Record, encoded []byte) requestSize {
	s.records++
	s.bytes += len(encoded)
	if r.Entry.Kind() == assertion.KindSettlement && r.LogIndex != s.lastDeciding {
		s.decidingEntries++
		s.lastDeciding = r.LogIndex
	}
	return s
}

func (s requestSize) fits() bool {
	return s.records <= v1.MaxBatchClaims && s.bytes <= client.RequestBytes && s.decidingEntries <= maxDecidingEntries
}
