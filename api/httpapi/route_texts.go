package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/bodies"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/texts"
)

// exampleAgent is the agent in examples of requests that nobody signs.
const exampleAgent = `"agent_id":"d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"`

func prepareTextRoute() route {
	return readRoute(parseText, prepareText, route{
		method: http.MethodPost, path: "/v1/texts/prepare", access: auth.Read, writeOnly: ownSourcesByReader, scope: noSubject,
		weight: smallWeight, citesAll: ifChecked,
		id: "prepareText", tag: tagClaims, summary: "Cut a text into passages to sign",
		description: "Returns a claim for each passage, with a subject in the scope of the request. Search finds passages; tables, " +
			"disputes and lists of names leave them out. Of a `history`, only the new messages are returned. Stores nothing.",
		body: &bodyDoc{description: "The text, in at most 1 MiB. A history may have 8 MiB and 100,000 messages, if its new messages have at most 1 MiB.", media: []string{v1.MediaJSON}, schemas: []string{"TextRequest"},
			example: `{"messages":[{"speaker":"Mara","text":"I moved to Porto in May."}],"source":"chat",` + exampleAgent + `}`},
		answers: []answerDoc{{http.StatusOK, "The passages.", v1.MediaJSON, "TextResponse"}},
		codes:   slices.Concat(claimCodes(), bodyCodes()),
	})
}

// textCall is a request to prepare a text, with the call that has paid for its body.
type textCall struct {
	v1.TextRequest
	call *call
}

// freeHistoryBytes bounds the part of a body that is refunded because it repeats what is stored. Reading it is work too.
const freeHistoryBytes = 1 << 20

// prepareText charges a chat only for its new messages, although each of its calls sends the whole history.
func prepareText(r query.Reader, req textCall) (*v1.TextResponse, error) {
	name := unicode15.NFC(req.Source)
	if r.Own != nil && !r.Own(assertion.SourceNamed(name), func(assertion.Hash) string { return name }) { // the answer tells what is stored of a conversation
		return nil, auth.RefuseRead(req.call.key)
	}

	out, err := texts.PrepareText(r, req.TextRequest)
	if err != nil || out.LastStored == 0 || req.call.account == nil {
		return out, err
	}
	fresh, err := json.Marshal(req.History[out.LastStored:])
	if err != nil {
		return nil, err
	}
	paid := max(int64(len(fresh)), req.call.Request().ContentLength-freeHistoryBytes)
	req.call.account.ReduceRead(limits.QueryCost(1) + limits.BodyCost(paid))
	req.call.showQuota()
	return out, nil
}

func parseText(c *call) textCall {
	var req v1.TextRequest
	c.query.refuse(readText(c, &req))
	if req.UTCOffset < -v1.MaxUTCOffset || req.UTCOffset > v1.MaxUTCOffset {
		c.query.refuse(&fault.Error{Code: assertion.CodeInvalidField, Field: "utc_offset", Detail: "it is more than a day", Fix: "give seconds east of UTC"})
	}
	c.requireAgent(req.AgentID)
	c.checkPromptBudget(req.PromptBudget)
	if req.History == nil {
		c.refuseEmpty("messages", len(req.Messages), v1.MaxPassages)
	}
	if req.Messages != nil && (req.History != nil || req.Conversation != "" || req.Append) {
		c.query.refuse(&fault.Error{Code: assertion.CodeInvalidField, Field: "messages", Detail: "they are a text that does not grow", Fix: "send a conversation as history alone"})
	}
	long := func(m v1.TextMessage) bool { return len(m.Speaker) > assertion.MaxNameBytes }
	if len(req.Source) > assertion.MaxNameBytes || slices.ContainsFunc(req.Messages, long) {
		c.query.refuse(&fault.Error{Code: assertion.CodeSourceMetadataInvalid, Field: "source",
			Detail: fmt.Sprintf("the name of the source or of a speaker has more than %d bytes", assertion.MaxNameBytes), Fix: "shorten it"})
	}
	return textCall{req, c}
}

