package v1

import "github.com/stemedb/stemedb/assertion"

// DescribeResponse answers GET /v1/subjects/{name}.
type DescribeResponse struct {
	Subject string `json:"subject"`
	// Canonical is the name that the entity's aliases lead to.
	Canonical string `json:"canonical"`
	// Label is what people call the entity, if it is a row of matched records.
	Label string `json:"label,omitempty"`
	// Aliases are the entity's other names.
	Aliases []string `json:"aliases"`
	Lens    string   `json:"lens"`
	// Answers has one entry per predicate, sorted by name.
	Answers []Answer `json:"answers"`
	// Narrower are the subjects below this one, as a:b and a/b are below a.
	Narrower []string `json:"narrower"`
	// ReferredBy are the questions that have the entity as a value.
	ReferredBy []Referrer `json:"referred_by"`
	// Totals are the lengths of the three lists over all pages.
	Totals DescribeTotals `json:"totals"`
	// Truncated says that a bound was reached, so lists and totals may be incomplete.
	Truncated bool `json:"truncated,omitempty"`
	// Expired says that ReferredBy may be incomplete, because the history of a question at that time has expired.
	// Truncated is then set too.
	Expired bool `json:"expired,omitempty"`
	// DidYouMean lists similar subjects if this one has no answers.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
	// NextCursor continues all three lists.
	NextCursor string `json:"next_cursor,omitempty"`
	Index      uint64 `json:"index"`
}

// DescribeTotals are the full lengths of the three lists that describe a subject.
type DescribeTotals struct {
	Answers    int `json:"answers"`
	Narrower   int `json:"narrower"`
	ReferredBy int `json:"referred_by"`
}

// Referrer is a question that has an entity among its values.
type Referrer struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	// Holds says that the entity is an answer to the question, and not a value that lost.
	Holds  bool   `json:"holds"`
	Status string `json:"status"`
}

// DirectoryResponse answers GET /v1/directory.
type DirectoryResponse struct {
	// Predicates are the predicates, sorted by name.
	Predicates []DirectoryEntry `json:"predicates"`
	// Total counts the predicates of all pages.
	Total int `json:"total"`
	// Truncated says that a bound was reached, so Total is a lower bound.
	Truncated bool `json:"truncated,omitempty"`
	// DidYouMean lists similar subjects if none has the prefix.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
	NextCursor string       `json:"next_cursor,omitempty"`
	Index      uint64       `json:"index"`
}

// DirectoryEntry is a predicate that has answers.
type DirectoryEntry struct {
	Name        string            `json:"name"`
	Description *assertion.Schema `json:"description,omitempty"`
	// Authority is the id of the API key that stored the description, if it is recorded.
	Authority string `json:"authority,omitempty"`
	// Subjects counts the subject names with a visible claim on the predicate.
	Subjects int `json:"subjects"`
	// Approximate says that there were too many claims to count Subjects exactly.
	Approximate bool `json:"approximate,omitempty"`
	// Examples are up to 3 subjects with their answers.
	Examples []Example `json:"examples"`
}

// Example is a subject with its leading value for a predicate.
type Example struct {
	Subject string                `json:"subject"`
	Value   assertion.ObjectValue `json:"value"`
}
