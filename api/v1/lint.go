package v1

import "github.com/stemedb/stemedb/assertion"

// The kinds of a LintFinding.
const (
	// LintNearSubjects: subjects that look like one name, and are not joined.
	LintNearSubjects = "near_subjects"
	// LintNearPredicates: the same for predicates.
	LintNearPredicates = "near_predicates"
	// LintNearSources: sources that are forms of one DOI.
	LintNearSources = "near_sources"
	// LintMisfit: a value that does not fit its predicate's schema.
	LintMisfit = "misfit"
	// LintStale: a question whose evidence has all decayed or expired.
	LintStale = "stale"
	// LintOrphaned: a claim derived from one that is missing or no longer counts.
	LintOrphaned = "orphaned"
)

// LintResponse answers GET /v1/lint.
type LintResponse struct {
	Findings []LintFinding `json:"findings"`
	// NextCursor continues the check. A page does a bounded amount of work, so it can be
	// empty and still have a next one.
	NextCursor string `json:"next_cursor,omitempty"`
	Index      uint64 `json:"index"`
}

// LintFinding is something in the data that probably needs attention.
type LintFinding struct {
	// Kind is one of near_subjects, near_predicates, near_sources, misfit, stale and orphaned.
	Kind string `json:"kind"`
	// Message says what was found.
	Message string `json:"message"`
	// Fix says what to do about it.
	Fix string `json:"fix"`
	// Names are the near names, the one to keep first.
	Names []string `json:"names,omitempty"`
	// Joinable says that the names differ only in case, spaces or underscores.
	Joinable bool `json:"joinable,omitempty"`
	// Description is a description that joins near predicates once it is stored. It is absent if
	// several of them have descriptions of their own.
	Description *assertion.Schema `json:"description,omitempty"`
	// Subject locates a finding of the other kinds, together with Predicate, Value and Claim.
	Subject   string                 `json:"subject,omitempty"`
	Predicate string                 `json:"predicate,omitempty"`
	Value     *assertion.ObjectValue `json:"value,omitempty"`
	Claim     *assertion.Hash        `json:"claim,omitempty"`
}
