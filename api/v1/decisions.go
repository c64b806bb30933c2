package v1

import "github.com/stemedb/stemedb/assertion"

// SettleRequest is the body of POST /v1/decisions.
//
//schema:closed
type SettleRequest struct {
	assertion.Settlement
	// LastDecision is only for requests: the log index of the last decision or reopening that you have seen on
	// the question, as its answer gives it, or 0 for none. If the question's last one is another, nothing is stored.
	LastDecision *uint64 `json:"last_decision,omitempty"`
}

// SettleAllRequest is the body of POST /v1/decisions/batch.
//
//schema:closed
type SettleAllRequest struct {
	assertion.Settlements
}

// PastDecision is a decision or a reopening in the history of a question.
type PastDecision struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	// Value is what the question was settled on. It is absent if the question was reopened.
	Value *assertion.ObjectValue `json:"value,omitempty"`
	// Denied says that the decision denied the value.
	Denied bool `json:"denied,omitempty"`
	// Also are the further values that it accepted or denied.
	Also []assertion.DecidedValue `json:"also,omitempty"`
	// ValidUntil is when the decision ends or has ended, in Unix seconds. It is absent if the decision has no end.
	ValidUntil uint64 `json:"valid_until,omitempty"`
	// Erased says that an erasure has removed the reason, and the value if there was one.
	Erased bool   `json:"erased,omitempty"`
	Reason string `json:"reason"`
	// By is who decided, as the request wrote it.
	By string `json:"by,omitempty"`
	// Authority is the API key or person that stored the decision in this cluster. Unlike By, it is verified.
	Authority string           `json:"authority,omitempty"`
	Evidence  []assertion.Hash `json:"evidence,omitempty"`
	// At is when the decision was stored in this cluster, in Unix seconds.
	At       uint64 `json:"at"`
	LogIndex uint64 `json:"log_index"`
	// Last says that nothing was decided on the question afterwards.
	Last bool `json:"last"`
	// Together counts the questions that were decided together with this one, including it. Only the history has it.
	Together int `json:"together,omitempty"`
	// Undoable counts those of them on which nothing was decided afterwards. Only the history has it.
	Undoable int `json:"undoable,omitempty"`
}

// Values returns all values that the decision named, and none for a reopening.
func (d *PastDecision) Values() []assertion.DecidedValue {
	return assertion.DecidedValues(d.Value, d.Denied, d.Also)
}

// DecisionHistoryResponse answers GET /v1/decisions/history.
type DecisionHistoryResponse struct {
	Decisions []PastDecision `json:"decisions"`
	// NextCursor continues the list, also after a short or empty page.
	NextCursor string `json:"next_cursor,omitempty"`
	Index      uint64 `json:"index"`
}

// UndoDecisionRequest is the body of POST /v1/decisions/undo. It names one decision or reopening.
//
//schema:closed
type UndoDecisionRequest struct {
	Subject   string `json:"subject" constraint:"name"`
	Predicate string `json:"predicate" constraint:"name"`
	// LogIndex is that of the decision.
	LogIndex uint64 `json:"log_index"`
	// Reason says why it is undone.
	Reason string `json:"reason" constraint:"minLength=1"`
	// By is who undoes it, as the request writes it.
	By string `json:"by,omitempty"`
}

// DecidedResponse answers POST /v1/decisions/batch and POST /v1/decisions/undo.
type DecidedResponse struct {
	// Results has one entry for each question.
	Results []DecisionResult `json:"results"`
	// Index is the log index of the decisions that were stored.
	Index uint64 `json:"index"`
}

// DecisionResult is what became of one of several decisions.
type DecisionResult struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	// Status is "exists" if an earlier try has stored the decision, and "refused" if its condition failed.
	Status Status `json:"status" constraint:"enum=created|exists|refused"`
	// Decision is the question's last decision, unless this request has made it or there is none.
	Decision *PastDecision `json:"decision,omitempty"`
}

// Why a preview leaves a dispute out.
const (
	// LeftOutSilent means that the source gives none of the values in dispute.
	LeftOutSilent = "source_silent"
	// LeftOutSeveral means that the source gives several values, or that the answer is a list.
	LeftOutSeveral = "several_values"
	// LeftOutDenial means that the source only denies a value.
	LeftOutDenial = "source_denies"
	// LeftOutDecided means that the question has a decision, which is challenged.
	LeftOutDecided = "already_decided"
	// LeftOutLarge means that the question has too many claims to tell what the source gives.
	LeftOutLarge = "too_many_claims"
)

// DecisionPreviewResponse answers GET /v1/decisions/preview.
type DecisionPreviewResponse struct {
	// Proposals are what would be decided, in the order of the questions' names.
	Proposals []Proposal `json:"proposals"`
	// LeftOut are the disputes that would stay open, by cause.
	LeftOut []LeftOut `json:"left_out"`
	// Total counts the waiting disputes that pass the filters.
	Total int `json:"total"`
	// Unexamined counts those that did not fit into this preview. Ask again after deciding.
	Unexamined int    `json:"unexamined"`
	Index      uint64 `json:"index"`
}

// Proposal is a decision that a preview proposes.
type Proposal struct {
	// Decision is what to send to POST /v1/decisions/batch.
	Decision assertion.ConditionalSettlement `json:"decision"`
	// Text is its value in words.
	Text string `json:"text"`
	// Over are the values that it overrules, in words; at most 3.
	Over []string `json:"over"`
	// Changes says that the answer now shows another value, or several.
	Changes bool `json:"changes"`
}

// LeftOut are the disputes that a preview leaves out for one cause.
type LeftOut struct {
	Why   string `json:"why" constraint:"enum=source_silent|several_values|source_denies|already_decided|too_many_claims"`
	Count int    `json:"count"`
	// Questions are the first of them, at most 100.
	Questions []LeftOutQuestion `json:"questions"`
}

// LeftOutQuestion names a dispute that a preview leaves out.
type LeftOutQuestion struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
}
