package v1

import "github.com/stemedb/stemedb/assertion"

// PredicatesResponse answers GET /v1/predicates with the predicates in the order of their names.
type PredicatesResponse struct {
	Predicates []Predicate `json:"predicates"`
	// Next is the name after which the list continues; absent at its end.
	Next  string `json:"next,omitempty"`
	Index uint64 `json:"index"`
}

// Predicate is what is known about a predicate, from its description and from its newest claims, up
// to 200 of them.
type Predicate struct {
	Name        string            `json:"name" constraint:"name"`
	Description *assertion.Schema `json:"description,omitempty"`
	// Written is the description that was written under this name, if an overlap with another one makes it differ
	// from the one that applies.
	Written *assertion.Schema `json:"written,omitempty"`
	// Authority is the id of the API key that stored the description, if it is recorded.
	Authority string `json:"authority,omitempty"`
	// Claims counts the claims that were looked at.
	Claims int `json:"claims"`
	// More says that there are other claims.
	More bool `json:"more,omitempty"`
	// Subjects counts the subjects that those claims are about.
	Subjects int `json:"subjects"`
	// Types says how many of those claims give each type of value.
	Types map[string]int `json:"types"`
	// Misfits are values that the description does not fit, at most 5.
	Misfits []assertion.ObjectValue `json:"misfits,omitempty"`
}

// MaxNamedPredicates bounds the parameter names of GET /v1/predicates.
const MaxNamedPredicates = 100

// MaxMisfits bounds Predicate.Misfits.
const MaxMisfits = 5

// DecisionsResponse answers GET /v1/decisions with the questions that are settled.
type DecisionsResponse struct {
	Decisions []SettledQuestion `json:"decisions"`
	// NextCursor continues the list; absent at its end.
	NextCursor string `json:"next_cursor,omitempty"`
	Index      uint64 `json:"index"`
}

// SettledQuestion is a question with the decision that settled it.
type SettledQuestion struct {
	Subject   string `json:"subject" constraint:"name"`
	Predicate string `json:"predicate" constraint:"name"`
	Settled
}
