package v1

import (
	"encoding/json"

	"github.com/stemedb/stemedb/assertion"
)

// MaxPassages bounds the messages and the passages of one text.
const MaxPassages = 10000

// MaxInstructionBytes bounds the instructions that a caller adds for the extracting model.
const MaxInstructionBytes = 16000

// MaxUTCOffset bounds the offset of a time zone, in seconds.
const MaxUTCOffset = 86400

// TextRequest is the body of POST /v1/texts/prepare: a text or a conversation to cut into passages.
//
//schema:closed
type TextRequest struct {
	// Messages are a text that does not grow. A plain text is one message without a speaker.
	Messages []TextMessage `json:"messages,omitempty" constraint:"minItems=1,maxItems=MaxPassages"`
	// History is a conversation that may grow, in place of Messages. Its items are strings, or the messages of
	// OpenAI, Anthropic, Gemini, LangChain, Pydantic AI or the Vercel AI SDK.
	History []any `json:"history,omitzero"`
	// Conversation names the one that History belongs to. Without a name, a history continues the
	// conversation of the same source whose messages it begins with.
	Conversation string `json:"conversation,omitempty"`
	// Append says that all of History is new to that conversation.
	Append bool `json:"append,omitempty"`
	// Extract says that a model is to read the text or the new messages. Vote on each passage that it has
	// read, or a later call returns the passage for the model again.
	Extract bool `json:"extract,omitempty"`
	// PromptBudget is the one that POST /v1/texts/extract will get. It decides how large the parts are.
	PromptBudget int `json:"prompt_budget,omitempty" constraint:"minimum=2000,maximum=100000"`
	// Timestamp is the time of the messages that have none, in Unix seconds. The default is now.
	Timestamp *uint64 `json:"timestamp,omitempty"`
	// WrittenTime is Timestamp as the user has written it, if that was in ISO 8601. It tells whether the time had a
	// zone, and which.
	WrittenTime string `json:"written_time,omitempty"`
	// UTCOffset is the caller's time zone, in seconds east of UTC. It gives the speaker's date for a time in UTC or in
	// Unix seconds, and is the zone of a time without one that would otherwise be in the future.
	UTCOffset int `json:"utc_offset,omitempty"`
	// Replace says that new words under the id of a stored message replace the old ones, and that the caller carries
	// out `replaced`. Without it, the old words stay.
	Replace bool `json:"replace,omitempty"`
	// AgentID is the agent that will sign the passages.
	AgentID assertion.AgentID `json:"agent_id"`
	// Source is what people call the text. Texts of one name are one voice, together with the source of that name.
	Source string `json:"source,omitempty"`
	// SourceClass is the kind of source, by default Anecdotal.
	SourceClass *assertion.SourceClass `json:"source_class,omitempty"`
}

// TextMessage is a text, or one turn of a conversation.
//
//schema:closed
type TextMessage struct {
	Text string `json:"text,omitempty"`
	// Speaker is put before each passage of the message.
	Speaker string `json:"speaker,omitempty"`
	// Timestamp is when it was said, in Unix seconds. The default is now.
	Timestamp *uint64 `json:"timestamp,omitempty"`
}

// TextResponse answers POST /v1/texts/prepare.
type TextResponse struct {
	// ID names the text. The same messages from the same source in the same scope have the same one.
	ID string `json:"id"`
	// Passages are claims without signatures. Sign them and send them to POST /v1/assert/batch.
	Passages []assertion.Assertion `json:"passages"`
	// Parts are the hashes of the passages, in groups that are small enough for one call of a model. With `extract`,
	// they leave out what a model has read.
	Parts [][]assertion.Hash `json:"parts"`
	// Unread are parts that earlier calls on the conversation have stored, and that the model has yet to read.
	Unread [][]assertion.Hash `json:"unread,omitempty"`
	// Replaced is the plan for forgetting the earlier words of edited messages, with the claims that were drawn from
	// them. Check and send its records as for this text's id, after you have stored the passages and before you extract.
	Replaced *ForgetResponse `json:"replaced,omitempty"`
	// LastStored is the position in the history, counted from 1, of the last message that an earlier call has stored.
	LastStored int `json:"last_stored,omitempty"`
	// Notes say what was left out.
	Notes []string `json:"notes,omitempty"`
	Index uint64   `json:"index"`
}

// ExtractRequest is the body of POST /v1/texts/extract.
//
//schema:closed
type ExtractRequest struct {
	// Passages are stored passages of one text, in their order.
	Passages []assertion.Hash `json:"passages" constraint:"minItems=1,maxItems=MaxLimit"`
	// AgentID is the agent that will sign the claims. Only its own claims can be updated.
	AgentID assertion.AgentID `json:"agent_id"`
	// Reply is what the model answered. Leave it out to get the messages for the model.
	Reply *string `json:"reply,omitempty"`
	// Instructions of the caller's own are added to those for the model.
	Instructions string `json:"instructions,omitempty"`
	// PromptBudget bounds the messages for the model, without Instructions. It is a number of tokens from 2,000 to
	// 100,000, by default 3,200.
	PromptBudget int `json:"prompt_budget,omitempty" constraint:"minimum=2000,maximum=100000"`
	// Exact keeps the model's names, even if one in use differs only in spelling.
	Exact bool `json:"exact,omitempty"`
	// Forget offers the model an action for a person's request to forget something, and says that the caller carries
	// out `forget` of the response.
	Forget bool `json:"forget,omitempty"`
}

// ExtractResponse answers POST /v1/texts/extract.
type ExtractResponse struct {
	// Messages are what to send to the model. They are present if the request had no reply, or a
	// malformed one, unless all passages are hidden.
	Messages []ModelMessage `json:"messages,omitempty"`
	// Retry is present if a quotation of the reply is not in the passages, which then count as unread. Store Claims, and
	// send these messages to the model to have the rest corrected.
	Retry []ModelMessage `json:"retry,omitempty"`
	// Schema is the JSON Schema of a reply, for services that have structured output. It comes with Messages and Retry.
	Schema json.RawMessage `json:"schema,omitempty"`
	// Malformed says what is wrong with the reply.
	Malformed string `json:"malformed,omitempty"`
	// Claims are those of the reply whose quotation occurs in the passages.
	Claims []ExtractedClaim `json:"claims"`
	// Forget are claims without signatures that record people's requests to forget their values. Sign and store all of
	// them after Claims, and then give the hash of each to POST /v1/forget/prepare as `request`.
	Forget []assertion.Assertion `json:"forget,omitempty"`
	// Outdated are claims of other signing keys that the reply would replace, join or forget if they were the agent's.
	// Give them to POST /v1/signers/check before you store anything.
	Outdated []assertion.Hash `json:"outdated,omitempty"`
	// Notes say which claims were left out or changed, and why.
	Notes []string `json:"notes,omitempty"`
	Index uint64   `json:"index"`
}

// ModelMessage is a message for a chat model.
type ModelMessage struct {
	Role    string `json:"role" constraint:"enum=system|user|assistant"`
	Content string `json:"content"`
}

// ExtractedClaim is a claim that a model found in a text.
type ExtractedClaim struct {
	// Action is what the model chose to do.
	Action string `json:"action" constraint:"enum=add|also|contradict|update"`
	// Assertion is the claim without signatures. It is derived from the passages that it quotes.
	Assertion assertion.Assertion `json:"assertion"`
	// Replaces are the agent's own claims that it withdraws, as an update or as a person's word after the
	// assistant's. Send supersessions of them with the claim.
	Replaces []assertion.Hash `json:"replaces,omitempty"`
}
