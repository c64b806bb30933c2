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
		"*=read-only":               {"*", assertion.RoleReadOnly, ""},
		"/Sales Team=write:sales/*": {"/Sales Team", assertion.RoleWrite, "sales/"},
		"cn=ops%2Cou=groups=admin":  {"cn=ops,ou=groups", assertion.RoleAdmin, ""},
		"org:qa=reviewer:fda://a=b": {"org:qa", assertion.RoleReviewer, "fda://a=b"},
	} {
		if got, err := ParseRule(text); got != want || err != nil {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "ops", "=admin", "ops=boss", "ops=backup", "ops=admin:a/", "ops=auditor:a/", "ops=write:", "ops=write:*", "50%=write", "ops=write:a%0A"} {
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
		"guests": "Role(0) ", "Staff": "Role(0) ", "staff": "read-only ", "staff editors": "write ",
		"judges editors audit": "write and reviewer and auditor ", "sales ops": "admin ", "sales staff audit": "reviewer sales/",
		"sales editors": "write and reviewer sales/", "sales legal": "reviewer sales/", "sales north": "reviewer sales/",
	} {
		if role, prefix := grant(rules, strings.Fields(groups)); fmt.Sprint(role, " ", prefix) != want {
			t.Errorf("%s: %s on %q, want %s", groups, role, prefix, want)
		}
	}
	if role, _ := grant([]Rule{{Group: Everybody, Role: assertion.RoleReadOnly}}, nil); role != assertion.RoleReadOnly {
		t.Errorf("a person without groups is %s under a rule for everybody", role)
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

		"no groups":            {does: ada(claims{"groups": nil}), refused: "lists no groups"},
		"other groups":         {does: ada(claims{"groups": []string{"a", "b"}}), refused: "your groups: a, b"},
		"no address":           {does: ada(claims{"email": nil}), refused: `no claim "email"`},
		"unverified":           {does: ada(claims{"email_verified": false}), refused: "not verified"},
		"invisible characters": {does: ada(claims{"email": "ada\u202e@example.com"}), refused: "invisible"},
		"long address":         {does: ada(claims{"email": strings.Repeat("a", 250) + "@b.cd"}), refused: "more than 254"},
		"somebody else's info": {does: idptest.Behaviour{Info: ada(claims{"sub": "2"}).Token}, refused: "somebody else"},
		"another nonce":        {does: ada(claims{"nonce": "old"}), refused: "another sign-in"},
		"another audience":     {does: ada(claims{"aud": "wiki"}), refused: "audience"},
		"another issuer":       {does: ada(claims{"iss": "elsewhere"}), refused: "different provider"},
		"expired":              {does: ada(claims{"exp": 1}), refused: "expired"},
		"unpublished key":      {does: idptest.Behaviour{Token: ada(nil).Token, WrongKey: true}, refused: "signature"},
		"another verifier":     {does: ada(nil), tamper: func(a *Attempt) { a.Verifier += "x" }, refused: "invalid_grant"},
		"wrong secret":         {does: ada(nil), configure: func(c *Config) { c.ClientSecret += "x" }, refused: "oidc-client-secret"},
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
		case tc.refused == "" && (err != nil || fmt.Sprint(person) != tc.want):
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
