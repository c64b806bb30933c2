package mcp

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/memory/restate"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/text/unixtime"
	"github.com/stemedb/stemedb/lens/literal"
)

// claimParams are the arguments that make up a claim.
func claimParams(valueAs kind) []param {
	value := valueParam
	value.kind = valueAs
	return []param{
		subjectParam, predicateParam, value, sourceParam,
		{name: "source_class", description: "Strongest first, e.g. Regulatory, Clinical, Observational, Expert, Community, Anecdotal (default)"},
		{name: "confidence", kind: numberKind, description: "0 to 1, e.g. 0.5"},
		{name: "type", description: "Force, e.g. Text, Number, Reference"},
		{name: "time", description: "Observed, e.g. 2026-01-31"},
		{name: assertion.MetaValidFrom, description: "Holds from, e.g. 1998"},
		{name: assertion.MetaValidUntil, description: "Holds before, e.g. 2027"},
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
	// source and time are the arguments of those names.
	source, time string
	// period is valid_from and valid_until.
	period [2]string
	// planned says that the node has planned it as a correction, so that it is stored as it is.
	planned bool
	// update says that the fact has changed.
	update bool
	// again says when the claim is signed once more, so that it counts.
	again restate.When
	// dropped names the values that go with the claims that it corrects.
	dropped string
}

func (d draft) question() assertion.Question {
	return assertion.Question{Subject: d.claim.Subject, Predicate: d.claim.Predicate}
}

// newDrafts reads the arguments of claimParams, and returns a draft for each value.
func (c *call) newDrafts(ctx context.Context, args arguments) (drafts []draft, err error) {
	if assertion.IsPassage(args.text("predicate")) {
		return nil, fmt.Errorf("predicate: %s is reserved for texts; to store a text, call remember", assertion.PassagePredicate)
	}
	for _, text := range argument(args, "value", []string{args.text("value")}) {
		d, err := c.newDraft(ctx, args, text)
		if err != nil {
			return nil, err
		}
		if d.time == "" {
			d.again = restate.IfOutdated
		}
		if len(drafts) > 0 {
			d.corrects = nil // the first has replaced them
		}
		drafts = append(drafts, d)
	}
	return drafts, nil
}

// markLists marks the values that a source gives together. Values that were observed at different
// times, or hold for different periods, are a history, not a list.
func markLists(drafts []draft) error {
	byTime := map[[3]string][]*assertion.Assertion{}
	for _, d := range drafts {
		when := [3]string{d.time, d.period[0], d.period[1]}
		byTime[when] = append(byTime[when], d.claim)
	}
	for _, claims := range byTime {
		if err := assertion.MarkLists(claims...); err != nil {
			return err
		}
	}
	return nil
}

func (c *call) newDraft(ctx context.Context, args arguments, text string) (d draft, err error) {
	value, err := c.claimValue(text, args.text("type"))
	if err != nil {
		return d, fmt.Errorf("value: %w", err)
	}
	class, err := literal.Class(cmp.Or(args.text("source_class"), assertion.Anecdotal.String()))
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
		Source(args.text("source"), class).Confidence(argument(args, "confidence", 1.0)).
		DerivedFrom(premises...)
	if err := addPeriod(metadata, args); err != nil {
		return d, err
	}
	at, err := observedAt(args)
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
	d.reason, d.source, d.time = args.text("reason"), args.text("source"), args.text("time")
	d.period = [2]string{args.text(assertion.MetaValidFrom), args.text(assertion.MetaValidUntil)}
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

// observedAt reads the argument time; nil if it was left out. A time without a zone is in UTC, unless that
// puts it into the future. It is then local time.
func observedAt(args arguments) (*uint64, error) {
	given, zone, err := givenTime(args)
	if given == nil {
		return nil, err
	}
	_, local := time.Now().Zone()
	at, _ := zone.Resolve(*given, now(), local)
	return &at, nil
}

// givenTime reads the argument time, and takes a time without a zone for UTC. It returns nil if it was left out.
func givenTime(args arguments) (_ *uint64, zone chat.Zone, _ error) {
	text := args.text("time")
	if text == "" {
		return nil, zone, nil
	}
	if err := args.refuseSmallNumbers("time"); err != nil {
		return nil, zone, err
	}
	if isTimeOfDay(text) {
		var written time.Time
		written, zone, _ = chat.ParseTime(text)
		text = written.Format(time.RFC3339)
	}
	at, err := unixtime.Read(text, time.Now(), unixtime.Span.LocalTimestamp)
	if errors.Is(err, unixtime.ErrBefore1970) {
		return nil, zone, fmt.Errorf("time: %w; leave it out, and say when the value held with valid_from and valid_until", err)
	} else if err != nil {
		return nil, zone, fmt.Errorf("time: %w", err)
	}
	return &at, zone, nil
}

// isTimeOfDay reports whether a text is an ISO 8601 date with a time. A date alone begins at local midnight.
func isTimeOfDay(text string) bool {
	_, _, isTime := chat.ParseTime(text)
	return isTime && len(text) > len(time.DateOnly)
}

// addPeriod adds the period of validity. A bound that is no time is refused, since answers would ignore it.
func addPeriod(metadata map[string]any, args arguments) error {
	var bounds []int64
	for _, name := range []string{assertion.MetaValidFrom, assertion.MetaValidUntil} {
		text := args.text(name)
		if text == "" {
			continue
		}

		parse := unixtime.ParseBound
		if name == assertion.MetaValidUntil {
			parse = unixtime.ParseEnd
		}
		bound, err := parse(text, time.Now())
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		metadata[name], bounds = bound, append(bounds, *assertion.ValidityBound(bound))
	}
	if len(bounds) == 2 && bounds[0] >= bounds[1] {
		return errors.New("valid_until: must be later than valid_from, because it is the first moment at which the value no longer holds")
	}
	return nil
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
