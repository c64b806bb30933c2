package v1

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// MetaCorrects is true in the source_metadata of a claim that corrects one which was drawn from another, such as a passage.
// That one was wrong, and is no earlier value.
const MetaCorrects = "stemedb:corrects"

// What a correction may inherit, as named in CorrectRequest.Inherit.
const (
	InheritClass      = "source_class"
	InheritConfidence = "confidence"
	InheritDenial     = assertion.MetaDenies
)

// CorrectRequest is the body of POST /v1/correct/prepare. Without `corrects` and `replaces`, the new claims replace all that the
// agent says on their question.
//
//schema:closed
type CorrectRequest struct {
	// AgentID is the agent whose claims are corrected, with those of its earlier keys.
	AgentID assertion.AgentID `json:"agent_id"`
	// Claims are the right value or list, unsigned. They have one subject, predicate and source.
	Claims []assertion.Assertion `json:"claims" constraint:"minItems=1,maxItems=MaxBatchClaims"`
	// Corrects names the wrong claims. The new ones take their date, their period and their place in a list.
	Corrects []assertion.Hash `json:"corrects,omitempty" constraint:"maxItems=MaxBatchClaims"`
	// Replaces names them by a current value of the agent instead, in one or more spellings.
	Replaces []assertion.ObjectValue `json:"replaces,omitempty" constraint:"maxItems=MaxBatchClaims"`
	// Dated says that the author has chosen the timestamp of the claims, which then stays. If it is left out, that holds for a
	// timestamp which is more than five minutes old.
	Dated *bool `json:"dated,omitempty"`
	// Inherit lists what the author has left open: `source_class` and `confidence`, which then come from the agent's last claim from
	// that source, and `denies`, with which another value in the place of a denial is denied too.
	Inherit []string `json:"inherit,omitempty" constraint:"maxItems=3,enum=source_class|confidence|denies"`
	// Update says that the claims in `corrects` were right, and the fact has changed. The new ones keep their own date and period.
	Update bool `json:"update,omitempty"`
	// Overrule says that an administrator corrects the agent's one claim in `corrects`, with another signing key. The agent's
	// other claims that would stand against the correction go too.
	Overrule bool `json:"overrule,omitempty"`
}

// CorrectResponse answers POST /v1/correct/prepare.
type CorrectResponse struct {
	// Claims say what to sign, in this order. There are none if no current value is as in `replaces`.
	Claims []PlannedClaim `json:"claims"`
	// Withdrawn are the claims to supersede by the last of those.
	Withdrawn []CorrectedClaim `json:"withdrawn"`
	// Current are the agent's current values, if none is as in `replaces`.
	Current []CorrectedClaim `json:"current,omitempty"`
	// Periods are those that the claims take over, as in "from 2021 until 2022".
	Periods []string `json:"periods,omitempty"`
	// Repeats says that one of the new claims is stored already, and stays.
	Repeats bool `json:"repeats,omitempty"`
	// Many says that the predicate has many values.
	Many bool `json:"many,omitempty"`
	// Past says that the agent had replaced the corrected value, so that only the past changes.
	Past  bool   `json:"past,omitempty"`
	Index uint64 `json:"index"`
}

// PlannedClaim says how to change one of the claims of the request before it is signed.
type PlannedClaim struct {
	// Of is the position of that claim in the request. It is stated once for each period that it takes over.
	Of int `json:"of"`
	// Timestamp takes the place of the claim's own, and so do the next three.
	Timestamp   uint64                `json:"timestamp"`
	SourceClass assertion.SourceClass `json:"source_class"`
	Confidence  float64               `json:"confidence"`
	SourceHash  assertion.Hash        `json:"source_hash"`
	// Marks are to be set in its source_metadata.
	Marks map[string]any `json:"marks,omitempty"`
}

// CorrectedClaim is a claim that a correction is about.
type CorrectedClaim struct {
	Hash assertion.Hash `json:"hash"`
	// Claim is its content, without signatures. It is left out if the node has no such claim, and will refuse the correction.
	Claim *assertion.Assertion `json:"claim,omitempty"`
	// Hidden says that it is out of the answers already.
	Hidden bool `json:"hidden,omitempty"`
}

// Apply returns an unsigned copy of a claim with the planned changes.
func (p *PlannedClaim) Apply(given *assertion.Assertion) (*assertion.Assertion, error) {
	claim := *given
	claim.Signatures = nil
	claim.Timestamp, claim.SourceClass, claim.Confidence, claim.SourceHash = p.Timestamp, p.SourceClass, p.Confidence, p.SourceHash
	if len(p.Marks) == 0 {
		return &claim, nil
	}

	var own map[string]json.RawMessage
	if len(claim.SourceMetadata) > 0 {
		if err := json.Unmarshal(claim.SourceMetadata, &own); err != nil {
			return nil, fmt.Errorf("mark the correction: source_metadata is not a JSON object: %w", err)
		}
	}
	fields := map[string]any{}
	for name, value := range own {
		fields[name] = value
	}
	maps.Copy(fields, p.Marks)

	metadata, err := json.Marshal(fields)
	if err != nil {
		return nil, fmt.Errorf("mark the correction: %w", err)
	}
	claim.SourceMetadata = metadata
	return &claim, claim.Normalize()
}

// Marks returns the names in source_metadata that a plan for the request may set.
func (r *CorrectRequest) Marks() []string {
	names := []string{assertion.MetaEvent, assertion.MetaList, assertion.MetaComplete}
	if !r.Update {
		names = append(names, MetaCorrects)
	}
	if !r.Update && !r.Claims[0].Qualifiers().Timed() {
		names = append(names, assertion.MetaValidFrom, assertion.MetaValidUntil, "update")
	}
	if slices.Contains(r.Inherit, InheritDenial) {
		names = append(names, assertion.MetaDenies)
	}
	if r.Overrule {
		names = append(names, assertion.MetaAmends, "source")
	}
	return names
}

// Corrects reports whether a claim has MetaCorrects.
func Corrects(claim *assertion.Assertion) bool {
	return bytes.Contains(claim.SourceMetadata, []byte(`"`+MetaCorrects+`":true`))
}
