package assertion

import "strings"

// An agent names itself by signing a claim with the subject AgentSubjectPrefix + its id,
// the predicate AgentNamePredicate and a text.
const (
	AgentSubjectPrefix = "agent:"
	AgentNamePredicate = "name"
)

// IsAgentName reports whether a question asks for the name of an agent. Like passages, such claims
// are no part of the users' data, so tables, counts of verdicts and reports on sources leave them out.
func IsAgentName(subject, predicate string) bool {
	id, ok := strings.CutPrefix(subject, AgentSubjectPrefix)
	return ok && predicate == AgentNamePredicate && len(id) == 2*len(AgentID{}) && strings.Trim(id, "0123456789abcdef") == ""
}

// NamesItsSigner reports whether a claim is the name of an agent that has signed it, and which that is.
func (a *Assertion) NamesItsSigner() (AgentID, bool) {
	if IsAgentName(a.Subject, a.Predicate) {
		for i := range a.Signatures {
			if s := &a.Signatures[i]; s.Version != SignatureV1 && !s.AgentID.Ownerless() && a.Subject == AgentSubjectPrefix+s.AgentID.String() {
				return s.AgentID, true
			}
		}
	}
	return AgentID{}, false
}
