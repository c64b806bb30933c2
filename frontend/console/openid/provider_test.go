package openid

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestTheFingerprintCoversWhatDecidesAPersonsRights(t *testing.T) {
	base := func() *Config {
		return &Config{Issuer: "https://login.example.com", ClientID: "db", UserClaim: "email", GroupsClaim: "groups", Scopes: []string{"email", "groups"},
			Rules: []Rule{{"sales", assertion.RoleWrite, "sales/", ""}, {"legal", assertion.RoleWrite, "legal/", ""}}}
	}
	// Another value would sign everybody out at an upgrade.
	const want = "4eab4f26bd73d4c5eea891a66b773812"
	for name, tc := range map[string]struct {
		change func(*Config)
		same   bool
	}{
		"nothing":             {func(*Config) {}, true},
		"the client secret":   {func(c *Config) { c.ClientSecret = "new" }, true},
		"the redirect URL":    {func(c *Config) { c.RedirectURL = "https://n2.example.com/console/sign-in/callback" }, true},
		"the order of scopes": {func(c *Config) { c.Scopes = []string{"groups", "email"} }, true},
		"the issuer":          {func(c *Config) { c.Issuer += "/staff" }, false},
		"the client":          {func(c *Config) { c.ClientID = "db2" }, false},
		"the user claim":      {func(c *Config) { c.UserClaim = "sub" }, false},
		"the groups claim":    {func(c *Config) { c.GroupsClaim = "roles" }, false},
		"the scopes":          {func(c *Config) { c.Scopes = nil }, false},
		"a group":             {func(c *Config) { c.Rules[1].Group = "lawyers" }, false},
		"a domain":            {func(c *Config) { c.Rules[1].Domain = "example.com" }, false},
		"a role":              {func(c *Config) { c.Rules[1].Role = assertion.RoleReadOnly }, false},
		"a prefix":            {func(c *Config) { c.Rules[1].Prefix = "legal/eu/" }, false},
		"the number of rules": {func(c *Config) { c.Rules = c.Rules[:1] }, false},
		"the order of rules":  {func(c *Config) { c.Rules[0], c.Rules[1] = c.Rules[1], c.Rules[0] }, false},
	} {
		c := base()
		tc.change(c)
		if got := c.Fingerprint(); (got == want) != tc.same || got == "" {
			t.Errorf("after a change of %s: %q", name, got)
		}
	}
	if got := (&Config{UserClaim: "email", GroupsClaim: "groups"}).Fingerprint(); got != "" {
		t.Errorf("without a provider: %q", got)
	}
}
