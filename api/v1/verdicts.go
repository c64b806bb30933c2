package v1

import (
	"fmt"
	"strconv"
)

// MostDisputed is how many questions VerdictsResponse names.
const MostDisputed = 10

// Freshness says how old the figures of a read are that has set a limit on its wait.
type Freshness struct {
	// Counting says that this node has no figures yet, so that all are zero. Ask it again.
	Counting bool `json:"counting,omitempty"`
	// Outdated says that the log has grown since the figures were counted.
	Outdated bool `json:"outdated,omitempty"`
	// CountedAt is when they were counted, in Unix seconds.
	CountedAt uint64 `json:"counted_at,omitempty"`
}

// DisputedQuestion names a question that waits for a decision.
type DisputedQuestion struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
}

// VerdictsResponse answers GET /v1/verdicts.
type VerdictsResponse struct {
	// Counts are those of all predicates, on every page.
	Counts VerdictCounts `json:"counts"`
	// Entities counts those with an answer, which are the rows of the table.
	Entities int `json:"entities"`
	// PredicateCount counts the predicates of all pages.
	PredicateCount int `json:"predicate_count"`
	// MostDisputed are the ten open questions with the most dissent. Counts by group have none.
	MostDisputed []DisputedQuestion `json:"most_disputed,omitempty"`
	Freshness
	// Predicates are a page of those with an answer, in the order of their main names.
	Predicates []PredicateVerdicts `json:"predicates"`
	// Groups are a page of the groups of rows, if by was given, the largest first. Those of all pages add up to Entities and Counts.
	Groups []VerdictGroup `json:"groups,omitempty"`
	// GroupCount counts the groups of all pages.
	GroupCount int `json:"group_count,omitempty"`
	// Notes are those of the table that was counted, if it has a selection.
	Notes []string `json:"notes,omitempty"`
	// NextCursor continues both the predicates and the groups.
	NextCursor string `json:"next_cursor,omitempty"`
	Index      uint64 `json:"index"`
}

// VerdictGroup counts the rows that show one value in a column.
type VerdictGroup struct {
	// Value is that of their cell, as the first of them spells it. Of a tie it is the first. It is null for the rows
	// that have no answer, or whose answer is that nobody knows.
	Value any `json:"value"`
	// Entities counts the rows.
	Entities int `json:"entities"`
	// Counts are those of their cells.
	Counts VerdictCounts `json:"counts"`
}

// Name is the value of the group as a text. It is "(missing)" for empty cells.
func (g VerdictGroup) Name() string {
	number, isNumber := g.Value.(float64)
	switch {
	case g.Value == nil:
		return "(missing)"
	case isNumber:
		return strconv.FormatFloat(number, 'f', -1, 64)
	}
	return fmt.Sprint(g.Value)
}

// PredicateVerdicts counts the answers in one column of the table.
type PredicateVerdicts struct {
	Predicate string        `json:"predicate"`
	Counts    VerdictCounts `json:"counts"`
}

// VerdictCounts says how many answers have each verdict.
type VerdictCounts struct {
	// Total is the sum over all verdicts.
	Total int `json:"total"`
	// Open is the sum of disputed, tied and challenged, which wait for a decision.
	Open         int `json:"open"`
	Confirmed    int `json:"confirmed"`
	SingleSource int `json:"single_source"`
	Leading      int `json:"leading"`
	Disputed     int `json:"disputed"`
	Tied         int `json:"tied"`
	Settled      int `json:"settled"`
	Challenged   int `json:"challenged"`
}
