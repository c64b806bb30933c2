// Package idptest is a small OpenID Connect provider on loopback. It signs in whoever a test has
// named, without asking, and is strict about the client's secret, PKCE and the single use of codes.
package idptest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"golang.org/x/oauth2"
)

// The one client that the provider knows.
const (
	ClientID     = "console"
	ClientSecret = "0b6c2f8e41d97a53c8e2"
)

// Claims are what the provider says about a person.
type Claims = map[string]any

// Behaviour is what the provider does at the next sign-ins.
type Behaviour struct {
	// Token are the claims of the ID token, which may replace the standard ones. Info is the user information.
	Token, Info Claims
	// Down answers every request with 503, Denies refuses the person, and WrongKey signs with a key
	// that the provider has not published. NoInfo refuses the request for user information.
	Down, Denies, WrongKey, NoInfo bool
}

// Provider is a running provider.
type Provider struct {
	// URL is the issuer.
	URL string

	t         testing.TB
	key       *ecdsa.PrivateKey
	mu        sync.Mutex
	behaviour Behaviour
	codes     map[string]url.Values // the request for which each was issued
	asked     url.Values
}

// Start runs a provider until the test ends.
func Start(t testing.TB) *Provider {
	t.Helper()
	p := &Provider{t: t, key: newKey(t), codes: map[string]url.Values{}}
	server := httptest.NewUnstartedServer(http.HandlerFunc(p.serve))
	p.URL = "http://" + server.Listener.Addr().String()
	server.Start()
	t.Cleanup(server.Close)
	return p
}

func newKey(t testing.TB) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Error(err)
	}
	return key
}

// Behave replaces the provider's behaviour.
func (p *Provider) Behave(b Behaviour) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.behaviour = b
}

// Asked returns the parameters with which a browser last came to sign in.
func (p *Provider) Asked() url.Values {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.asked
}

func (p *Provider) serve(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	switch {
	case p.behaviour.Down, p.behaviour.NoInfo && r.URL.Path == "/info":
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.URL.Path == "/.well-known/openid-configuration":
		_, _ = w.Write(p.encode(Claims{
			"issuer": p.URL, "authorization_endpoint": p.URL + "/authorize", "token_endpoint": p.URL + "/token", "userinfo_endpoint": p.URL + "/info",
			"jwks_uri": p.URL + "/keys", "id_token_signing_alg_values_supported": []string{oidc.ES256}, "scopes_supported": []string{"openid", "groups"},
		}, nil))
	case r.URL.Path == "/authorize":
		p.authorize(w, r)
	case r.URL.Path == "/token":
		p.token(w, r)
	case r.URL.Path == "/info":
		_, _ = w.Write(p.encode(Claims{"sub": "1"}, p.behaviour.Info))
	default:
		keys := oidctest.Server{PublicKeys: []oidctest.PublicKey{{PublicKey: p.key.Public(), KeyID: "k", Algorithm: oidc.ES256}}}
		keys.ServeHTTP(w, r)
	}
}

func (p *Provider) authorize(w http.ResponseWriter, r *http.Request) {
	p.asked = r.URL.Query()
	answer := url.Values{"state": {p.asked.Get("state")}}
	if p.behaviour.Denies {
		answer.Set("error", "access_denied")
	} else {
		answer.Set("code", rand.Text())
		p.codes[answer.Get("code")] = p.asked
	}
	http.Redirect(w, r, p.asked.Get("redirect_uri")+"?"+answer.Encode(), http.StatusFound)
}

func (p *Provider) token(w http.ResponseWriter, r *http.Request) {
	asked := p.codes[r.FormValue("code")]
	delete(p.codes, r.FormValue("code"))
	id, secret, _ := r.BasicAuth()
	if id != ClientID || secret != ClientSecret || asked.Get("redirect_uri") != r.FormValue("redirect_uri") ||
		asked.Get("code_challenge") != oauth2.S256ChallengeFromVerifier(r.FormValue("code_verifier")) {
		w.WriteHeader(http.StatusBadRequest)
		// A careless provider repeats the request, and with it the secret.
		_, _ = w.Write(p.encode(Claims{"error": "invalid_grant", "error_description": secret + r.Form.Encode()}, nil))
		return
	}
	key := p.key
	if p.behaviour.WrongKey {
		key = newKey(p.t)
	}
	claims := p.encode(Claims{"iss": p.URL, "aud": ClientID, "sub": "1", "nonce": asked.Get("nonce"), "exp": time.Now().Add(time.Hour).Unix()}, p.behaviour.Token)
	_, _ = w.Write(p.encode(Claims{"access_token": rand.Text(), "token_type": "Bearer", "id_token": oidctest.SignIDToken(key, "k", oidc.ES256, string(claims))}, nil))
}

func (p *Provider) encode(claims, more Claims) []byte {
	maps.Copy(claims, more)
	encoded, err := json.Marshal(claims)
	if err != nil {
		p.t.Error(err)
	}
	return encoded
}
