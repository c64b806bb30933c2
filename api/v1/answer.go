package v1

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// The verdicts. The first four go from best to worst, and VerdictTied ranks with VerdictDisputed.
const (
	VerdictConfirmed    = "confirmed"
	VerdictSingleSource = "single_source"
	VerdictLeading      = "leading"
	VerdictDisputed     = "disputed"
	VerdictTied         = "tied"
	VerdictSettled      = "settled"
	VerdictChallenged   = "challenged"
	VerdictNone         = "none"
)

// A passage answers no question. Its verdict is one of these, or VerdictDisputed.
const (
	VerdictQuotation = "quotation"
	VerdictOutdated  = "outdated"
)

// StatusQuoted is the status of a passage that is not disputed.
const StatusQuoted = "Quoted"

// Answer is what StemeDB makes of all the claims on one question. Every route that answers a
// question gives the same one.
type Answer struct {
	Subject   string `json:"subject" constraint:"optional"`
	Predicate string `json:"predicate"`
	// Text is the answer in a few words, such as "20 mg", "peanuts, soy" or "not flu". It is
	// empty if the verdict is none.
	Text string `json:"text" constraint:"optional"`
	// Verdict says how well the shown values are supported. Several values take the worst verdict,
	// and an outvoted rival can make it worse. A passage is a quotation, unless a claim that was drawn
	// from it is outdated or disputed.
	Verdict string `json:"verdict" constraint:"optional,enum=confirmed|single_source|leading|disputed|tied|settled|challenged|none|quotation|outdated"`
	// Dissent is the support against the shown value, divided by the support for and against it.
	// Of several values it is the largest. The share of an outvoted rival counts too.
	Dissent float64 `json:"dissent" constraint:"optional,minimum=0,maximum=1"`
	// Reason says in a sentence or two why this is the answer.
	Reason string `json:"reason" constraint:"optional"`
	// Lens is the lens that ranked the values.
	Lens string `json:"lens" constraint:"optional"`
	// Rule is the standing rule of the predicate that chose the values, if one did.
	Rule *StandingRule `json:"rule,omitempty"`
	// Via is set if Predicate is a column that passes through a reference, such as advisory.severity.
	Via *Via `json:"via,omitempty"`
	// Shown are the values that answer the question, a decided one first; at most 100.
	Shown []AnswerValue `json:"shown" constraint:"optional"`
	// Against are the rivals of the shown values, strongest first; at most 10.
	Against []AnswerValue `json:"against,omitempty"`
	// Compatible are further claims that contradict no shown value, such as a range around the
	// shown number or the denial of a rival; at most 10.
	Compatible []AnswerValue `json:"compatible,omitempty"`
	// Previously are values that held before, newest first; at most 10.
	Previously []AnswerValue `json:"previously,omitempty"`
	// Unlisted counts the values that did not fit into these lists.
	Unlisted int `json:"unlisted,omitempty"`
	// UnlistedAtLeast says that the count of unlisted values is a lower bound, because the older values of a long history were not counted.
	UnlistedAtLeast bool `json:"unlisted_at_least,omitempty"`
	// Newer is the value of the newest evidence, if that contradicts a shown value. In a tie, it may be one of them.
	Newer *assertion.ObjectValue `json:"newer,omitempty"`

	// Value is the first of the shown values. If the verdict is none, it is the reference stemedb:unknown.
	Value assertion.ObjectValue `json:"value"`
	// Unit is the unit in the predicate's schema. It applies to values of type Number.
	Unit string `json:"unit,omitempty"`
	// Also are further values that hold together with Value; at most 100.
	Also []assertion.ObjectValue `json:"also,omitempty"`
	// Rivals are the strongest values that do not hold, at most 3.
	Rivals []assertion.ObjectValue `json:"rivals,omitempty"`
	// Denied says that Value does not hold, because its denials outweigh it.
	Denied bool `json:"denied,omitempty"`
	// Status is the verdict in fewer grades, ignoring any decision: Unanimous, Agreed,
	// Contested, or NoClaims. A passage is Quoted or Contested.
	Status        string  `json:"status"`
	ConflictScore float64 `json:"conflict_score"`
	// Share is the part of all support that Value has, 0 to 1.
	Share float64 `json:"share"`
	// Values counts all distinct values, listed or not.
	Values int    `json:"values"`
	Voices uint64 `json:"voices"`
	// Newest is the timestamp of the newest claim that counts, in Unix seconds.
	Newest uint64 `json:"newest"`
	Held
	// Aged says that only old evidence keeps the question contested.
	Aged bool `json:"aged,omitempty"`
	// Settled is an administrator's decision on the question.
	Settled *Settled `json:"settled,omitempty"`
	// Findings are what the content defence found in claims for the listed values.
	Findings []assertion.Finding `json:"findings,omitempty"`
	// Truncated says that the answer rests on the newest claims only.
	Truncated bool `json:"truncated,omitempty"`
	// HistoryExpired says that the question was asked about a time before this horizon, in a read of many questions.
	// The answer is then empty and truncated, which does not mean that there was none.
	HistoryExpired *QuestionHorizon `json:"history_expired,omitempty"`
}

