package v1

import "github.com/stemedb/stemedb/assertion"

// PredicatesResponse answers GET /v1/predicates.
type PredicatesResponse struct {
	Predicates []Predicate `json:"predicates"`
	// Next is the name after which the list continues; absent at its end.
	Next  string `json:"next,omitempty"`
	Index uint64 `json:"index"`
}

// Predicate is what is known of a predicate. What the data say is taken from its newest
// claims, up to 200.
type Predicate struct {
	Name        string               `json:"name"`
	Description *assertion.Predicate `json:"description,omitempty"`
	// Authority is the id of the API key that stored the description, if it is recorded.
	Authority string `json:"authority,omitempty"`
	// Claims were looked at, More says that there are others.
	Claims int  `json:"claims"`
	More   bool `json:"more,omitempty"`
	// Subjects is how many they are about, Types how many give each type of value.
	Subjects int            `json:"subjects"`
	Types    map[string]int `json:"types"`
	// Misfits are values that the description does not fit, at most 5.
	Misfits []assertion.ObjectValue `json:"misfits,omitempty"`
}

// DecisionsResponse answers GET /v1/decisions.
type DecisionsResponse struct {
	Decisions []SettledQuestion `json:"decisions"`
	// NextCursor continues the list; absent at its end.
	NextCursor string `json:"next_cursor,omitempty"`
	Index      uint64 `json:"index"`
}

// SettledQuestion is a question with what was decided on it.
type SettledQuestion struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	Settled
}
