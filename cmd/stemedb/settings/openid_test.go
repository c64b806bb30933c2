package settings

import (
	"strings"
	"testing"
)

func TestMistakesInTheSettingsOfCompanyAccounts(t *testing.T) {
	for want, change := range map[string]func(*OpenID){
		"":                    func(*OpenID) {},
		"needs three":         func(o *OpenID) { o.roles = nil },
		"must use https":      func(o *OpenID) { o.Issuer = "http://login.example.com" },
		"/.well-known":        func(o *OpenID) { o.Issuer += "/.well-known/openid-configuration" },
		"without credentials": func(o *OpenID) { o.Issuer = "https://me:hunter2@login.example.com" },
		"oidc-redirect-url":   func(o *OpenID) { o.RedirectURL = "https://db.example.com/" },
		`"ops=boss" is not`:   func(o *OpenID) { o.roles = append(o.roles, "ops=boss") },
	} {
		o := OpenID{roles: []string{"qa=reviewer"}}
		o.Issuer, o.ClientID, o.UserClaim, o.GroupsClaim = "https://login.example.com", "console", "email", "groups"
		change(&o)
		if err := o.load(true); (err == nil) != (want == "") || err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2")) {
			t.Errorf("want %q, got %v", want, err)
		}
		if err := o.load(false); err == nil {
			t.Error("a provider is accepted without authentication")
		}
	}
}
