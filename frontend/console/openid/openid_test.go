package openid

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/tests/testkit/idptest"
)

func TestParseRule(t *testing.T) {
	for text, want := range map[string]Rule{
		"*=read-only":                  {"*", assertion.RoleReadOnly, "", ""},
		"/Sales Team=write:sales/*":    {"/Sales Team", assertion.RoleWrite, "sales/", ""},
		"cn=ops%2Cou=groups=admin":     {"cn=ops,ou=groups", assertion.RoleAdmin, "", ""},
		"org:qa=reviewer:fda://a=b":    {"org:qa", assertion.RoleReviewer, "fda://a=b", ""},
		"*@Example.com=read-only":      {"*", assertion.RoleReadOnly, "", "example.com"},
		"qa@example.com=write":         {"qa@example.com", assertion.RoleWrite, "", ""},
		"r&d&*@b.cd=write+reviewer:r/": {"r&d", assertion.RoleWriteAndReviewer, "r/", "b.cd"},
	} {
		if got, err := ParseRule(text); got != want || err != nil {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "ops", "=admin", "ops=boss", "ops=backup", "ops=admin:a/", "ops=auditor:a/", "ops=write:", "ops=write:*", "50%=write", "ops=write:a%0A",
		"*@=write", "&*@b.cd=write", "*@*.b.cd=write", "*@bü.cd=write"} {
		if got, err := ParseRule(text); err == nil {
			t.Errorf("%q is read as %+v", text, got)
		}
	}
}

func TestGroupsAddUpButNeverBeyondTheirPrefix(t *testing.T) {
	var rules []Rule
	for _, text := range strings.Fields("sales=reviewer:sales/ north=write:sales/north/ legal=write:legal/ editors=write judges=reviewer audit=auditor ops=admin staff=read-only") {
		rule, err := ParseRule(text)
		if err != nil {
			t.Fatal(err)
		}
		rules = append(rules, rule)
	}
	for groups, want := range map[string]string{
		"guests": "", "Staff": "", "staff": "read-only ", "staff editors": "write ",
		"judges editors audit": "write and reviewer and auditor ", "sales ops": "admin ", "sales staff audit": "reviewer sales/",
		"sales editors": "write and reviewer sales/", "sales legal": "reviewer sales/|write legal/",
		"sales north": "reviewer sales/|write and reviewer sales/north/",
	} {
		config, said := Config{UserClaim: "email", GroupsClaim: "groups", Rules: rules}, claims{"email": "a@b.cd"}
		for _, group := range strings.Fields(groups) {
			listed, _ := said["groups"].([]any)
			said["groups"] = append(listed, group)
		}
		var got []string
		first, _ := config.member(said, "")
		for i, team := range first.Teams {
			in, err := config.member(said, team+"*")
			got = append(got, fmt.Sprint(in.Role, " ", in.SubjectPrefix))
			if err != nil || i == 0 && in.Person != first.Person {
				t.Errorf("%s in %q: %+v, %v", groups, team, in, err)
			}
		}
		if strings.Join(got, "|") != want {
			t.Errorf("%s: %q, want %s", groups, got, want)
		}
	}
}

func TestSignIn(t *testing.T) {
	type claims = idptest.Claims
	ada := func(changes claims) idptest.Behaviour {
		token := claims{"email": "ada@example.com", "name": "Ada Byron", "groups": []string{"qa"}}
		maps.Copy(token, changes)
		maps.DeleteFunc(token, func(_ string, value any) bool { return value == nil })
		return idptest.Behaviour{Token: token}
	}
	ruled := func(texts ...string) func(*Config) {
		return func(c *Config) {
			c.Rules = make([]Rule, len(texts))
			for i, text := range texts {
				c.Rules[i], _ = ParseRule(text)
			}
		}
	}
	const reader = "{ada@example.com Ada Byron read-only }"
	open, ofDomain := ruled("qa=reviewer:qa/", "*=read-only"), ruled("*@example.com=read-only")
	idp := idptest.Start(t)
	for name, tc := range map[string]struct {
		does      idptest.Behaviour
		configure func(*Config)
		tamper    func(*Attempt)
		// want is the person, and refused a part of the error.
		want, refused string
	}{
		"plain":             {does: ada(nil), want: "{ada@example.com Ada Byron reviewer }"},
		"one group as text": {does: ada(claims{"groups": "qa", "name": "a\nb"}), want: "{ada@example.com ada@example.com reviewer }"},
		"user information":  {does: idptest.Behaviour{Info: ada(nil).Token}, want: "{ada@example.com Ada Byron reviewer }"},
		"other claims": {does: ada(claims{"login": "root", "realm": claims{"roles": []string{"qa"}}}), want: "{root@127.0.0.1 Ada Byron reviewer }",
			configure: func(c *Config) { c.UserClaim, c.GroupsClaim = "login", "realm.roles" }},

		"everybody":                   {does: ada(claims{"groups": nil}), configure: open, want: reader},
		"a verified address":          {does: ada(claims{"email_verified": true}), configure: ofDomain, want: reader},
		"verified by Entra ID":        {does: ada(claims{"xms_edov": true}), configure: ofDomain, want: reader},
		"a hosted domain":             {does: ada(claims{"hd": "Example.COM"}), configure: ofDomain, want: reader},
		"verified in the information": {does: idptest.Behaviour{Token: ada(nil).Token, Info: ada(claims{"email_verified": true}).Token}, configure: ofDomain, want: reader},

		"an address without a word on it": {does: ada(nil), configure: ofDomain, refused: "verified no domain"},
		"a subdomain":                     {does: ada(claims{"email": "ada@x.example.com", "email_verified": true}), configure: ofDomain, refused: "verified x.example.com"},
		"a domain in the name":            {does: ada(claims{"email": "ada@example.com@b.cd", "email_verified": true}), configure: ofDomain, refused: "verified b.cd"},
		"a group of another domain":       {does: ada(claims{"hd": "b.cd"}), configure: ruled("qa&*@example.com=admin"), refused: "mail domain"},
		"another address is verified":     {does: idptest.Behaviour{Token: ada(nil).Token, Info: claims{"email": "ada@b.cd", "email_verified": true}}, configure: ofDomain, refused: "no domain"},
		"Entra ID verifies another":       {does: idptest.Behaviour{Token: ada(nil).Token, Info: claims{"email": "ada@b.cd", "xms_edov": true}}, configure: ofDomain, refused: "no domain"},
		"Entra ID verifies no address":    {does: idptest.Behaviour{Token: ada(claims{"email": nil, "xms_edov": true}).Token, Info: ada(nil).Token}, configure: ofDomain, refused: "no domain"},
		"too many groups":                 {does: ada(claims{"groups": nil, "_claim_names": claims{"groups": "src1"}, "_claim_sources": claims{"src1": claims{"endpoint": idp.URL}}}), configure: open, refused: "elsewhere"},
		"groups that are left out":        {does: ada(claims{"groups": nil, "hasgroups": true}), configure: open, refused: "elsewhere"},
		"groups that cannot be fetched":   {does: idptest.Behaviour{Token: ada(claims{"groups": nil}).Token, NoInfo: true}, configure: open, refused: "no usable answer"},
		"groups that are no names":        {does: ada(claims{"groups": []claims{{"name": "qa"}}}), configure: open, refused: "no list of names"},
		"a team of others":                {does: ada(nil), configure: open, tamper: func(a *Attempt) { a.Team = "legal/*" }, refused: `"legal/*"`},
		"leaving the team":                {does: ada(nil), configure: open, tamper: func(a *Attempt) { a.Team = "*" }, refused: `a role in "*"`},
		"no groups":                       {does: ada(claims{"groups": nil}), refused: "lists no groups"},
		"other groups":                    {does: ada(claims{"groups": []string{"a", "b"}}), refused: "your groups: a, b"},
		"no address":                      {does: ada(claims{"email": nil}), refused: `no claim "email"`},
		"unverified":                      {does: ada(claims{"email_verified": false}), refused: "not verified"},
		"invisible characters":            {does: ada(claims{"email": "ada\u202e@example.com"}), refused: "invisible"},
		"long address":                    {does: ada(claims{"email": strings.Repeat("a", 250) + "@b.cd"}), refused: "more than 254"},
		"somebody else's info":            {does: idptest.Behaviour{Info: ada(claims{"sub": "2"}).Token}, refused: "somebody else"},
		"another nonce":                   {does: ada(claims{"nonce": "old"}), refused: "another sign-in"},
		"another audience":                {does: ada(claims{"aud": "wiki"}), refused: "audience"},
		"another issuer":                  {does: ada(claims{"iss": "elsewhere"}), refused: "different provider"},
		"expired":                         {does: ada(claims{"exp": 1}), refused: "expired"},
		"unpublished key":                 {does: idptest.Behaviour{Token: ada(nil).Token, WrongKey: true}, refused: "signature"},
		"another verifier":                {does: ada(nil), tamper: func(a *Attempt) { a.Verifier += "x" }, refused: "invalid_grant"},
		"wrong secret":                    {does: ada(nil), configure: func(c *Config) { c.ClientSecret += "x" }, refused: "oidc-client-secret"},
	} {
		idp.Behave(tc.does)
		config := Config{Issuer: idp.URL, ClientID: idptest.ClientID, ClientSecret: idptest.ClientSecret, UserClaim: "email", GroupsClaim: "groups",
			Rules: []Rule{{Group: "qa", Role: assertion.RoleReviewer}}}
		if tc.configure != nil {
			tc.configure(&config)
		}
		attempt, address, err := New(config).Begin(t.Context(), idp.URL+"/back", false)
		if err != nil {
			t.Fatal(err)
		}
		if tc.tamper != nil {
			tc.tamper(&attempt)
		}
		person, err := New(config).Finish(t.Context(), attempt, codeFrom(t, address)) // as another node does
		switch {
		case tc.refused == "" && (err != nil || fmt.Sprint(person.Person) != tc.want):
			t.Errorf("%s: %v, %v", name, person, err)
		case tc.refused != "" && (!errors.Is(err, auth.ErrSignInRefused) || !strings.Contains(err.Error(), tc.refused) || strings.Contains(err.Error(), idptest.ClientSecret)):
			t.Errorf("%s: %v, want a refusal with %q and without the secret", name, err, tc.refused)
		}
	}
	if got := idp.Asked().Get("scope"); got != "openid email profile groups" {
		t.Errorf("the scopes are %q", got)
	}
}

// codeFrom visits the provider as a browser does, and returns the code that it sends back.
func codeFrom(t *testing.T, address string) string {
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	return response.Request.URL.Query().Get("code")
}
