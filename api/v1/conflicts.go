package v1

import "github.com/stemedb/stemedb/assertion"

// The orders of GET /v1/conflicts.
const (
	// SortByConflict puts the highest conflict score first. It is the default.
	SortByConflict = "conflict_score"
	// SortByDissent puts the most dissent first, and then the widest gap between the values.
	SortByDissent = "dissent"
	// SortByTruth puts first the questions on which the truth model disagrees with the answer, and is
	// otherwise like SortByDissent.
	SortByTruth = "truth"
)

// ConflictsResponse answers GET /v1/conflicts.
type ConflictsResponse struct {
	Questions []ContestedQuestion `json:"questions"`
	// Total counts the questions that pass the filters, on all pages.
	Total      int    `json:"total" constraint:"optional"`
	NextCursor string `json:"next_cursor,omitempty"`
	// Doubted counts those of them on which the truth model disagrees with the answer. Only the order `truth` has it.
	Doubted int `json:"doubted,omitempty"`
	// Learning says that a new model of the truth lens is expected soon, which may change that order.
	Learning bool `json:"learning,omitempty"`
	// Notes say what that order lacks, and what to do about it.
	Notes []string `json:"notes,omitempty"`
	Index uint64   `json:"index"`
}

// ContestedQuestion is a question on which sources disagree, under the main names of its subject
// and predicate.
type ContestedQuestion struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	// Label is what people call the subject, if that is the key of a row of matched records.
	Label string `json:"label,omitempty"`
	// Answer is the answer to the question, with its decision if it is settled.
	Answer        *Answer `json:"answer,omitempty"`
	ConflictScore float64 `json:"conflict_score"`
	Disagreement  float64 `json:"disagreement"`
	Status        string  `json:"status"`
	// Leading is the value with the most support, whatever was decided.
	Leading assertion.ObjectValue `json:"leading"`
	// Share is the leading value's part of all support.
	Share  float64 `json:"share"`
	Values int     `json:"values"`
	Voices uint64  `json:"voices"`
	// LastDecision is the log index of the last decision or reopening on the question, or 0 if there was
	// none. Send it with a decision, so that it cannot replace one that you have not seen.
	LastDecision uint64 `json:"last_decision" constraint:"optional"`
	// Findings are what the content defence found in claims for the leading value.
	Findings []assertion.Finding `json:"findings,omitempty"`
}