// passageCost is about the most memory that one passage of an answer takes, however short its message.
const passageCost = 4 << 10

func inspectText(body []byte) (cost int64, err error) {
	values, err := inspectStrictly(body, v1.MaxBatchBytes,
		listLimit{"messages", v1.MaxPassages, assertion.CodeInvalidField}, listLimit{"history", chat.MaxMessages, v1.CodeBodyTooLarge})
	if refusal, refused := errors.AsType[*fault.Error](err); refused && refusal.Code == v1.CodeBodyTooLarge {
		refusal.Fix = "name the conversation, and send only its last messages"
	}
	return bodies.CostOfValues(values) + passageCost*int64(min(values, v1.MaxPassages)), err
}

func readText(c *call, req *v1.TextRequest) error {
	body, err := inspectedJSON(c, v1.MaxBatchBytes, inspectText)
	if err != nil {
		return err
	}
	err = decodeStrictly(body, req)
	if req.History == nil && len(body) > v1.MaxAssertBytes {
		return tooLarge(v1.MaxAssertBytes)
	}
	return err
}

func extractRoute() route {
	return readRoute(parseExtract, texts.Extract, route{
		method: http.MethodPost, path: "/v1/texts/extract", access: auth.Read, scope: byHash,
		weight: smallWeight,
		id:     "extract", tag: tagClaims, summary: "What to ask a model about passages, and the claims in its reply",
		description: "Without `reply`, returns the messages for a chat model, which hold the passages, earlier messages and related answers. With `reply`, " +
			"checks each quotation and returns the claims to sign. The node calls no model, and stores nothing.",
		body: &bodyDoc{description: "The passages, and the model's reply.", media: []string{v1.MediaJSON}, schemas: []string{"ExtractRequest"},
			example: `{"passages":["` + exampleClaim().ContentHash().String() + `"],` + exampleAgent + `}`},
		answers: []answerDoc{{http.StatusOK, "The messages, or the claims.", v1.MediaJSON, "ExtractResponse"}},
		codes:   append(bodyCodes(), assertion.CodeMissingField, v1.CodeAssertionNotFound, v1.CodeErased),
	})
}

func parseExtract(c *call) (req v1.ExtractRequest) {
	c.query.refuse(strictBodyWithin(c, v1.MaxAssertBytes, &req, listLimit{"passages", v1.MaxLimit, assertion.CodeInvalidField}))
	c.requireAgent(req.AgentID)
	c.checkPromptBudget(req.PromptBudget)
	c.refuseEmpty("passages", len(req.Passages), v1.MaxLimit)
	if len(req.Instructions) > v1.MaxInstructionBytes {
		c.query.refuse(&fault.Error{Code: assertion.CodeInvalidField, Field: "instructions",
			Detail: fmt.Sprintf("they have more than %d bytes", v1.MaxInstructionBytes), Fix: "shorten them"})
	}
	return req
}

func (c *call) checkPromptBudget(tokens int) {
	if tokens != 0 && (tokens < prose.MinBudget || tokens > prose.MaxBudget) {
		c.query.refuse(&fault.Error{Code: assertion.CodeInvalidField, Field: "prompt_budget",
			Detail: fmt.Sprintf("%d tokens", tokens), Fix: fmt.Sprintf("give %d to %d", prose.MinBudget, prose.MaxBudget)})
	}
}

func (c *call) requireAgent(agent assertion.AgentID) {
	if agent.IsZero() {
		c.query.refuse(&fault.Error{Code: assertion.CodeMissingField, Field: "agent_id", Detail: "no agent is named", Fix: "give the id of the agent that will sign"})
	}
}

// refuseEmpty refuses a list without items. most is only for the message.
func (c *call) refuseEmpty(field string, n, most int) {
	if n == 0 {
		c.query.refuse(&fault.Error{Code: assertion.CodeInvalidField, Field: field, Detail: "0 items", Fix: fmt.Sprintf("send 1 to %d", most)})
	}
}
