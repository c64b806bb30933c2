package v1

// RecurringResponse answers GET /v1/conflicts/recurring.
type RecurringResponse struct {
	// Pairs are the most frequent first.
	Pairs []RecurringPair `json:"pairs"`
	// Total counts the pairs, also those beyond the limit.
	Total int `json:"total"`
	// Disputes counts the waiting disputes that pass the filters.
	Disputes int `json:"disputes"`
	// Examined is less than Disputes if there are too many. The counts are then those of an even sample.
	Examined int    `json:"examined"`
	Index    uint64 `json:"index"`
}

// RecurringPair is two values that stand against each other in several disputes.
type RecurringPair struct {
	// Values are the two, in words and in alphabetical order. An alias from one to the other, with their
	// predicate, makes them equal.
	Values []string `json:"values"`
	// Count is the number of those disputes.
	Count int `json:"count"`
	// Predicates has the predicate of those disputes.
	Predicates []string `json:"predicates"`
	// Subjects are at most 3 of theirs, as examples.
	Subjects []string `json:"subjects"`
	// Obstacle says why the reader cannot make the values equal, if that is so.
	Obstacle string `json:"obstacle,omitempty"`
}
