package openid

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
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

// person reads who has signed in and what they may do. Its errors wrap auth.ErrSignInRefused.
func (c *Config) person(said claims) (auth.Person, error) {
	refuse := func(format string, args ...any) (auth.Person, error) {
		return auth.Person{}, fmt.Errorf("%w: "+format, append([]any{auth.ErrSignInRefused}, args...)...)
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
	groups := said.texts(c.GroupsClaim)
	role, prefix := grant(c.Rules, groups)
	switch {
	case role == 0 && len(groups) == 0:
		return refuse("the provider lists no groups for %s in the claim %q; ask an administrator for access", address, c.GroupsClaim)
	case role == 0:
		return refuse("no group of %s has a role here; ask an administrator for access (your groups: %.300s)", address, strings.Join(groups, ", "))
	}
	name, _ := said["name"].(string)
	return auth.Person{Address: address, Name: cmp.Or(label(name), label(address)), Role: role, SubjectPrefix: prefix}, nil
}

// label returns a name if an API key could have it too, and otherwise "".
func label(name string) string {
	name = norm.NFC.String(strings.TrimSpace(name))
	if (&assertion.APIKey{ID: "any", Role: assertion.RoleReadOnly, Name: name}).Validate() != nil {
		return ""
	}
	return name
}
