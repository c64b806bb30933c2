package v1

// The bounds of GET /v1/find.
const (
	// MaxFindCandidates bounds the questions that are resolved to list what refers to an entity.
	// It does not bound GET /v1/find.
	MaxFindCandidates = 1000
	// MaxFindConditions bounds how often where and show may each be given.
	MaxFindConditions = 10
)

// FindResponse answers GET /v1/find.
type FindResponse struct {
	Matches []FindMatch `json:"matches"`
	// Total counts the matches of all pages, or with `after` those behind that name. It is exact unless Truncated is set.
	Total int    `json:"total"`
	Lens  string `json:"lens"`
	// Candidates counts the subjects that were resolved.
	Candidates int `json:"candidates"`
	// Truncated says that other subjects may match too, and may sort before these. Notes say
	// which limit was reached.
	Truncated bool `json:"truncated,omitempty"`
	// Notes say why subjects that might be expected are missing.
	Notes []string `json:"notes,omitempty"`
	// DidYouMean corrects predicates and values that no claim has.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
	NextCursor string       `json:"next_cursor,omitempty"`
	// NextAfter is the last subject of an unsorted page, if more follow. As `after`, it continues behind that name.
	NextAfter string `json:"next_after,omitempty"`
	Index     uint64 `json:"index"`
}

// FindMatch is a subject that meets every condition.
type FindMatch struct {
	Subject string `json:"subject"`
	// Label is what people call the subject, if that is the key of a row of matched records.
	Label string `json:"label,omitempty"`
	// Answers are the answers for the predicates of where, sort and show, in that order, each once.
	// A predicate without an answer is left out.
	Answers []Answer `json:"answers"`
}

// Via names the questions behind a column that passes through a reference. The values, sources and rivals of such a
// column are those of its targets, and its verdict is the weakest of all these questions.
type Via struct {
	// Reference is the predicate of the row's subject that refers to the targets, and Verdict is that of its answer.
	Reference string `json:"reference"`
	Verdict   string `json:"verdict" constraint:"enum=confirmed|single_source|leading|disputed|tied|settled|challenged"`
	// Targets are the subjects that it refers to and that have an answer for Predicate.
	Targets   []string `json:"targets"`
	Predicate string   `json:"predicate"`
}
