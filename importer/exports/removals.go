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
func (c *contents) confirm(o SignedOptions, missed *catchUp) error {
	all := c.removals.Removals
	if c.since() > 0 {
		all.Others += c.removals.reviews
	}
	if o.KeepErased {
		all.Erasures, all.ErasedClaims = 0, 0
	}
	if len(missed.claims)+len(missed.names) > 0 {
		all.Erasures++
		all.ErasedClaims += len(missed.claims)
	}

	switch {
	case all == Removals{}:
		return nil
	case o.Confirm == nil:
		return ErrRemovals
	}
	return o.Confirm(all)
}

// sendErasures fails unless the cluster applies them all. An import that went on would look like a success.
func (r *run) sendErasures(ctx context.Context) error {
	for _, record := range r.removals.erasures {
		r.sentEarly[record.Line] = true
		if record.Line <= r.state.Rows {
			continue
		}

		erasure := record.Entry.(*assertion.Erasure)
		if r.options.KeepErased && erasure.Erases() {
			r.count(func(sum *SignedSummary) { sum.Skipped++ })
			continue
		}

		answer, err := applyErasure(ctx, r.to, erasure, false)
		if err != nil {
			return fmt.Errorf("line %d: %w", record.Line, err)
		}
		r.countRestored(answer, nil)
	}
	return r.catchUp.apply(ctx, r.to)
}

// applyErasure has the cluster erase its copies of what an erasure names. byName is as in v1.RestoreRecord.
func applyErasure(ctx context.Context, to Cluster, e *assertion.Erasure, byName bool) (*v1.RestoreResponse, error) {
	encoded, err := encodeForRestore(e, assertion.Admission{Authority: importing})
	if err != nil {
		return nil, err
	}

	answer, err := to.RestoreInOrder(ctx, v1.RestoreRequest{Records: []v1.RestoreRecord{{Record: encoded, Overrule: true, ByName: byName}}})
	if err := refusalIn(answer, err); err != nil {
		return nil, fmt.Errorf("apply an erasure: %w", err)
	}
	return answer, nil
}

// refusalIn returns the error of a request to restore, or else the refusal of one of its records.
func refusalIn(answer *v1.RestoreResponse, err error) error {
	if err == nil && len(answer.Refused) > 0 {
		return errors.New(answer.Refused[0].Detail)
	}
	return err
}
