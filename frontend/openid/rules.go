package openid

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/assertion"
)

// Everybody is the group of all people whom the provider lets sign in.
const Everybody = "*"

// Rule gives the members of a group a role.
type Rule struct {
	Group string
	Role  assertion.Role
	// Prefix restricts the role to subjects that begin with it.
	Prefix string
}

// ParseRule reads GROUP=ROLE or GROUP=ROLE:PREFIX. Group and prefix may be percent-encoded, and
// the prefix may end in *.
func ParseRule(text string) (rule Rule, _ error) {
	for i, c := range text { // the names of groups in a directory contain = too
		role, prefix, restricted := strings.Cut(text[i:], ":")
		if c != '=' || i == 0 || rule.Role.UnmarshalText([]byte(role[1:])) != nil {
			continue
		}
		group, groupErr := url.PathUnescape(text[:i])
		prefix, prefixErr := url.PathUnescape(strings.TrimSuffix(prefix, "*"))
		rule.Group, rule.Prefix = group, norm.NFC.String(prefix)
		switch err := errors.Join(groupErr, prefixErr); {
		case err != nil:
			return Rule{}, fmt.Errorf("%q: %w: write a percent sign as %%25", text, err)
		case rule.Role == assertion.RoleBackup:
			return Rule{}, fmt.Errorf("%q: the role backup cannot use the console: give it to an API key", text)
		case restricted && prefix == "":
			return Rule{}, fmt.Errorf("%q has an empty prefix: give one, or leave out the colon", text)
		case restricted && !rule.Role.Restrictable():
			return Rule{}, fmt.Errorf("%q: only read-only, write and reviewer can have a prefix", text)
		}
		if err := (&assertion.APIKey{ID: "any", Role: rule.Role, SubjectPrefix: rule.Prefix}).Validate(); err != nil {
			return Rule{}, fmt.Errorf("%q: %w", text, err)
		}
		return rule, nil
	}
	return Rule{}, fmt.Errorf("%q is not GROUP=ROLE or GROUP=ROLE:PREFIX with the role read-only, write, reviewer, auditor or admin", text)
}

// grant returns what the members of some groups may do; the role is 0 if no rule applies. A
// session has one prefix. That is the prefix of the first rule that applies, and every rule that
// holds on all of it adds its role. An administrator has no prefix.
func grant(rules []Rule, groups []string) (role assertion.Role, prefix string) {
	for _, rule := range rules {
		switch {
		case rule.Group != Everybody && !slices.Contains(groups, rule.Group):
		case rule.Role == assertion.RoleAdmin:
			return rule.Role, ""
		case role == 0:
			role, prefix = rule.Role, rule.Prefix
		case strings.HasPrefix(prefix, rule.Prefix) && (prefix == "" || rule.Role.Restrictable()):
			role = role.With(rule.Role)
		}
	}
	return role, prefix
}
