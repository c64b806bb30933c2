package limits

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
)

// IsApplicationKey reports whether an API key has a quota of its own and is bound to no agent.
func IsApplicationKey(key *assertion.APIKey) bool { return HasOwnQuota(key) && key.AgentID == nil }

// Lenient reports whether a request is taken to come from the operator's own software, and not from an
// untrusted agent. Such software repeats itself and passes on its users' mistakes, so neither the circuit
// breakers nor the content defence stop it for that. key is nil on a node without authentication.
func (c Config) Lenient(key *assertion.APIKey) bool {
	if key == nil {
		return c.Meter == nil && !c.Work
	}
	return IsApplicationKey(key) || auth.May(key, auth.Admin)
}
