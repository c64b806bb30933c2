package exports

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/assertion"
)

// tombstones sends what an export has left of erased records, or their blocks. They bar their
// content from the cluster, so only an administrator may store them.
func (s *signedRun) tombstones(ctx context.Context, records []export.Record) (err error) {
	encoded := make([][]byte, len(records))
	for i := range records {
		if encoded[i], err = restorable(records[i].Entry, assertion.Admission{Authority: records[i].Authority}); err != nil {
			return err
		}
	}
	answer, failure := s.to.Restore(ctx, encoded)
	if failure != nil {
		for i := range records {
			if err := s.outcome(records[i].Line, failure, nil); err != nil {
				return fmt.Errorf("line %d: %w", records[i].Line, err)
			}
		}
	} else {
		s.count(func(sum *SignedSummary) {
			sum.Created += answer.Added
			sum.Exists += answer.Existing
		})
		for _, refusal := range answer.Refused {
			s.refuse(records[refusal.Record].Line, fmt.Errorf("%s: %s", refusal.Code, refusal.Detail))
		}
	}
	return nil
}
