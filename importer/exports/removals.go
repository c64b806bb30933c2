package exports

import (
	"context"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Removals counts what the import of an export takes out of a cluster.
type Removals struct {
	// Erasures counts the erasures, and ErasedClaims the claims that those list.
	Erasures     int `json:"erasures"`
	ErasedClaims int `json:"erased_claims"`
	// Others counts the rejections, the lifts of blocks, and the removals of aliases, schemas and gold labels.
	Others int `json:"others"`
}

// ErrRemovals means that an export has Removals, and SignedOptions has no Confirm.
var ErrRemovals = errors.New("the export erases or removes data, which needs a confirmation")

// removals are those of a file.
type removals struct {
	Removals
	// erasures are sent before all other records, so that they take nothing that came after them.
	erasures []export.Record
	// reviews counts the rejections.
	reviews int
	ids     map[string]bool
}

func (m *removals) note(r *export.Record) {
	if !r.Removes() {
		return
	}

	switch e := r.Entry.(type) {
	case *assertion.Erasure:
		m.erasures = append(m.erasures, *r)
		if !e.Erases() {
			m.Others += min(len(e.Lifts), 1)
			return
		}
		m.ids[e.ID] = true
		m.Erasures, m.ErasedClaims = len(m.ids), m.ErasedClaims+len(e.Claims)
	case *assertion.QuarantineReview:
		m.reviews++
	default:
		m.Others++
	}
}

// confirm asks whether the removals may be applied. The rejections of a whole export are none, because they
// concern only claims that the cluster has not reviewed.
func (c *contents) confirm(ask func(Removals) error) error {
	all := c.removals.Removals
	if c.since() > 0 {
		all.Others += c.removals.reviews
	}

	switch {
	case all == Removals{}:
		return nil
	case ask == nil:
		return ErrRemovals
	}
	return ask(all)
}

// sendErasures fails unless the cluster applies them all. An import that went on would look like a success.
func (r *run) sendErasures(ctx context.Context) error {
	for _, record := range r.removals.erasures {
		r.sentEarly[record.Line] = true
		if record.Line <= r.state.Rows {
			continue
		}

		encoded, err := encodeForRestore(record.Entry, assertion.Admission{Authority: importing})
		if err != nil {
			return err
		}
		answer, err := r.to.RestoreInOrder(ctx, v1.RestoreRequest{Records: []v1.RestoreRecord{{Record: encoded, Overrule: true}}})
		if err == nil && len(answer.Refused) > 0 {
			err = errors.New(answer.Refused[0].Detail)
		}
		if err != nil {
			return fmt.Errorf("line %d: apply an erasure: %w", record.Line, err)
		}
		r.countRestored(answer, nil)
	}
	return nil
}
