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
