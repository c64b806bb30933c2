package mcp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/lens/literal"
)

// maxCheckedAgents bounds the agents of which one list asks whether they have written in the scope.
const maxCheckedAgents = 50

// ScopePrefix returns the Config.Prefix of a scope, which is named as in the SDKs' Memory. Whether it may
// have a slash depends on the API key, and is checked with each call.
func ScopePrefix(scope string) (string, error) {
	name := scope[strings.LastIndexByte(scope, '/')+1:]
	if name == "" || name != strings.TrimSpace(name) || strings.Contains(scope, "*") || strings.ContainsFunc(scope, unicode.IsControl) ||
		!utf8.ValidString(scope) || len(scope) > assertion.MaxNameBytes/2 {
		return "", errors.New("give a name of up to 256 bytes without /, * or surrounding spaces, which may follow the prefix of the API key")
	}
	return unicode15.NFC(scope) + "/", nil
}

// checkScope allows a slash in the scope only as a part of the API key's prefix, so that no user's memory contains another's.
func (c *call) checkScope(ctx context.Context) error {
	scope := strings.TrimSuffix(c.Prefix, "/")
	if !strings.Contains(scope, "/") {
		return nil
	}
	state, err := c.Client.Imports(ctx, new(assertion.Hash), "", 1) // which come with the rights of the key
	if err != nil {
		return err
	}
	var team string
	if state.Rights != nil {
		team = state.Rights.SubjectPrefix
	}
	if name, inside := strings.CutPrefix(scope, team); !inside || strings.Contains(name, "/") {
		return fmt.Errorf("the scope %q has a slash that is not in the prefix of the API key; give this server a scope such as %q", scope, team+"NAME")
	}
	return nil
}

// scoped puts the scope before a subject, unless it is there already, as in a name from an answer.
func (c *call) scoped(subject string) string {
	return c.Prefix + strings.TrimPrefix(unicode15.NFC(subject), c.Prefix)
}

// scopeArguments moves the subjects among the arguments into the scope. A tool that would read all
// subjects reads those of the scope. The node refuses whatever else would leave it.
func (c *call) scopeArguments(t tool, sets []arguments) {
	if c.Prefix == "" {
		return
	}
	for _, args := range sets {
		if subject := args.text("subject"); subject != "" {
			args["subject"] = c.scoped(subject)
		} else if t.effect == reads && slices.ContainsFunc(t.params, func(p param) bool { return p.description == prefixParam.description }) {
			args["subject"] = c.Prefix + "*"
		}
	}
}

// claimValue is literal.Value in the scope. References such as stemedb:unknown mean the same in every scope.
func (c *call) claimValue(text, valueType string) (assertion.ObjectValue, error) {
	value, err := literal.Value(text, valueType)
	if name, ok := value.Reference(); ok && !strings.HasPrefix(name, "stemedb:") {
		value = assertion.Reference(c.scoped(name))
	}
	return value, err
}

// agentsInScope keeps the agents that have a claim in the scope. Their names are stored outside of it.
func (c *call) agentsInScope(ctx context.Context, agents []assertion.AgentID) (kept []assertion.AgentID) {
	if c.Prefix == "" {
		return agents
	}
	for _, agent := range agents[:min(len(agents), maxCheckedAgents)] {
		got, err := c.Client.Query(ctx, client.Query{Subject: c.Prefix + "*", Agent: &agent, NoAliases: true, IncludeSuperseded: true, Limit: 1})
		if err == nil && len(got.Assertions) > 0 {
			kept = append(kept, agent)
		}
	}
	return kept
}
