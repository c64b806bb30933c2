package mcp

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func rememberTool() tool {
	value := valueParam
	value.kind = valuesKind
	return tool{
		name: "remember", summary: "Store a text, and claims that quote it.", effect: signs, ownNames: true,
		example: `{"text":"Jo left"}`,
		params: []param{
			{name: "text", description: "In full, e.g. a note", required: true},
			{name: "source", description: "Name, e.g. chat"},
			{name: "claims", kind: objectsKind, description: "Facts, e.g. dates", fields: []param{
				subjectParam, predicateParam, value, {name: "quote", description: "Verbatim, e.g. left", required: true},
				{name: "action"}, {name: "replaces", kind: valuesKind}, {name: "denies", kind: booleanKind},
			}},
			{name: "source_class"}, {name: "time"}, budgetParam.unlisted(),
		},
		run: (*call).remember,
	}
}

func (c *call) remember(ctx context.Context) (string, error) {
	req := v1.TextRequest{Messages: []v1.TextMessage{{Text: c.args.text("text")}}, Source: c.args.text("source"), AgentID: assertion.AgentOf(c.Key)}
	if name := c.args.text("source_class"); name != "" {
		class, err := parseSourceClass(name)
		if err != nil {
			return "", err
		}
		req.SourceClass = &class
	}
	var err error
	if req.Messages[0].Timestamp, err = observedAt(c.args); err != nil {
		return "", err
	}
	text, err := c.Client.PrepareText(ctx, req)
	if err != nil {
		return "", err
	}
	lines, err := c.storePassages(ctx, text)
	if claims := argument[[]arguments](c.args, "claims", nil); err == nil && len(claims) > 0 {
		var reports []string
		reports, err = c.storeQuoting(ctx, slices.Concat(text.Parts...), claims)
		lines = append(lines, reports...)
	}
	return strings.Join(lines, "\n"), err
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
				return nil, fmt.Errorf("%s was refused, so the text is incomplete: %s: %s; %s", claims[i].Subject, result.Code, result.Detail, result.Fix)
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

// sourceCalled is the source of a name. Each text is a source of its own whatever its name, so a name that
// only one text has stands for that text, and otherwise a note lists the texts.
func (c *call) sourceCalled(ctx context.Context, name string) assertion.Hash {
	source := client.SourceHash(name)
	found, err := c.Client.Search(ctx, client.Search{Text: name, Predicate: assertion.PassagePredicate, Limit: maxPageSize})
	if err != nil {
		return source // a node without search can still filter by source
	}
	var texts []assertion.Hash
	for _, hit := range found.Hits {
		if hit.Answer == nil {
			continue
		}
		for _, value := range hit.Answer.Shown {
			for _, s := range value.Sources {
				if strings.EqualFold(s.Name, name) && s.Hash != source && !slices.Contains(texts, s.Hash) {
					texts = append(texts, s.Hash)
				}
			}
		}
	}
	if len(texts) == 1 && found.NextCursor == "" {
		if got, err := c.Client.Query(ctx, client.Query{Subject: c.args.text("subject"), Source: &source, Limit: 1}); err == nil && len(got.Assertions) == 0 {
			return texts[0]
		}
	}
	if len(texts) > 0 {
		c.notes = append(c.notes, "Note: this leaves out the texts of that name, each of which is its own source; give one as source: "+
			enumerate(texts, 0, c.budget/4, assertion.TextID))
	}
	return source
}

// storeQuoting has the node check claims as it checks the reply of a model, and stores the good ones.
func (c *call) storeQuoting(ctx context.Context, passages []assertion.Hash, claims []arguments) ([]string, error) {
	for _, args := range claims {
		var values []any
		for _, text := range argument(args, "value", []string{args.text("value")}) {
			var value any = text
			if typed, _ := parseValue(text, ""); typed.Kind() != assertion.KindText { // without a type it cannot fail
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
	if len(got.Claims) == 0 {
		return []string{"No claim was stored."}, nil
	}
	drafts := make([]draft, len(got.Claims))
	for i := range got.Claims {
		drafts[i] = draft{claim: &got.Claims[i].Assertion, corrects: got.Claims[i].Replaces}
	}
	return c.storeAll(ctx, drafts)
}
