package mcp

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/memory/forgetting"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/lens/literal"
)

func rememberTool() tool {
	value := valueParam
	value.kind = valuesKind
	return tool{
		name: "remember", summary: "Store a text, and claims that quote it.", effect: signs, ownNames: true,
		example: `{"text":"Jo left"}`,
		params: []param{
			{name: "text", description: "In full, e.g. a note", prose: true},
			{name: "conversation", description: "To add to, e.g. trip"},
			{name: "messages", kind: jsonKind, description: `Or a chat, e.g. [["user","Hi"]]`, prose: true},
			{name: "append", kind: booleanKind, description: "All new, e.g. true"},
			{name: "source", description: "Name, e.g. chat"},
			{name: "claims", kind: objectsKind, description: "Facts, e.g. dates", maxItems: prose.MaxValues, fields: []param{
				subjectParam, predicateParam, value, {name: "quote", description: "Verbatim, e.g. left", required: true},
				actionParam,
				{name: "replaces", kind: valuesKind, description: "Update only this, e.g. 75"},
				{name: "denies", kind: booleanKind, description: "Not this value, e.g. true"},
				{name: "lasting", kind: booleanKind, description: "Vital, e.g. true"},
				{name: "until", description: "Last day, e.g. 2026-01-31"},
			}},
			{name: "source_class", description: "As in state, e.g. Expert"},
			{name: "time", description: "Said, e.g. 2026-01-31"},
			budgetParam.unlisted(),
		},
		run: (*call).remember,
	}
}

func (c *call) remember(ctx context.Context) (string, error) {
	claims := argument[[]arguments](c.args, "claims", nil)
	req, err := c.textRequest()
	if err != nil {
		return "", err
	}
	req.Extract = req.History != nil && len(claims) > 0
	text, err := c.prepareText(ctx, req)
	if err != nil {
		return "", err
	}
	for _, note := range text.Notes {
		c.notes = append(c.notes, "Note: "+oneLine(note))
	}
	edits, err := forgetting.OfEdits(ctx, c.Client, c.Prefix, text)
	if err != nil {
		return "", err
	}
	lines, err := c.storePassages(ctx, text)
	if err == nil {
		_, err = edits.CarryOut(ctx, c.Client, c.Key, "the message was edited")
	}
	if err != nil || len(claims) == 0 {
		return strings.Join(lines, "\n"), err
	}
	parts := slices.Concat(text.Unread, text.Parts)
	if len(parts) == 0 {
		return lines[0] + "\nNo claim was stored: claims can quote only new messages. Call state instead.", nil
	}
	got, err := c.checkClaims(ctx, slices.Concat(parts...), claims)
	if err != nil {
		return strings.Join(lines, "\n"), err
	}
	reports, err := c.storeExtracted(ctx, got)
	if len(got.Retry) > 0 {
		lines = append(lines, "The text counts as unread. Send it once more, without append, and with exact quotations for the claims that were left out.")
	} else if err == nil {
		err = c.markRead(ctx, readPassages(text, got.Claims))
	}
	return strings.Join(append(lines, reports...), "\n"), err
}

// readPassages returns those that the claims of a call are a reply on. Nobody shows the agent the unread passages of
// earlier calls, so beside new ones they count only if a claim quotes them.
func readPassages(text *v1.TextResponse, claims []v1.ExtractedClaim) []assertion.Hash {
	read := slices.Concat(text.Parts...)
	for _, passage := range slices.Concat(text.Unread...) {
		quotes := func(c v1.ExtractedClaim) bool { return slices.Contains(c.Assertion.DerivedFrom, passage) }
		if len(text.Parts) == 0 || slices.ContainsFunc(claims, quotes) {
			read = append(read, passage)
		}
	}
	return read
}

// markRead tells later calls and contexts that a model has read some passages.
func (c *call) markRead(ctx context.Context, passages []assertion.Hash) error {
	for _, passage := range passages {
		vote := &assertion.Vote{AssertionHash: passage, Weight: 1, Timestamp: now()}
		vote.Sign(c.Key)
		if _, err := c.Client.Vote(ctx, vote); err != nil {
			return err
		}
	}
	return nil
}

// prepareText adds the caller's time zone to a request.
func (c *call) prepareText(ctx context.Context, req v1.TextRequest) (*v1.TextResponse, error) {
	req.Replace = req.Conversation != ""
	_, req.UTCOffset = time.Now().Zone()
	if isTimeOfDay(c.args.text("time")) {
		req.WrittenTime = c.args.text("time")
	}
	return c.Client.PrepareText(ctx, req)
}

