package console

import (
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/frontend/memories"
)

const (
	memoryPath = "/console/memory"
	// noScope stands in addresses for the memories that have none. No scope has this name.
	noScope = "/"
)

// memoryScope is the prefix of the subjects that the Memory page shows, or "" for those without a scope.
type memoryScope string

// Name is what its user calls it.
func (s memoryScope) Name() string { return strings.TrimSuffix(string(s), "/") }

// Param stands for it in addresses.
func (s memoryScope) Param() string { return cmp.Or(s.Name(), noScope) }

// Facts is the address of its facts.
func (s memoryScope) Facts() string { return address(memoryPath, "scope", s.Param()) }

// Texts is the address of its conversations, or of the one with an id.
func (s memoryScope) Texts(id string) string {
	return address(memoryPath, "scope", s.Param(), "only", "texts", "text", id)
}

// chooseScope finds the scopes that the visitor can choose from, and takes the one in the address or else
// the one that was written to last. An API key that is restricted to a scope, or to a part of one, has no choice.
func (view *memoryView) chooseScope(v *visit, list *memories.List) error {
	found, complete, err := list.Scopes(v.ctx)
	if err != nil {
		return err
	}
	for _, scope := range found {
		view.Scopes = append(view.Scopes, memoryScope(scope))
	}
	switch name := v.Param("scope"); {
	case v.Scoped() && memories.ScopeOf(v.Key.SubjectPrefix) != "":
		view.Scope = memoryScope(v.Key.SubjectPrefix)
		view.Scopes = first(1, view.Scopes)
		return nil
	case name == "" && len(found) > 0:
		view.Scope = view.Scopes[0]
	case name != "" && name != noScope:
		view.Scope = memoryScope(strings.TrimSuffix(name, "/") + "/")
	}
	if !slices.Contains(view.Scopes, view.Scope) && (len(found) > 0 || !complete) {
		view.Scopes = append(view.Scopes, view.Scope)
	}
	if !complete && !slices.Contains(view.Scopes, "") {
		view.Scopes = append(view.Scopes, "")
	}
	view.ScopesLeftOut = !complete
	slices.Sort(view.Scopes)
	return nil
}
