package v1

import "github.com/stemedb/stemedb/assertion"

// ForgetRequest is the body of POST /v1/forget/prepare. It names a question, which a value may
// narrow, or a text, or one passage, or all of the request's scope.
//
//schema:closed
type ForgetRequest struct {
	// AgentID is the agent that wants to forget.
	AgentID   assertion.AgentID `json:"agent_id"`
	Subject   string            `json:"subject,omitempty"`
	Predicate string            `json:"predicate,omitempty"`
	// Value selects the claims that state or deny it, in any spelling or unit that answers count as the same.
	Value *assertion.ObjectValue `json:"value,omitempty"`
	// Request is the hash of a claim on the question from `forget` of POST /v1/texts/extract. It selects what the person has
	// asked to forget, and the messages that state it. Sign its retractions with the reason "a person asked to forget it".
	Request *assertion.Hash `json:"request,omitempty"`
	// Text is the id of a text. It selects the passages and the claims that were extracted from them.
	Text string `json:"text,omitempty"`
	// Passage is the hash of one passage of a text. It selects that and the claims that were extracted from it.
	Passage *assertion.Hash `json:"passage,omitempty"`
	// All selects every claim in the scope of the request, which must have one.
	All bool `json:"all,omitempty"`
	// Erase asks for what an erasure must remove: the claims of every agent, withdrawn ones too. With `records`, a question
	// also takes the messages that its claims were drawn from, and the assistant's replies that repeat their values.
	Erase bool `json:"erase,omitempty"`
	// OtherFacts allows that to erase the other facts from those messages too. Without it, they get backs_other_facts.
	OtherFacts bool `json:"other_facts,omitempty"`
	// Records asks for the records to sign.
	Records bool `json:"records,omitempty"`
	// Cursor is the next_cursor of the page before.
	Cursor string `json:"cursor,omitempty"`
}

// ForgetResponse answers POST /v1/forget/prepare with one page.
type ForgetResponse struct {
	// Records are what the agent has to sign, if the request asks for them. They restore `restores`, store
	// `resumed` and retract `claims`. Read all pages, and then send the records in this order, so that an
	// interrupted attempt can be repeated. An erasure has no retractions, and follows the last record.
	Records []ForgetRecord `json:"records,omitempty"`
	// Claims are those to retract, or to erase.
	Claims []assertion.Hash `json:"claims"`
	// OtherFacts are those of `claims` that go only because the request has `other_facts`.
	OtherFacts []assertion.Hash `json:"other_facts,omitempty"`
	// Sources are to be erased with a scope, because they were named by its claims and by no others.
	Sources []assertion.Hash `json:"sources,omitempty"`
	// Restores are the claims that a forgotten text had updated, and that count again. Restore them
	// before anything goes, so that a second attempt still finds them. Several pages may name the same.
	Restores []assertion.Hash `json:"restores,omitempty"`
	// Resumed are the agent's claims that were only "previously" because the forgotten text was newer. They
	// have no period any more. Sign each, and send it with a supersession of the claim that it replaces.
	Resumed []ExtractedClaim `json:"resumed,omitempty"`
	// Others are the claims that will still say the same: those of other agents and, for a text,
	// those from other sources.
	Others []StillStated `json:"others"`
	// Conclusions are the claims that were derived from the selected facts, directly or not, and still count.
	Conclusions []StillStated `json:"conclusions,omitempty"`
	// ConclusionsTruncated says that there may be more.
	ConclusionsTruncated bool `json:"conclusions_truncated,omitempty"`
	// Texts are the ids of texts that stay although selected claims were extracted from them, or that repeat an erased value.
	Texts []string `json:"texts,omitempty"`
	// Replies are the assistant's passages that repeat a value which is to be erased, and that stay.
	Replies []RepeatingReply `json:"replies,omitempty"`
	// MoreReplies says that there were too many passages to find or list all of those.
	MoreReplies bool   `json:"more_replies,omitempty"`
	NextCursor  string `json:"next_cursor,omitempty"`
	Index       uint64 `json:"index"`
}

// ForgetRecord is an unsigned supersession, with the claims that a client needs in order to check it.
// The client adds its agent and a reason. If a later page names a claim again, skip that record.
type ForgetRecord struct {
	// Type is Restores, Replaces or Retracts. If a restoration is refused with not_owner, an administrator
	// has withdrawn the claim: go on with the next record.
	Type assertion.SupersessionType `json:"type"`
	// Superseded is the hash of `claim`.
	Superseded assertion.Hash `json:"superseded"`
	// Timestamp is one that no earlier supersession of the claim has, so the record is never taken for a repeat.
	Timestamp uint64 `json:"timestamp"`
	// Claim is the claim that is restored, replaced or retracted, without its signatures.
	Claim assertion.Assertion `json:"claim"`
	// Replacement is set for Replaces. It is `claim` without its period of validity. Sign it, and send it
	// to /v1/assert together with the supersession.
	Replacement *assertion.Assertion `json:"replacement,omitempty"`
	// Cause is set for Restores and Replaces. It is a claim of the forgotten text on the same question, or the person's request.
	Cause *assertion.Assertion `json:"cause,omitempty"`
}

// StillStated is a claim that forgetting leaves as it is. It may also be a decision, which stands until
// the question is reopened; its source is then "a decision", and its agent is all zeros.
type StillStated struct {
	Hash      assertion.Hash        `json:"hash"`
	Subject   string                `json:"subject"`
	Predicate string                `json:"predicate"`
	Object    assertion.ObjectValue `json:"object"`
	// Denies says that the claim denies its value.
	Denies bool `json:"denies,omitempty"`
	// Source is the name of its source.
	Source  string            `json:"source"`
	AgentID assertion.AgentID `json:"agent_id"`
}

// RepeatingReply is a passage in which the assistant repeats a value.
type RepeatingReply struct {
	Hash    assertion.Hash `json:"hash"`
	Subject string         `json:"subject"`
}
