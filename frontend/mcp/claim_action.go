package mcp

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/internal/memory/prose"
)

// actionParam says how a claim relates to the agent's earlier ones. It means the same in state and in remember.
var actionParam = param{name: "action", description: "update if changed, also to add, e.g. update"}

// takeAction notes the action of a claim of state in its drafts, and marks further values as such.
func takeAction(drafts []draft, action string) error {
	switch action {
	case "", prose.Add:
	case prose.Update:
		for i := range drafts {
			drafts[i].update = true
			if err := markTemporary(drafts[i].claim); err != nil {
				return err
			}
		}
	case prose.Also:
		mark := assertion.AlsoList + drafts[0].claim.ContentHash().Short()
		for _, d := range drafts {
			if err := d.claim.JoinList(mark); err != nil {
				return err
			}
		}
	default:
		return fmt.Errorf("action: %.40q is unknown here; give update, also or add", action)
	}
	return nil
}

// markTemporary tells an update with an end from a correction, so that contexts keep the value that it replaces.
func markTemporary(update *assertion.Assertion) error {
	if update.Qualifiers().Until == nil {
		return nil
	}

	var fields map[string]json.RawMessage
	if err := json.Unmarshal(update.SourceMetadata, &fields); err != nil {
		return err
	}
	fields[extracted.MetaUpdate] = json.RawMessage("true")

	metadata, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	update.SourceMetadata = metadata
	return update.Normalize()
}

// addOutdated makes each update replace the agent's earlier claims on its question, whatever their source.
// An update that names the claims that it corrects replaces only those.
func (c *call) addOutdated(ctx context.Context, drafts []draft) error {
	for i, d := range drafts {
		updatesToo := func(other draft) bool { return other.update && other.question() == d.question() }
		if !d.update || len(d.corrects) > 0 || slices.ContainsFunc(drafts[:i], updatesToo) {
			continue
		}
		own, err := c.ownClaims(ctx, d.claim)
		if err != nil {
			return err
		}
		dateLast(drafts, d.question(), own.Assertions)
		for j := range own.Assertions {
			earlier := &own.Assertions[j]
			statedAgain := slices.ContainsFunc(drafts, func(other draft) bool {
				return other.question() == d.question() && saysTheSame(other.claim, earlier)
			})
			if !statedAgain && outdates(d.claim, earlier) && c.owns(ctx, earlier) {
				drafts[i].corrects = append(drafts[i].corrects, earlier.Hash)
			}
		}
	}
	return nil
}

func saysTheSame(claim *assertion.Assertion, earlier *v1.Assertion) bool {
	return claim.Object == earlier.Object && claim.Qualifiers().Denies == earlier.Signed().Qualifiers().Denies
}

// outdates reports whether an update takes the place of a claim that says something else. A denial concerns
// only its own value. A claim that is newer stays, and so does any claim unless both hold at the time of the update.
func outdates(update *assertion.Assertion, earlier *v1.Assertion) bool {
	says, said := update.Qualifiers(), earlier.Signed().Qualifiers()
	switch {
	case earlier.Superseded || earlier.Timestamp > update.Timestamp:
		return false
	case !says.HoldsAt(update.Timestamp) || !said.HoldsAt(update.Timestamp):
		return false
	case says.Denies || said.Denies:
		return update.Object == earlier.Object
	default:
		return true
	}
}
