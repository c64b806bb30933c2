package openid

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/net/dial"
)

// requestTimeout bounds each request to the provider.
const requestTimeout = 8 * time.Second

// Config says which provider signs people in, and what they may do then.
type Config struct {
	Issuer, ClientID string
	// ClientSecret is empty for a public client.
	ClientSecret string
	// RedirectURL is where the provider sends people back to. If it is empty, the console uses the
	// address under which the browser has reached it.
	RedirectURL string
	// Scopes are asked for besides openid. If there are none, those are email and profile, and
	// groups if the provider offers it.
	Scopes []string
	// UserClaim names a person in the log, and GroupsClaim lists their groups.
	UserClaim, GroupsClaim string
	Rules                  []Rule
}

// Fingerprint is a hash of all that decides who a person is and what they may do, or "" if there is
// no provider. It leaves out the client secret and the redirect URL, so changing these signs nobody
// out. Sessions carry it, so it must stay the same from release to release.
func (c *Config) Fingerprint() string {
	if c.Issuer == "" {
		return ""
	}
	scopes := slices.Compact(slices.Sorted(slices.Values(c.Scopes)))
	text := fmt.Appendf(nil, "%q %q %q %q %q", c.Issuer, c.ClientID, c.UserClaim, c.GroupsClaim, scopes)
	for _, rule := range c.Rules { // their order decides a person's prefix
		text = fmt.Appendf(text, " %q %d %q", rule.Group, rule.Role, rule.Prefix)
		if rule.Domain != "" {
			text = fmt.Appendf(text, " @%s", rule.Domain)
		}
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:16])
}

// Provider signs people in. It is safe for concurrent use.
type Provider struct {
	Config
	http  *http.Client
	found atomic.Pointer[oidc.Provider] // nil until the provider has answered once
}

// New returns a Provider without asking the provider anything.
func New(config Config) *Provider {
	return &Provider{Config: config, http: &http.Client{Transport: dial.PingingTransport(requestTimeout), Timeout: requestTimeout}}
}

// Attempt is one sign-in between its beginning and the browser's return. Only that browser may
// learn it.
type Attempt struct {
	State, Nonce, Verifier string
	RedirectURL            string
	// Team is the prefix in which the person wants to work, followed by *. Without it, the rules choose.
	Team string `json:",omitempty"`
}

// Begin returns a new attempt, and the provider's address to send the browser to. With again, the
// provider asks who the person is even if it still remembers somebody.
func (p *Provider) Begin(ctx context.Context, redirectURL string, again bool) (Attempt, string, error) {
	_, client, err := p.discover(oidc.ClientContext(ctx, p.http), redirectURL)
	if err != nil {
		return Attempt{}, "", err
	}
	a := Attempt{State: rand.Text(), Nonce: rand.Text(), Verifier: oauth2.GenerateVerifier(), RedirectURL: redirectURL}
	options := []oauth2.AuthCodeOption{oidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier)}
	if again {
		options = append(options, oauth2.SetAuthURLParam("prompt", "login"))
	}
	return a, client.AuthCodeURL(a.State, options...), nil
}

