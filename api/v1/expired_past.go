package v1

// VerdictExpired is the verdict of a cell of a table whose question was asked about a time before its horizon.
const VerdictExpired = "expired"

// QuestionHorizon says from when on a question can be asked, after some of its replaced claims have expired.
type QuestionHorizon struct {
	// AsOf is the earliest as_of that is answered, in Unix seconds.
	AsOf uint64 `json:"as_of"`
	// KnownAt is the earliest known_at that is answered, in Unix seconds.
	KnownAt uint64 `json:"known_at"`
}

// ThinnedQuestion is a question that has lost replaced claims to expiry.
type ThinnedQuestion struct {
	Subject   string          `json:"subject"`
	Predicate string          `json:"predicate"`
	Horizon   QuestionHorizon `json:"horizon"`
}