func (c *call) textRequest() (req v1.TextRequest, err error) {
	req = v1.TextRequest{AgentID: assertion.AgentOf(c.Key), Source: c.args.text("source"),
		Conversation: c.args.text("conversation"), Append: argument(c.args, "append", false)}
	if name := c.args.text("source_class"); name != "" {
		class, err := literal.Class(name)
		if err != nil {
			return req, err
		}
		req.SourceClass = &class
	}
	if req.Timestamp, _, err = givenTime(c.args); err != nil { // the node decides whether it is local time
		return req, err
	}
	switch text, messages := c.args.text("text"), c.args.text("messages"); {
	case (text == "") == (messages == ""):
		return req, errors.New("give either text or messages")
	case messages != "":
		if json.Unmarshal([]byte(messages), &req.History) != nil {
			return req, errors.New(`messages: expected a list such as [{"role":"user","content":"Hi"}]`)
		}
	case req.Conversation != "" || req.Append:
		req.History = []any{text}
	default: // a plain text, which never grows
		req.Messages = []v1.TextMessage{{Text: text}}
	}
	return req, nil
}

func (c *call) storePassages(ctx context.Context, text *v1.TextResponse) (lines []string, _ error) {
	var hidden []string
	for part := range slices.Chunk(text.Passages, v1.MaxBatchClaims) {
		claims := make([]*assertion.Assertion, len(part))
		for i := range part {
			claims[i] = &part[i]
			claims[i].Sign(c.Key, now())
		}
		stored, err := c.Client.AssertBatch(ctx, claims)
		if err != nil {
			return nil, err
		}
		for i, result := range stored.Results {
			switch result.Status {
			case v1.StatusRefused:
				refusal := &client.Error{Problem: v1.Problem{Code: result.Code, Field: result.Field, Detail: result.Detail, Fix: result.Fix}}
				return nil, fmt.Errorf("%s was refused, so the text is incomplete: %w", claims[i].Subject, refusal)
			case v1.StatusQuarantined:
				hidden = append(hidden, strings.Join(append([]string{hashText(*result.Hash)}, warnings(result.Findings)...), " "))
			}
		}
	}
	lines = []string{fmt.Sprintf("stored text %s in %s", text.ID, count(len(text.Passages), "passage"))}
	if len(hidden) > 0 {
		lines = append(lines, "quarantined until an administrator approves: "+enumerate(hidden, 0, c.budget/2, oneLine))
	}
	return lines, nil
}

// checkClaims has the node check claims as it checks the reply of a model.
func (c *call) checkClaims(ctx context.Context, passages []assertion.Hash, claims []arguments) (*v1.ExtractResponse, error) {
	for _, args := range claims {
		var values []any
		for _, text := range argument(args, "value", []string{args.text("value")}) {
			var value any = text
			if typed, _ := literal.Value(text, ""); typed.Kind() != assertion.KindText { // without a type it cannot fail
				value = json.RawMessage(text)
			}
			values = append(values, value)
		}
		args["subject"], args["value"] = strings.TrimPrefix(args.text("subject"), c.Prefix), values
	}
	reply, err := json.Marshal(claims)
	if err != nil {
		return nil, err
	}
	got, err := c.Client.Extract(ctx, v1.ExtractRequest{Passages: passages, AgentID: assertion.AgentOf(c.Key), Reply: new(string(reply)), Exact: c.ExactNames})
	switch {
	case err != nil:
		return nil, err
	case got.Malformed != "":
		return nil, fmt.Errorf("claims: %s", got.Malformed)
	}
	for _, note := range got.Notes {
		c.notes = append(c.notes, "Note: "+oneLine(note))
	}
	return got, nil
}

func (c *call) storeExtracted(ctx context.Context, got *v1.ExtractResponse) ([]string, error) {
	claims := got.Claims
	if len(claims) == 0 {
		return []string{"No claim was stored."}, nil
	}
	drafts := make([]draft, len(claims))
	for i := range claims {
		drafts[i] = draft{claim: &claims[i].Assertion, corrects: claims[i].Replaces}
	}

	if len(got.Outdated) > 0 {
		if err := c.checkDrafts(ctx, drafts, v1.SignerCheckRequest{Outdated: got.Outdated}); err != nil {
			return nil, err
		}
	}
	return c.storeAll(ctx, drafts)
}