// Finish exchanges the code that the browser has brought back for the person. The caller has found
// the attempt by the state that came with the code. An error wraps auth.ErrSignInRefused unless the
// provider could not be asked.
func (p *Provider) Finish(ctx context.Context, a Attempt, code string) (none Member, _ error) {
	ctx = oidc.ClientContext(ctx, p.http)
	provider, client, err := p.discover(ctx, a.RedirectURL)
	if err != nil {
		return none, err
	}
	tokens, err := client.Exchange(ctx, code, oauth2.VerifierOption(a.Verifier))
	if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); ok { // its text may repeat the request, with the secret
		return none, fmt.Errorf("%w: the provider answered the code with status %d and the error %.40q; try again, and if that fails too, "+
			"an administrator must check oidc-client-id and oidc-client-secret", auth.ErrSignInRefused, refusal.Response.StatusCode, refusal.ErrorCode)
	}
	if err != nil {
		return none, fmt.Errorf("ask the provider for a token: %w", err)
	}
	raw, _ := tokens.Extra("id_token").(string)
	token, err := provider.Verifier(&oidc.Config{ClientID: p.ClientID}).Verify(ctx, raw)
	if err == nil && (token.Nonce == "" || token.Nonce != a.Nonce) {
		err = errors.New("it belongs to another sign-in")
	}
	said := claims{}
	if err == nil {
		err = token.Claims(&said)
	}
	if err != nil {
		return none, fmt.Errorf("%w: the provider's ID token is not valid: %w", auth.ErrSignInRefused, err)
	}
	if p.lacksClaims(said) && provider.UserInfoEndpoint() != "" {
		if said, err = withUserInfo(ctx, provider, tokens, token.Subject, said); err != nil {
			return none, err
		}
	}
	return p.member(said, a.Team)
}

// lacksClaims reports whether an ID token leaves out something that the rules need, without saying where it is.
func (c *Config) lacksClaims(said claims) bool {
	lacksDomain := said["email_verified"] == nil && said.domains() == nil && slices.ContainsFunc(c.Rules, func(r Rule) bool { return r.Domain != "" })
	return said.at(c.UserClaim) == nil || !said.elsewhere(c.GroupsClaim) && (said.at(c.GroupsClaim) == nil || lacksDomain)
}

// withUserInfo adds the claims that some providers leave out of the ID token.
func withUserInfo(ctx context.Context, provider *oidc.Provider, tokens *oauth2.Token, subject string, said claims) (claims, error) {
	all := claims{}
	info, err := provider.UserInfo(ctx, oauth2.StaticTokenSource(tokens))
	switch {
	case err != nil || info.Claims(&all) != nil: // the library's error holds the response, which may repeat the token
		return nil, fmt.Errorf("%w: the ID token lacks your name, your groups or your domain, and %s gave no usable answer; try again, and if that fails too, tell an administrator",
			auth.ErrSignInRefused, provider.UserInfoEndpoint())
	case info.Subject != subject:
		return nil, fmt.Errorf("%w: the provider's user information is about somebody else than its ID token", auth.ErrSignInRefused)
	}
	maps.DeleteFunc(said, func(_ string, value any) bool { return value == nil })
	email, _ := said["email"].(string)
	for _, verified := range []string{"email_verified", "xms_edov"} { // neither may vouch for another address
		if email != "" && !auth.SamePerson(email, info.Email) && all.says(verified) {
			delete(all, verified)
		} else if email == "" && said.says(verified) {
			delete(said, verified)
		}
	}
	maps.Copy(all, said)
	return all, nil
}

// discover reads the provider's description, unless that has succeeded before.
func (p *Provider) discover(ctx context.Context, redirectURL string) (_ *oidc.Provider, _ *oauth2.Config, err error) {
	provider := p.found.Load()
	if provider == nil {
		if provider, err = oidc.NewProvider(ctx, p.Issuer); err != nil {
			return nil, nil, fmt.Errorf("the provider %s cannot be used now: %w", p.Issuer, err)
		}
		p.found.Store(provider)
	}
	client := &oauth2.Config{ClientID: p.ClientID, ClientSecret: p.ClientSecret, Endpoint: provider.Endpoint(), RedirectURL: redirectURL, Scopes: []string{oidc.ScopeOpenID}}
	if p.ClientSecret == "" {
		client.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	}
	scopes := p.Scopes
	if len(scopes) == 0 {
		scopes = []string{"email", "profile"}
		if offers := (claims{}); provider.Claims(&offers) == nil && slices.Contains(offers.texts("scopes_supported"), "groups") {
			scopes = append(scopes, "groups")
		}
	}
	for _, scope := range scopes {
		if scope != oidc.ScopeOpenID {
			client.Scopes = append(client.Scopes, scope)
		}
	}
	return provider, client, nil
}