// Gist is the same for two answers exactly if they have the same verdict, shown values and rivals. It leaves out their
// order and their support, which every further source changes.
func (a *Answer) Gist() string {
	var values []string
	for role, list := range [][]AnswerValue{a.Shown, a.Against} {
		for _, v := range list {
			values = append(values, fmt.Sprintf("%d %s", role, v.Text))
		}
	}

	slices.Sort(values)
	return fmt.Sprintf("%s %q", a.Verdict, values)
}

// StandingRule says which rule in the description of a predicate has chosen an answer. It has
// either prefer or lens.
type StandingRule struct {
	// Prefer is the name of the preferred source that gave the values.
	Prefer string `json:"prefer,omitempty"`
	// Outvoted says that the evidence alone would have given another answer than that source does.
	Outvoted bool `json:"outvoted,omitempty"`
	// Divided says that the source itself gives rival values, so that a dispute stays in the queue.
	Divided bool `json:"divided,omitempty"`
	// Lens is the predicate's own lens, if no preferred source answers.
	Lens string `json:"lens,omitempty"`
}

// String says the rule in a few words, such as "prefer codes, outvoted". It is empty for nil.
func (r *StandingRule) String() string {
	switch {
	case r == nil:
		return ""
	case r.Prefer == "":
		return "lens " + r.Lens
	case r.Divided:
		return "prefer " + r.Prefer + ", which gives rival values"
	case r.Outvoted:
		return "prefer " + r.Prefer + ", outvoted"
	}
	return "prefer " + r.Prefer
}

// Decides reports whether the rule takes a dispute out of the queue. It is false for nil.
func (r *StandingRule) Decides() bool { return r != nil && r.Prefer != "" && !r.Divided }

// AnswerValue is one value of an answer, with the sources behind it.
type AnswerValue struct {
	Value assertion.ObjectValue `json:"value"`
	// Denied says that this stands for "not Value", and that the sources are those that deny it.
	Denied bool `json:"denied,omitempty"`
	// Text is the value in words, with its unit, and with "not" before a denied one.
	Text string `json:"text"`
	// Verdict is that of this value by itself. Only shown values have one.
	Verdict string `json:"verdict,omitempty" constraint:"enum=confirmed|single_source|leading|disputed|tied|settled|challenged"`
	// Dissent is that of this value by itself. Only shown values have one.
	Dissent float64 `json:"dissent,omitempty" constraint:"minimum=0,maximum=1"`
	// Support is the sum over its voices of confidence, age and the weight of the source class.
	Support float64 `json:"support"`
	// Share is the part of all support that it has, 0 to 1.
	Share float64 `json:"share" constraint:"optional"`
	// Voices counts its independent sources. A claim and its declared copies are one.
	Voices uint64 `json:"voices"`
	// Newest is the timestamp of its newest claim, in Unix seconds.
	Newest uint64 `json:"newest"`
	// Sources are the strongest of its sources, at most 5.
	Sources []AnswerSource `json:"sources"`
	// Findings are what the content defence found in claims for the value.
	Findings []assertion.Finding `json:"findings,omitempty"`
}

// AnswerSource is one source behind a value.
type AnswerSource struct {
	// Hash is the claim's source_hash. For a claim from a named text, it is the hash of that name.
	Hash assertion.Hash `json:"hash"`
	// Name is the source's title or URI, as the claim gives it or as it is registered. Without
	// either, it is the first digits of the hash.
	Name string `json:"name"`
	// Cited is present if the name is not the one that was signed, since any writer can choose a title. It is the name
	// that the hash was made from, or the first digits of the hash if that is not known.
	Cited       string                `json:"cited,omitempty"`
	SourceClass assertion.SourceClass `json:"source_class"`
	// Signers are the signing keys of the claim, in the order in which they have signed. Signatures that a revocation
	// has voided are left out.
	Signers Signers `json:"signers,omitempty" constraint:"maxItems=assertion.MaxSignatures"`
	// Speaker is who has said it, if the claim was drawn from a message that has a name.
	Speaker string `json:"speaker,omitempty"`
	// Claim is the claim that counts for this source.
	Claim assertion.Hash `json:"claim"`
	// Wrote is the value as that claim has it, which may be another spelling or unit.
	Wrote     assertion.ObjectValue `json:"wrote"`
	Timestamp uint64                `json:"timestamp"`
}

// AnswerResponse answers GET /v1/answer.
type AnswerResponse struct {
	Answer
	// Label is what people call the subject, if that is the key of a row of matched records.
	Label string `json:"label,omitempty"`
	// OtherSpellings are questions with claims whose names differ from this one's only in letter
	// case or in the choice among space, _ and -. Their claims are not part of the answer.
	OtherSpellings []Suggestion `json:"other_spellings,omitempty"`
	// Narrower are the narrower subjects that have an answer of their own, in order.
	Narrower []NarrowerAnswer `json:"narrower,omitempty"`
	// NarrowerTruncated says that there are more narrower subjects.
	NarrowerTruncated bool `json:"narrower_truncated,omitempty"`
	// DidYouMean are similar questions that have claims, if this one has none.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
	// LastDecision is the log index of the last decision or reopening on the question, or 0 if there was
	// none. Send it with a decision, so that it cannot replace one that you have not seen.
	LastDecision uint64 `json:"last_decision" constraint:"optional"`
	// Receipt is present if one was asked for.
	Receipt *Receipt `json:"receipt,omitempty"`
	Index   uint64   `json:"index"`
}
