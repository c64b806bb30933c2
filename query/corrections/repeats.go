package corrections

import (
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/writecheck"
)

// A claim's hash is its identity. So a correction that goes back to an earlier value can be a claim that is stored and
// withdrawn, which the node would take for a late retry. An event mark makes it a new one. A real retry must get none.

// earlierResult plans the claim that an earlier call like this one has put in the place of the named ones. It
// returns nil if there was no such call.
func (p *planner) earlierResult() (*v1.PlannedClaim, error) {
	standing := func(c *assertion.Claim) bool { return !c.Superseded }
	if len(p.Claims) > 1 || len(p.named) == 0 || slices.ContainsFunc(p.named, standing) {
		return nil, nil
	}

	by, err := p.replacementOf(p.named[0])
	if by == nil || err != nil {
		return nil, err
	}
	stored, err := p.find(*by)
	if err != nil || stored == nil {
		return nil, err
	}

	planned := p.unchanged(0)
	p.inherit(&planned, stored)
	if !p.isDated() && !p.Update {
		planned.Timestamp = stored.Timestamp
	}
	var has, given map[string]any
	_ = json.Unmarshal(stored.SourceMetadata, &has) // what is no object has no marks
	_ = json.Unmarshal(p.given().SourceMetadata, &given)
	for _, name := range p.Marks() {
		_, isGiven := given[name]
		if value, found := has[name]; found && (!isGiven || name == assertion.MetaEvent) {
			planned.Marks[name] = value
		}
	}

	claim, err := planned.Apply(p.given())
	if err != nil || claim.ContentHash() != stored.Hash {
		return nil, err
	}
	return &planned, nil
}

// replacementOf returns the hash of the claim that has replaced a withdrawn one, or nil.
func (p *planner) replacementOf(c *assertion.Claim) (*assertion.Hash, error) {
	supersessions, err := p.View.Supersessions(c.Hash)
	if err != nil || len(supersessions) == 0 {
		return nil, err
	}
	return supersessions[len(supersessions)-1].Entry.By, nil
}

// makeItCount gives a claim an event mark if it needs one. A target that the claim only repeats stays.
func (p *planner) makeItCount(planned *v1.PlannedClaim) error {
	spared, err := p.spare(planned)
	if spared || err != nil {
		return err
	}

	for {
		claim, err := planned.Apply(&p.Claims[planned.Of])
		if err != nil {
			return err
		}
		stale, err := p.isStale(claim)
		if !stale || err != nil {
			return err
		}

		// The mark follows from the request and the state, so that a retry gets the same.
		event := claim.ContentHash()
		if _, marked := planned.Marks[assertion.MetaEvent]; !marked && len(p.targets) > 0 {
			event = p.targets[0].Hash
		}
		planned.Marks[assertion.MetaEvent] = hex.EncodeToString(event[:8])
	}
}

// spare finds a target that is the planned claim, perhaps with an event mark. It plans that one, and leaves it standing.
func (p *planner) spare(planned *v1.PlannedClaim) (bool, error) {
	given := &p.Claims[planned.Of]
	for i, old := range p.targets {
		if old.Superseded || old.Object != given.Object {
			continue
		}

		same := *planned
		same.Marks = maps.Clone(planned.Marks)
		if event := old.Event(); event != "" {
			same.Marks[assertion.MetaEvent] = event
		}
		claim, err := same.Apply(given)
		if err != nil {
			return false, err
		}
		if claim.ContentHash() == old.Hash {
			*planned, p.targets = same, slices.Delete(p.targets, i, i+1)
			p.out.Repeats = true
			return true, nil
		}
	}
	return false, nil
}

// isStale reports whether a claim cannot correct the targets only because it was stored before.
func (p *planner) isStale(claim *assertion.Assertion) (bool, error) {
	stored, err := p.find(claim.ContentHash())
	if stored == nil || err != nil {
		return false, err
	}
	if stored.Superseded {
		return true, nil
	}

	var without []assertion.Hash
	for _, target := range p.targets {
		without = append(without, target.Hash)
		supersessions, err := p.View.Supersessions(target.Hash)
		if err != nil {
			return false, err
		}
		for _, s := range supersessions {
			if !target.Superseded && s.Entry.By != nil && *s.Entry.By == stored.Hash { // it has been restored since
				return true, nil
			}
		}
	}

	why, err := writecheck.Foresee(p.Reader, &stored.Assertion, without)
	return why != nil && why.WinsAt > 0 && why.WinsAt <= claim.Timestamp, err
}
