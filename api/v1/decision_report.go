package v1

import "github.com/stemedb/stemedb/assertion"

// DecisionReport answers GET /v1/decisions/report.
type DecisionReport struct {
	// Decisions counts the settled questions that the rules were tried on.
	Decisions int `json:"decisions"`
	// Lenses has a score for each lens, over all predicates together, the best first.
	Lenses []RuleScore `json:"lenses"`
	// Sources has a score for each source and predicate, the best first; at most 1,000.
	Sources []RuleScore `json:"sources"`
	// Offers are the rules that have done well enough to become standing rules, the best first; at most 10.
	Offers []RuleOffer `json:"offers"`
	// Candidates are the sources that have won enough decisions for an offer, but too few on answers like
	// those that they would overturn. The best is first; at most 10.
	Candidates []RuleCandidate `json:"candidates,omitempty"`
	// Learning says that a new model of the truth lens is expected soon, so it is worth asking again.
	Learning bool `json:"learning,omitempty"`
	// Notes say what the report lacks, and what to do about it.
	Notes []string `json:"notes,omitempty"`
	Index uint64   `json:"index"`
}

// RuleScore says how a lens, or preferring a source for a predicate, would have done on the decisions. It is
// compared with the answers that the present rules give without the decisions.
type RuleScore struct {
	// Lens is the name of a lens. It is absent for a source.
	Lens string `json:"lens,omitempty"`
	// Predicate is what the source would be preferred for. It is absent for a lens.
	Predicate string          `json:"predicate,omitempty"`
	Source    *assertion.Hash `json:"source_hash,omitempty"`
	// SourceName is what people call the source.
	SourceName string `json:"source_name,omitempty"`
	// Decisions counts those that the rule was tried on. A source is tried where it has a claim.
	Decisions int `json:"decisions"`
	// Right counts those of them that the rule agrees with.
	Right int `json:"right"`
	// Wins counts the decisions that the rule agrees with, where the present answer is wrong or tied.
	Wins int `json:"wins"`
	// Losses counts the decisions on which the rule does worse than the present answer.
	Losses int `json:"losses"`
}

// Rule names the rule in words.
func (s RuleScore) Rule() string {
	if s.Lens != "" {
		return "the lens " + s.Lens
	}
	return "prefer " + s.SourceName + " for " + s.Predicate
}

// RuleOffer is a standing rule that a reviewer can accept.
type RuleOffer struct {
	RuleScore
	// ID names the offer in every report. For a lens, it is its name.
	ID string `json:"id"`
	// Descriptions are those of the predicates with the rule added. To accept it, send each to POST /v1/predicates.
	Descriptions []assertion.Schema `json:"descriptions"`
	// Preview is absent if the request asked for none.
	Preview *RulePreview `json:"preview,omitempty"`
}

// Predicates are those that the rule would be set for.
func (o RuleOffer) Predicates() (names []string) {
	for i := range o.Descriptions {
		names = append(names, o.Descriptions[i].Name)
	}
	return names
}

// RuleCandidate is a source that needs a few more decisions before it can be offered.
type RuleCandidate struct {
	RuleScore
	// Reason says in plain sentences why it is not on offer yet.
	Reason string `json:"reason"`
	// Questions are the ones to decide next, because preferring the source would overturn their answers; at most 5.
	Questions []RuleExample `json:"questions"`
}

// RulePreview says what accepting one offer would do to the answers.
type RulePreview struct {
	// Changes counts the answers that would get another value. As in a table, the value of a tie is its first.
	Changes int `json:"changes"`
	// Ties counts the ties that would end in favour of their first value.
	Ties int `json:"ties"`
	// Respelt counts the other answers that would keep their value, but spell it differently.
	Respelt int `json:"respelt"`
	// Truncated says that there were too many questions to look at, so more answers may change.
	Truncated bool `json:"truncated,omitempty"`
	// Examples are some of these answers, changed values first. An offer has at most 10, and those that
	// were asked for share 1,000.
	Examples []RuleExample `json:"examples"`
	// Digest stands for all the counted answers, before and after. It differs if any of them does, listed or not.
	Digest string `json:"digest,omitempty"`
}

// RuleExample is an answer in words, before and after a rule is accepted.
type RuleExample struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	Before    string `json:"before"`
	After     string `json:"after"`
}
