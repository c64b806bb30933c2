package v1

import (
	"encoding/hex"
	"encoding/json"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// Signers are the agents that have signed a claim. In JSON they are an array of ids.
//
// The type is no slice, so that a struct that has it can be compared with ==. Make one with SignersOf, and
// read it with List.
type Signers string

// signerDigits is the length of one id. Signers has the ids with a space between them.
const signerDigits = 2 * len(assertion.AgentID{})

// SignersOf returns the Signers with some ids, in that order.
func SignersOf(agents ...assertion.AgentID) Signers {
	var text strings.Builder
	var digits [signerDigits]byte
	text.Grow(len(agents) * (signerDigits + 1))
	for i := range agents {
		if i > 0 {
			text.WriteByte(' ')
		}
		text.Write(hex.AppendEncode(digits[:0], agents[i][:]))
	}
	return Signers(text.String())
}

// List returns the ids.
func (s Signers) List() []assertion.AgentID {
	var agents []assertion.AgentID
	for text := range strings.FieldsSeq(string(s)) {
		var agent assertion.AgentID
		if agent.UnmarshalText([]byte(text)) == nil {
			agents = append(agents, agent)
		}
	}
	return agents
}

// MarshalJSON implements json.Marshaler.
func (s Signers) MarshalJSON() ([]byte, error) {
	out := make([]byte, 0, len(s)+len(`[""]`)+2*strings.Count(string(s), " "))
	out = append(out, '[')
	for id := range strings.FieldsSeq(string(s)) {
		if len(out) > 1 {
			out = append(out, ',')
		}
		out = append(out, '"')
		out = append(out, id...)
		out = append(out, '"')
	}
	return append(out, ']'), nil
}

// UnmarshalJSON implements json.Unmarshaler.
func (s *Signers) UnmarshalJSON(text []byte) error {
	var agents []assertion.AgentID
	if err := json.Unmarshal(text, &agents); err != nil {
		return err
	}
	*s = SignersOf(agents...)
	return nil
}
