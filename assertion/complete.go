package assertion

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
)

// The names in source_metadata by which a claim says how it relates to its signer's earlier ones.
const (
	// MetaComplete, if true, says that the claim, or its list, has all the values that its signer gives on
	// the source. It then replaces the earlier ones even if the predicate has many values.
	MetaComplete = "stemedb:complete"
	// MetaEvent is a random text. It makes a claim a new event although the same was stated before in the
	// same second, and says that its timestamp comes from a clock and not from the source.
	MetaEvent = "stemedb:event"
	// MetaAmends holds the id of an agent. The claim is then an administrator's correction of a part of that agent's
	// answer on the source. It counts as a part of that answer, until the agent replaces it. It needs a list mark,
	// which keeps it out of the sums: that of the agent's list, if there is one.
	MetaAmends = "stemedb:amends"
)

// completeFormat is the cluster version from which on a claim may be Complete. Nodes that do not know
// the mark would give other answers.
const completeFormat uint16 = 8

// AmendsFormat is the same for a claim with MetaAmends.
const AmendsFormat uint16 = 11

// Complete reports whether the claim is signed as complete. That means nothing on a denial.
func (a *Assertion) Complete() bool { return string(a.mark(MetaComplete)) == "true" }

// Unknown is the value by which a source says that it gives none.
func Unknown() ObjectValue { return Reference("stemedb:unknown") }

// SetsValue reports whether the claim is complete and gives a value, as those of a writer's set do.
func (a *Assertion) SetsValue() bool {
	return a.Complete() && a.Object != Unknown() && !a.Qualifiers().Denies
}

// Unsets reports whether the claim ends its signer's values, as that of a writer's unset does.
func (a *Assertion) Unsets() bool {
	return a.Object == Unknown() && a.Complete() && !a.Qualifiers().Denies
}

// Event returns the claim's event mark, or "" if it has none.
func (a *Assertion) Event() string {
	var id string
	if json.Unmarshal(a.mark(MetaEvent), &id) != nil {
		return ""
	}
	return id
}

// Amends returns the agent in the claim's MetaAmends, if it has one.
func (a *Assertion) Amends() (_ AgentID, found bool) {
	mark := a.mark(MetaAmends)
	if mark == nil {
		return AgentID{}, false
	}

	var agent AgentID
	err := json.Unmarshal(mark, &agent)
	return agent, err == nil
}

// MarkEvent makes an unsigned claim a new event. The id should be random, and a retry must keep it.
func (a *Assertion) MarkEvent(id string) error { return a.setMark(MetaEvent, id) }

// MarkComplete marks the unsigned claims of one value or list as complete. With an event id they
// are a new event. Without one, stating the same again gives the same claims.
func MarkComplete(event string, claims ...*Assertion) error {
	for _, a := range claims {
		first := claims[0]
		if a.Subject != first.Subject || a.Predicate != first.Predicate || a.SourceHash != first.SourceHash || a.Timestamp != first.Timestamp {
			return errors.New("mark a list as complete: its claims must have the same subject, predicate, source and timestamp")
		}
	}

	for _, a := range claims {
		if err := a.setMark(MetaComplete, true); err != nil {
			return err
		}
	}
	if event == "" {
		return MarkLists(claims...)
	}

	for _, a := range claims {
		if err := a.MarkEvent(event); err != nil {
			return err
		}
		if len(claims) == 1 {
			break
		}
		if err := a.JoinList(event); err != nil {
			return err
		}
	}
	return nil
}

// mark returns the JSON value of a name in source_metadata, or nil.
func (a *Assertion) mark(name string) (value []byte) {
	if !bytes.Contains(a.SourceMetadata, []byte(name)) {
		return nil
	}

	r := jsonReader{b: a.SourceMetadata}
	err := r.object(func(member []byte) error {
		r.space()
		start := r.i
		if err := r.skip(MaxMetadataDepth); err != nil {
			return err
		}
		if string(member) == name {
			value = r.b[start:r.i]
		}
		return nil
	})
	if err != nil {
		return nil
	}
	return value
}

// setMark sets a name in the source_metadata of an unsigned claim.
func (a *Assertion) setMark(name string, value any) (err error) {
	var fields map[string]json.RawMessage
	if len(a.SourceMetadata) > 0 {
		if err := json.Unmarshal(a.SourceMetadata, &fields); err != nil {
			return fmt.Errorf("set %s: source_metadata is not a JSON object: %w", name, err)
		}
	}
	if fields == nil {
		fields = map[string]json.RawMessage{}
	}

	if fields[name], err = json.Marshal(value); err != nil {
		return err
	}
	if a.SourceMetadata, err = json.Marshal(fields); err != nil {
		return err
	}
	return a.Normalize()
}
