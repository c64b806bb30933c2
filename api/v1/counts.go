package v1

import "github.com/stemedb/stemedb/assertion"

// WhyNotReason is why a source does not say just what was written. Later versions may add reasons.
type WhyNotReason string

// The reasons. If several apply, a result has the first.
const (
	// ReasonQuarantined: the claim waits for a review, or a reviewer has rejected it.
	ReasonQuarantined WhyNotReason = "quarantined"
	// ReasonRetracted: this very claim was retracted or corrected.
	ReasonRetracted WhyNotReason = "retracted"
	// ReasonExpired: the claim is dated in an expired past, where what replaced it was retracted. It is not stored.
	ReasonExpired WhyNotReason = "expired"
	// ReasonSourceRetracted: the claim's source is retracted.
	ReasonSourceRetracted WhyNotReason = "source_retracted"
	// ReasonHidden: its stage, a revocation or an empty period keeps the claim out of answers.
	ReasonHidden WhyNotReason = "hidden"
	// ReasonLaterDate: the claim has a date in the past, and one with a later date has replaced it. That is
	// normal when a history is loaded, so clients do not warn of it.
	ReasonLaterDate WhyNotReason = "later_date"
	// ReasonNewerStatement: the claim was stored before, and its signer has replaced it since.
	ReasonNewerStatement WhyNotReason = "newer_statement"
	// ReasonSlowerClock: a claim that the signer stored earlier has a later timestamp.
	ReasonSlowerClock WhyNotReason = "slower_clock"
	// ReasonValuesRemain: the claim counts, but so do earlier values of its signer that it leaves out.
	ReasonValuesRemain WhyNotReason = "values_remain"
	// ReasonOtherSigner: another signing key says something else for the same source.
	ReasonOtherSigner WhyNotReason = "other_signer"
	// ReasonStillStated: another claim of the source gives the value that was retracted or corrected.
	ReasonStillStated WhyNotReason = "still_stated"
	// ReasonRestored: the retraction was stored before, and the claim has been restored since.
	ReasonRestored WhyNotReason = "restored"
	// ReasonUnchecked: the write is stored, but the node could not find out whether it counts.
	ReasonUnchecked WhyNotReason = "unchecked"
)

// WhyNot says why a source does not say just what was written.
type WhyNot struct {
	// Reason is one of quarantined, retracted, expired, source_retracted, hidden, later_date, newer_statement,
	// slower_clock, values_remain, other_signer, still_stated, restored and unchecked. Later versions may add others.
	Reason WhyNotReason `json:"reason"`
	// Detail is the reason in words.
	Detail string `json:"detail"`
	// Fix is what the writer can do about it.
	Fix string `json:"fix"`
	// Claims are those in the way, newest first. A response leaves them out once it has a MiB of them.
	Claims []StandingClaim `json:"claims,omitempty" constraint:"maxItems=10"`
	// WinsAt is the lowest timestamp with which a new claim would replace them, if a timestamp can help.
	WinsAt uint64 `json:"wins_at,omitempty"`
}

// StandingClaim is a claim that stands beside a write, or in its way.
type StandingClaim struct {
	Hash      assertion.Hash        `json:"hash"`
	Object    assertion.ObjectValue `json:"object"`
	Timestamp uint64                `json:"timestamp"`
	// AgentID is the key that signed it.
	AgentID assertion.AgentID `json:"agent_id"`
	// Denies says that the claim denies its object.
	Denies bool `json:"denies,omitempty"`
	// ValidFrom is the start of its period, in Unix seconds.
	ValidFrom *int64 `json:"valid_from,omitempty" constraint:"minimum=-62167305600"`
	// ValidUntil is the end of its period, in Unix seconds.
	ValidUntil *int64 `json:"valid_until,omitempty" constraint:"minimum=-62167305600"`
}
