package settings

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"strings"

	"github.com/stemedb/stemedb/frontend/console"
	"github.com/stemedb/stemedb/frontend/console/openid"
)

// OpenID are the settings of the sign-in with a company account. It is off if there is no issuer.
type OpenID struct {
	openid.Config

	secretFile string
	roles      []string
}

func openIDSettings() []Setting {
	return []Setting{
		{Name: "oidc-issuer", Kind: URL, set: text(func(s *Server) *string { return &s.OpenID.Issuer }),
			Help: "OpenID Connect (OIDC) provider for single sign-on (SSO) to the console (docs/operate/auth.md)."},
		{Name: "oidc-client-id", Kind: Text, set: text(func(s *Server) *string { return &s.OpenID.ClientID }),
			Help: "The console's client id at the OIDC provider."},
		{Name: "oidc-client-secret", Kind: Text, Secret: true, set: text(func(s *Server) *string { return &s.OpenID.ClientSecret }),
			Help: "The console's client secret, if it has one."},
		{Name: "oidc-client-secret-file", Kind: Path, set: text(func(s *Server) *string { return &s.OpenID.secretFile }),
			Help: "File that holds oidc-client-secret."},
		{Name: "oidc-roles", Kind: List, set: list(func(s *Server) *[]string { return &s.OpenID.roles }),
			Help: "Maps groups to roles, as `GROUP=ROLE` or `GROUP=ROLE:PREFIX`, with commas in names as `%2C`. `*@DOMAIN` or `GROUP&*@DOMAIN` requires a mail domain."},
		{Name: "oidc-redirect-url", Kind: URL, set: text(func(s *Server) *string { return &s.OpenID.RedirectURL }),
			Help: "Where the provider sends people after they sign in. Default: `" + console.CallbackPath + "` at the browser's address."},
		{Name: "oidc-scopes", Kind: List, set: list(func(s *Server) *[]string { return &s.OpenID.Scopes }),
			Help: "OIDC scopes to request. Default: email, profile and, if offered, groups."},
		{Name: "oidc-user-claim", Default: "email", Kind: Text, set: text(func(s *Server) *string { return &s.OpenID.UserClaim }),
			Help: "OIDC claim that names a person in the audit log."},
		{Name: "oidc-groups-claim", Default: "groups", Kind: Text, set: text(func(s *Server) *string { return &s.OpenID.GroupsClaim }),
			Help: "OIDC claim that lists a person's groups, such as `realm_access.roles`."},
	}
}

func (o *OpenID) load(authEnabled bool) (err error) {
	if o.ClientSecret, err = secretOf("oidc-client-secret", o.ClientSecret, o.secretFile); err != nil {
		return err
	}
	switch {
	case o.Issuer == "" && o.ClientID == "" && len(o.roles) == 0:
		return nil
	case o.Issuer == "" || o.ClientID == "" || len(o.roles) == 0:
		return errors.New("single sign-on needs three settings: oidc-issuer, oidc-client-id and oidc-roles")
	case !authEnabled:
		return errors.New("oidc-issuer has no effect without auth-enabled, because everybody may do everything: set both")
	case o.UserClaim == "" || o.GroupsClaim == "":
		return errors.New("oidc-user-claim and oidc-groups-claim must each name a claim")
	}
	o.Rules = make([]openid.Rule, len(o.roles))
	for i, text := range o.roles {
		if o.Rules[i], err = openid.ParseRule(text); err != nil {
			return fmt.Errorf("oidc-roles: %w", err)
		}
	}
	return errors.Join(checkIssuer(o.Issuer), checkRedirectURL(o.RedirectURL))
}

func checkIssuer(issuer string) error {
	u, ok := plainWebAddress(issuer)
	if !ok || strings.Contains(u.Path, "/.well-known/") {
		return errors.New("oidc-issuer is not the URL of an issuer, such as https://login.example.com/realms/staff, without credentials, parameters or /.well-known")
	}
	ip, _ := netip.ParseAddr(u.Hostname())
	if u.Scheme == "http" && u.Hostname() != "localhost" && !ip.IsLoopback() {
		return errors.New("oidc-issuer must use https unless it is on loopback: whoever can change its answers can sign in as anybody")
	}
	return nil
}

func checkRedirectURL(address string) error {
	if u, ok := plainWebAddress(address); address != "" && (!ok || u.Path != console.CallbackPath) {
		return errors.New("oidc-redirect-url is not the console's address followed by " + console.CallbackPath)
	}
	return nil
}

// plainWebAddress reads an http or https URL that has only a host and a path.
func plainWebAddress(address string) (*url.URL, bool) {
	u, err := url.Parse(address)
	return u, err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https") && u.User == nil && u.RawQuery == "" && u.Fragment == ""
}
