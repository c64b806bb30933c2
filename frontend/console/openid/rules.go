package openid

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// Everybody is the group of all people whom the provider lets sign in.
const Everybody = "*"

// Rule gives the members of a group a role.
type Rule struct {
	Group string
	Role  assertion.Role
	// Prefix restricts the role to subjects that begin with it.
	Prefix string
	// Domain, if it is set, keeps the rule to people who are proven to belong to this mail domain.
	Domain string
}

// withDomain follows the group in a rule that requires a mail domain.
const withDomain = "&*@"

var domainName = regexp.MustCompile(`^[a-z0-9-]+(\.[a-z0-9-]+)*$`)

// ParseRule reads GROUP=ROLE or GROUP=ROLE:PREFIX. Group and prefix may be percent-encoded, and
// the prefix may end in *. In the place of GROUP, *@DOMAIN is everybody of a mail domain, and
// GROUP&*@DOMAIN those of them who are in the group.
func ParseRule(text string) (rule Rule, _ error) {
	for i, c := range text { // the names of groups in a directory contain = too
		role, prefix, restricted := strings.Cut(text[i:], ":")
		if c != '=' || i == 0 || rule.Role.UnmarshalText([]byte(role[1:])) != nil {
			continue
		}
		who := text[:i]
		if strings.HasPrefix(who, "*@") {
			who = Everybody + "&" + who
		}
		who, domain, ofDomain := strings.Cut(who, withDomain)
		group, groupErr := url.PathUnescape(who)
		prefix, prefixErr := url.PathUnescape(strings.TrimSuffix(prefix, "*"))
		rule.Group, rule.Prefix, rule.Domain = group, unicode15.NFC(prefix), lowerASCII(domain)
		switch err := errors.Join(groupErr, prefixErr); {
		case err != nil:
			return Rule{}, fmt.Errorf("%q: %w: write a percent sign as %%25", text, err)
		case ofDomain && (group == "" || !domainName.MatchString(rule.Domain)):
			return Rule{}, fmt.Errorf("%q: write *@DOMAIN or GROUP&*@DOMAIN, with one whole domain in ASCII such as example.com", text)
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

// applies reports whether a rule is for a person with some groups and proven mail domains.
func (r Rule) applies(groups, domains []string) bool {
	return (r.Group == Everybody || slices.Contains(groups, r.Group)) && (r.Domain == "" || slices.Contains(domains, r.Domain))
}

// teamsOf returns the prefixes in which a person can work, given the rules that apply to them. A session
// has one, which is the first unless they choose another. Only the first rule can offer all subjects, so
// that a rule for everybody does not lift the restriction of a team. An administrator has no prefix.
func teamsOf(rules []Rule) (prefixes []string) {
	for i, rule := range rules {
		if rule.Role == assertion.RoleAdmin {
			return []string{""}
		}
		if (i == 0 || rule.Prefix != "") && !slices.Contains(prefixes, rule.Prefix) {
			prefixes = append(prefixes, rule.Prefix)
		}
	}
	return prefixes
}

// roleIn adds up the roles of those rules that hold on all of a prefix.
func roleIn(rules []Rule, prefix string) (role assertion.Role) {
	for _, rule := range rules {
		if rule.Role == assertion.RoleAdmin {
			return rule.Role
		}
		if strings.HasPrefix(prefix, rule.Prefix) && (prefix == "" || rule.Role.Restrictable()) {
			role = role.With(rule.Role)
		}
	}
	return role
}

// lowerASCII leaves other letters alone, since some of them would become those of another domain.
func lowerASCII(domain string) string {
	return strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}, domain)
}
