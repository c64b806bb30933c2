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
	"github.com/stemedb/stemedb/internal/text/citation"
)

// claimRow is a line such as
//
//	#3f9a1c07be52 100 (from FDA label; Regulatory 0.9; 2026-03-01; by heron @8c1d44e0a7b3)
//
// withQuestion puts the subject and predicate before the value.
func (c *call) claimRow(ctx context.Context, claim *v1.Assertion, withQuestion bool) (r row) {
	if quarantined(claim) {
		return row{text: hashText(claim.Hash) + " withheld (quarantined; review " + claim.Review + ")"}
	}
	value, cut := c.value(claim.Object)
	if cut {
		r.readOn = callText("trace", arguments{"hash": claim.Hash.Short(), "offset": 0})
	}
	if withQuestion {
		value = questionText(claim.Subject, claim.Predicate) + " = " + value
	}
	var metadata map[string]any
	_ = json.Unmarshal(claim.SourceMetadata, &metadata) // an object, or absent
	notes := slices.Concat(qualifiers(claim, metadata), []string{
		"from " + c.sourceName(ctx, claim, metadata),
		fmt.Sprintf("%s %.3g", claim.SourceClass, claim.Confidence),
		dateText(claim.Timestamp),
		"by " + c.signersText(ctx, *claim),
	}, warnings(claim.Findings))
	if len(claim.DerivedFrom) > 0 {
		notes = append(notes, "derived from "+count(len(claim.DerivedFrom), "claim"))
	}
	r.text = fmt.Sprintf("%s %s (%s)", hashText(claim.Hash), value, strings.Join(notes, "; "))
	return r
}

// value shows a value and reports whether it had to be cut.
func (l layout) value(v assertion.ObjectValue) (text string, cut bool) {
	text = excerpt(valueText(v), l.valueWidth())
	return text, strings.HasSuffix(text, "…")
}

func quarantined(claim *v1.Assertion) bool {
	return claim.Review != "" && claim.Review != assertion.ReviewApproved.String()
}

// qualifiers are what changes the meaning of a claim, or keeps it from counting.
func qualifiers(claim *v1.Assertion, metadata map[string]any) (notes []string) {
	if metadata["denies"] == true {
		notes = append(notes, "DENIES this value")
	}
	for _, bound := range []string{"valid_from", "valid_until"} {
		if at, ok := metadata[bound]; ok {
			notes = append(notes, bound+" "+excerpt(fmt.Sprint(at), minValueWidth))
		}
	}
	if claim.Void {
		notes = append(notes, "void: its signing key was revoked")
	} else if claim.Superseded {
		notes = append(notes, "withdrawn")
	}
	if claim.SourceRetracted {
		notes = append(notes, "source retracted")
	}
	if claim.Lifecycle != assertion.Proposed {
		notes = append(notes, claim.Lifecycle.String())
	}
	return notes
}

// sourceName adds the hash unless it is that of the name, so that search can be given one or the other. If a title
// hides the name that the claim has cited, that follows.
func (c *call) sourceName(ctx context.Context, claim *v1.Assertion, metadata arguments) string {
	name, cited := metadata.text("source"), ""
	if client.SourceHash(name) != claim.SourceHash {
		name, cited = citation.OfClaim(claim, c.registeredSource(ctx, claim.SourceHash))
	}
	switch {
	case client.SourceHash(name) == claim.SourceHash && len(name) <= c.valueWidth():
		return quote(name)
	case name == claim.SourceHash.Short():
		name = "source"
	}

	text := excerpt(name, max(c.valueWidth()/2, minValueWidth)) + " " + hashText(claim.SourceHash)
	if cited == claim.SourceHash.Short() {
		return text
	}
	return text + citedText(claim.SourceHash, cited)
}

// registeredSource is nil if the source is not known or this key may not read it.
func (c *call) registeredSource(ctx context.Context, hash assertion.Hash) *v1.Source {
	source, known := c.sources[hash]
	if known {
		return source
	}

	registered, err := c.Client.Source(ctx, hash, client.Query{})
	if err == nil {
		registered.Content = ""
		source = &registered.Source
	}
	c.sources[hash] = source
	return source
}
