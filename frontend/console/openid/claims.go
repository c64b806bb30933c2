package openid

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// claims are what the provider says about a person.
type claims map[string]any

// at returns the claim of a name, or else the one that a path such as realm_access.roles leads to.
func (c claims) at(name string) any {
	if value, ok := c[name]; ok {
		return value
	}
	outer, rest, _ := strings.Cut(name, ".")
	if inner, ok := c[outer].(map[string]any); ok {
		return claims(inner).at(rest)
	}
	return nil
}

// texts reads a claim that is a text or a list of them.
func (c claims) texts(name string) (texts []string) {
	values, isList := c.at(name).([]any)
	if !isList {
		values = []any{c.at(name)}
	}
	for _, value := range values {
		if text, ok := value.(string); ok {
			texts = append(texts, text)
		}
	}
	return texts
}

// says reports whether a claim is true. Some providers send that as a text.
func (c claims) says(name string) bool { return c[name] == true || c[name] == "true" }

// elsewhere reports whether the provider says that it has left a claim out, as Entra ID does with more than 200 groups.
func (c claims) elsewhere(name string) bool {
	names, _ := c["_claim_names"].(map[string]any)
	outer, _, _ := strings.Cut(name, ".")
	return names[name] != nil || names[outer] != nil || name == "groups" && c.says("hasgroups")
}

// listsTexts reports whether texts returns all that a claim holds.
func (c claims) listsTexts(name string) bool {
	if values, isList := c.at(name).([]any); isList {
		return len(values) == len(c.texts(name))
	}
	return c.at(name) == nil || c.texts(name) != nil
}

// domains are the mail domains that a person is proven to belong to: Google's hosted domain, and that of an
// address which the provider says it has verified. Entra ID says so in xms_edov.
func (c claims) domains() (domains []string) {
	if hosted, ok := c["hd"].(string); ok {
		domains = append(domains, lowerASCII(hosted))
	}
	if email, _ := c["email"].(string); strings.Contains(email, "@") && (c.says("email_verified") || c.says("xms_edov")) {
		domains = append(domains, lowerASCII(email[strings.LastIndex(email, "@")+1:]))
	}
	return domains
}

// Member is a person who has signed in.
type Member struct {
	auth.Person
	// Teams are the prefixes in which they could work. The empty one stands for all subjects.
	Teams []string
}

// member reads who has signed in and what they may do in a team, as Attempt has it. Its errors wrap
// auth.ErrSignInRefused.
func (c *Config) member(said claims, team string) (Member, error) {
	refuse := func(format string, args ...any) (Member, error) {
		return Member{}, fmt.Errorf("%w: "+format, append([]any{auth.ErrSignInRefused}, args...)...)
	}
	address, _ := said.at(c.UserClaim).(string)
	if address == "" {
		return refuse("the provider sent no claim %q that names you; an administrator must check oidc-user-claim and oidc-scopes", c.UserClaim)
	}
	if verified := said["email_verified"]; c.UserClaim == "email" && (verified == false || verified == "false") {
		return refuse("the provider has not verified your address %.80q; verify it there first", address)
	}
	if issuer, err := url.Parse(c.Issuer); err == nil && !assertion.IsPerson(address) {
		address += "@" + issuer.Hostname() // so that nobody passes for an API key
	}
	if len(address) > assertion.MaxActor || !utf8.ValidString(address) || strings.ContainsFunc(address, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return refuse("your name %.80q has more than %d bytes or invisible characters; an administrator can choose another oidc-user-claim", address, assertion.MaxActor)
	}
	groups, domains := said.texts(c.GroupsClaim), said.domains()
	rules := slices.DeleteFunc(slices.Clone(c.Rules), func(r Rule) bool { return !r.applies(groups, domains) })
	teams := teamsOf(rules)
	switch {
	case said.elsewhere(c.GroupsClaim):
		return refuse("the provider says that the groups of %s are listed elsewhere, as it does if there are too many; "+
			"an administrator must have it send only the groups that are assigned to this application", address)
	case !said.listsTexts(c.GroupsClaim):
		return refuse("the claim %q is no list of names, so your groups cannot be read; an administrator must check oidc-groups-claim", c.GroupsClaim)
	case teams == nil && slices.ContainsFunc(c.Rules, func(r Rule) bool { return r.applies(groups, []string{r.Domain}) }):
		return refuse("%s needs an account of the company's mail domain here, and the provider has verified %s; use that account, or ask an administrator for access",
			address, cmp.Or(fmt.Sprintf("%.200s", strings.Join(slices.Compact(domains), " and ")), "no domain"))
	case teams == nil && len(groups) == 0:
		return refuse("the provider lists no groups for %s in the claim %q; ask an administrator for access", address, c.GroupsClaim)
	case teams == nil:
		return refuse("no group of %s has a role here; ask an administrator for access (your groups: %.300s)", address, strings.Join(groups, ", "))
	}
	prefix := teams[0]
	if team != "" {
		prefix = strings.TrimSuffix(team, "*")
		if !slices.Contains(teams, prefix) {
			return refuse("no group of %s has a role in %.80q; ask an administrator for access", address, team)
		}
	}
	name, _ := said["name"].(string)
	return Member{auth.Person{Address: address, Name: cmp.Or(label(name), label(address)), Role: roleIn(rules, prefix), SubjectPrefix: prefix}, teams}, nil
}

// label returns a name if an API key could have it too, and otherwise "".
func label(name string) string {
	name = unicode15.NFC(strings.TrimSpace(name))
	if (&assertion.APIKey{ID: "any", Role: assertion.RoleReadOnly, Name: name}).Validate() != nil {
		return ""
	}
	return name
}
