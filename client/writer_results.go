package client

import (
	"cmp"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Written is what became of a row.
type Written struct {
	// Status is exists only if nothing of the row was new.
	Status v1.Status
	// Hashes has the hash of the claim for each distinct value. If the row was signed twice, those of the first try follow.
	Hashes []assertion.Hash
	// Index is a log index at which reads see the row. Only that of a conditional write is safe for UnchangedSince,
	// because any other may lie behind a concurrent change.
	Index uint64
	// Counts is true if the source said just this when the row was committed. If not, WhyNot or Err has the reason.
	Counts bool
	WhyNot *v1.WhyNot
	// Standing are the signer's denials and announced periods that stay; at most ten.
	Standing []v1.StandingClaim
	// Warnings are those of the node, such as that the row is not preferred because another key signs its source's editions.
	Warnings []v1.NameWarning
	// Err is an *Error if one of the values was refused or quarantined. The code of the latter is "quarantined".
	Err error
}

// WriteError says that a Writer could not store all rows, or that another signing key contradicts one that it has stored.
type WriteError struct {
	// Stored are the numbers of the rows that were stored, from 0.
	Stored []int
	// Results has a result for each row, up to a request that failed.
	Results []Written
	// Err is the error of that request, or else of the first row that was refused, quarantined or contradicted.
	Err error
}

func (e *WriteError) Error() string { return fmt.Sprintf("%v (rows stored: %d)", e.Err, len(e.Stored)) }

// Unwrap lets errors.Is find a Code, ErrUnreachable or ErrNodeTooOld.
func (e *WriteError) Unwrap() error { return e.Err }

func newWriteError(results []Written, cause error) *WriteError {
	e := &WriteError{Results: results, Err: cause}
	for i := range results {
		if results[i].Err == nil {
			e.Stored = append(e.Stored, i)
		}
	}
	return e
}

// contradiction returns the error for the first stored row beside which another signer says something else, or nil.
func contradiction(statements []*statement, results []Written) error {
	for i := range results {
		if results[i].reason() != v1.ReasonOtherSigner {
			continue
		}

		claim, why := statements[i].template, results[i].WhyNot
		cause := &Error{Problem: v1.Problem{Code: v1.CodeOtherSigner, Detail: "the row is stored, but " + why.Detail, Fix: why.Fix}}
		return newWriteError(results, fmt.Errorf("row %d (%q, %q): %w", i, claim.Subject, claim.Predicate, cause))
	}
	return nil
}

// writtenOf joins the results of the claims of one row.
func writtenOf(lines []v1.BatchResult, index uint64) Written {
	w := Written{Status: v1.StatusExists, Index: index, Standing: lines[0].Standing, Warnings: lines[0].Warnings}
	for i := range lines {
		line := &lines[i]
		if w.Err == nil && line.Status != v1.StatusExists {
			w.Status = line.Status
			w.Err = failureOf(line)
		}
		w.WhyNot = cmp.Or(w.WhyNot, line.WhyNot)
	}
	return w
}

func failureOf(line *v1.BatchResult) error {
	switch line.Status {
	case v1.StatusRefused:
		return &Error{Problem: v1.Problem{Code: line.Code, Field: line.Field, Detail: line.Detail, Fix: line.Fix}}
	case v1.StatusQuarantined:
		return &Error{Problem: v1.Problem{Code: string(v1.StatusQuarantined),
			Detail: fmt.Sprintf("the content defence keeps it out of answers %v", line.Findings), Fix: "have a reviewer approve it"}}
	default:
		return nil
	}
}

func (w *Written) reason() v1.WhyNotReason {
	if w.WhyNot == nil {
		return ""
	}
	return w.WhyNot.Reason
}

// outcome is the final result of a statement. Unlike the node, a writer knows who has chosen the date.
func (s *statement) outcome() Written {
	w := s.result
	w.Hashes = s.hashes

	replaced := w.reason() == v1.ReasonNewerStatement || w.reason() == v1.ReasonSlowerClock
	switch {
	case replaced && !s.dated: // by a write that was committed during this call, which is a success
		w.WhyNot = nil
	case replaced && w.WhyNot.WinsAt > s.template.Timestamp:
		w.WhyNot.Reason = v1.ReasonLaterDate
	}

	w.Counts = w.WhyNot == nil && w.Err == nil
	return w
}
