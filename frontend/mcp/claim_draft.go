package mcp

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// defaultConfidence is the highest that the content defence accepts from any agent.
const defaultConfidence = 0.8

// claimParams are the arguments that make up a claim.
func claimParams() []param {
	return []param{
		subjectParam, predicateParam, valueParam, sourceParam,
		{name: "source_class", description: "Strongest first, e.g. Regulatory, Clinical, Observational, Expert, Community, Anecdotal (default)"},
		{name: "confidence", kind: numberKind, description: "0 to 1, e.g. 0.8"},
		{name: "type", description: "Force, e.g. Text, Number, Boolean, Reference"},
		{name: "time", description: "Observed, e.g. 2026-01-31"},
		{name: "metadata", kind: jsonKind, description: `JSON, e.g. {"page":3}`},
		{name: "derived_from", kind: listKind, description: "Premises, e.g. 3f9a1c07be52"},
		{name: "corrects", kind: listKind}, reasonParam.unlisted(),
	}
}

// draft is a valid claim that is not signed yet.
type draft struct {
	claim *assertion.Assertion
	// corrects are the agent's claims that it replaces, for the given reason.
	corrects []assertion.Hash
	reason   string
}

// newDraft reads the arguments of claimParams.
func (c *call) newDraft(ctx context.Context, args arguments) (d draft, err error) {
	value, err := parseValue(args.text("value"), args.text("type"))
	if err != nil {
		return d, fmt.Errorf("value: %w", err)
	}
	class, err := parseSourceClass(cmp.Or(args.text("source_class"), assertion.Anecdotal.String()))
	if err != nil {
		return d, err
	}
	metadata, err := sourceMetadata(args.text("source"), args.text("metadata"))
	if err != nil {
		return d, fmt.Errorf("metadata: %w", err)
	}
	premises, err := c.claimHashes(ctx, args, "derived_from")
	if err != nil {
		return d, err
	}
	builder := client.NewClaim(args.text("subject"), args.text("predicate"), value).
		Source(args.text("source"), class).Confidence(argument(args, "confidence", defaultConfidence)).
		DerivedFrom(premises...)
	at, err := args.instant("time")
	if err != nil {
		return d, err
	}
	if at != nil {
		builder.At(*at)
	} else if _, taken := metadata["agent"]; !taken {
		// Two agents that state the same within a second would otherwise sign one claim,
		// and neither could correct it alone.
		metadata["agent"] = assertion.AgentOf(c.Key).Short()
	}
	if d.claim, err = builder.Metadata(metadata).Build(); err != nil {
		return d, err
	}
	d.reason = args.text("reason")
	if d.corrects, err = c.claimHashes(ctx, args, "corrects"); err != nil {
		return d, err
	}
	for _, h := range d.corrects {
		if _, err := c.ownClaim(ctx, h); err != nil {
			return d, fmt.Errorf("corrects %s: %w", hashText(h), err)
		}
	}
	return d, nil
}

// sourceMetadata adds the name of the source to the agent's metadata. That is checked as
// it was written, because decoding would round large integers and drop repeated names.
func sourceMetadata(source, given string) (map[string]any, error) {
	checked := assertion.Assertion{SourceMetadata: json.RawMessage(given)}
	if err := checked.Normalize(); err != nil {
		return nil, err
	}
	metadata := map[string]any{"source": source}
	if checked.SourceMetadata == nil {
		return metadata, nil
	}
	err := json.Unmarshal(checked.SourceMetadata, &metadata)
	return metadata, err
}

// parseSourceClass ignores case.
func parseSourceClass(name string) (assertion.SourceClass, error) {
	for _, class := range assertion.SourceClasses() {
		if strings.EqualFold(name, class.String()) {
			return class, nil
		}
	}
	return assertion.ParseSourceClass(name)
}
