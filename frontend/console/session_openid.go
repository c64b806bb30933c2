package console

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/stemedb/stemedb/frontend/console/openid"
	"github.com/stemedb/stemedb/guard/auth"
)

const (
	// CallbackPath is where an OpenID Connect provider sends the browser back to.
	CallbackPath = "/console/sign-in/callback"
	// beginPath is reached by a link. A form could not lead there, because browsers apply the policy's
	// form-action to the redirect to the provider too.
	beginPath = "/console/sign-in/company"

	// attemptCookie is followed by the attempt's state, so that two tabs can sign in at once.
	attemptCookie   = "stemedb_attempt_"
	attemptLifetime = 15 * time.Minute
	maxAttempts     = 4
	// maxBack leaves room in a cookie, of which browsers keep 4,096 bytes.
	maxBack = 2000

	// signedOutCookie makes the provider ask again who is there, instead of letting the next person
	// at this browser in as the last.
	signedOutCookie   = "stemedb_signed_out"
	signedOutLifetime = 90 * 24 * time.Hour

	// teamsCookie lists the teams of a person, for their links only: switching is a new sign-in.
	teamsCookie = "stemedb_teams"
	maxTeams    = 3500 // bytes
)

// attempt is what the browser keeps while it is at the provider.
type attempt struct {
	openid.Attempt
	Back []byte
}

// companyLink is the address that begins a sign-in with a company account, "" if there is no
// provider. It leads to the host that the provider sends people back to, which needs the cookie.
func (c *Console) companyLink(back string) string {
	if c.config.OpenID == nil {
		return ""
	}
	return address(strings.TrimSuffix(c.config.OpenID.RedirectURL, CallbackPath)+beginPath, "back", back)
}

func (c *Console) beginCompanySignIn(v *visit) (*page, error) {
	back := localAddress(v.Param("back"))
	if c.config.OpenID == nil {
		return v.redirect(address("/console/sign-in", "back", back))
	}
	begun, provider, err := c.config.OpenID.Begin(v.ctx, cmp.Or(c.config.OpenID.RedirectURL, v.origin()+CallbackPath), cookie(v.r, signedOutCookie) != "")
	if err != nil {
		return c.signInFailed(v, back, ofProvider(err)), nil
	}
	begun.Team = v.Param("team")
	if len(back) > maxBack {
		back, _, _ = strings.Cut(back[:maxBack], "?")
	}
	kept, err := json.Marshal(attempt{begun, []byte(back)})
	if err != nil {
		return nil, err
	}
	v.dropOldAttempts()
	v.setAttempt(begun.State, base64.RawURLEncoding.EncodeToString(kept), attemptLifetime)
	return v.redirect(provider)
}

func (c *Console) finishCompanySignIn(v *visit) (*page, error) {
	a, begun := v.attempt()
	if c.config.OpenID == nil || !begun {
		return c.signInFailed(v, "/", fmt.Errorf("%w: this sign-in has expired or was begun in another browser; start it again", auth.ErrSignInRefused)), nil
	}
	v.setAttempt(a.State, "", -time.Second)
	back := localAddress(string(a.Back))
	if code := v.Param("error"); code != "" {
		return c.signInFailed(v, back, fmt.Errorf("%w: the provider says: %.200s (%.40s)", auth.ErrSignInRefused, cmp.Or(v.Param("error_description"), "no"), code)), nil
	}
	person, err := c.config.OpenID.Finish(v.ctx, a.Attempt, v.Param("code"))
	err = ofProvider(err)
	var token string
	if err == nil {
		token, err = c.config.API.SignInPerson(v.ctx, person.Person)
	}
	if errors.Is(err, auth.ErrSignInRefused) { // the person may have another account
		v.setCookie(signedOutCookie, "1", attemptLifetime)
	}
	if err != nil {
		return c.signInFailed(v, back, err), nil
	}
	c.config.Logger.InfoContext(v.ctx, "a person signed in to the console",
		"person", person.Address, "role", person.Role.String(), "prefix", person.SubjectPrefix, "remote", v.r.RemoteAddr)
	v.deleteCookie(signedOutCookie)
	teams := url.Values{"of": {person.Address}, "team": person.Teams}
	for len(teams.Encode()) > maxTeams {
		teams["team"], teams["more"] = teams["team"][:len(teams["team"])-1], []string{"1"}
	}
	v.setCookie(teamsCookie, teams.Encode(), auth.SessionLifetime)
	return c.enter(v, token, back)
}

// providerError says that the provider could not be asked. Its cause is for the node's log.
type providerError struct{ error }

// ofProvider marks an error of the provider, unless that has refused the person.
func ofProvider(err error) error {
	if err == nil || errors.Is(err, auth.ErrSignInRefused) {
		return err
	}
	return providerError{err}
}

// teamChoice offers the teams of a person. More says that the browser cannot keep the names of all.
type teamChoice struct {
	Prefixes []string
	More     bool
}

// Teams returns nil unless the visitor can work in several teams.
func (v *visit) Teams() *teamChoice {
	teams, _ := url.ParseQuery(cookie(v.r, teamsCookie))
	if v.Key == nil || teams.Get("of") != v.Key.ID || len(teams["team"]) < 2 && !teams.Has("more") {
		return nil
	}
	return &teamChoice{teams["team"], teams.Has("more")}
}

// attempt returns the sign-in that this browser has begun with the state in the page's address.
func (v *visit) attempt() (a attempt, begun bool) {
	kept, err := base64.RawURLEncoding.DecodeString(cookie(v.r, attemptCookie+v.Param("state")))
	begun = err == nil && json.Unmarshal(kept, &a) == nil && a.State == v.Param("state")
	return a, begun
}

// setAttempt uses SameSite=Lax, since a stricter cookie would not come back from the provider's site.
func (v *visit) setAttempt(state, value string, lifetime time.Duration) {
	http.SetCookie(v.w, &http.Cookie{
		Name: attemptCookie + state, Value: value, Path: "/console/sign-in/", MaxAge: int(lifetime.Seconds()),
		HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: v.encrypted(),
	})
}

// dropOldAttempts keeps abandoned attempts from filling the headers. Browsers send the oldest first.
func (v *visit) dropOldAttempts() {
	var states []string
	for _, c := range v.r.Cookies() {
		if state, ok := strings.CutPrefix(c.Name, attemptCookie); ok {
			states = append(states, state)
		}
	}
	for _, state := range states[:max(0, len(states)+1-maxAttempts)] {
		v.setAttempt(state, "", -time.Second)
	}
}
