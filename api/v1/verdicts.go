package v1

// VerdictsResponse answers GET /v1/verdicts.
type VerdictsResponse struct {
	// Counts are those of all predicates, on every page.
	Counts VerdictCounts `json:"counts"`
	// Predicates are a page of those with an answer, in the order of their main names.
	Predicates []PredicateVerdicts `json:"predicates"`
	NextCursor string              `json:"next_cursor,omitempty"`
	Index      uint64              `json:"index"`
}

// PredicateVerdicts counts the answers in one column of the table.
type PredicateVerdicts struct {
	Predicate string        `json:"predicate"`
	Counts    VerdictCounts `json:"counts"`
}

// VerdictCounts says how many answers have each verdict.
type VerdictCounts struct {
	// Total is the sum of the others.
	Total        int `json:"total"`
	Confirmed    int `json:"confirmed"`
	SingleSource int `json:"single_source"`
	Leading      int `json:"leading"`
	Disputed     int `json:"disputed"`
	Tied         int `json:"tied"`
	Settled      int `json:"settled"`
	Challenged   int `json:"challenged"`
}
