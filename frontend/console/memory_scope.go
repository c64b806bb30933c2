package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/frontend/memory/memories"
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
// the one that was written to last. An API key that is restricted to a scope, or to a part of one, is offered no others.
func (view *memoryView) chooseScope(v *visit, list *memories.List) error {
	found, complete, err := list.Scopes(v.scanning())
	if err != nil {
		return err
	}
	for _, scope := range found {
		view.Scopes = append(view.Scopes, memoryScope(scope))
	}
	switch name := v.Param("scope"); {
	case v.Scoped() && memories.ScopeOf(v.Key.SubjectPrefix) != "":
		view.Scopes = first(1, view.Scopes)
		view.Scope, err = scopeWithin(v.Key.SubjectPrefix, name)
		return err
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

// scopeWithin returns the part of a named scope that an API key with a prefix may read. Without a name, that is all of it.
func scopeWithin(prefix, name string) (memoryScope, error) {
	asked := strings.TrimSuffix(name, "/") + "/"
	switch {
	case name == "" || name == noScope || strings.HasPrefix(prefix, asked) || name == prefix:
		return memoryScope(prefix), nil
	case strings.HasPrefix(asked, prefix):
		return memoryScope(asked), nil
	}
	return "", &refusal{http.StatusForbidden, fmt.Sprintf("The scope “%s” is outside the subjects that you may read, which begin with “%s”.", clip(60, name), clip(60, prefix))}
}
