package console

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
)

const sessionCookie = "stemedb_session"

// session returns the API key that a request is signed in as, nil if the node demands none,
// and the API as that visitor may use it.
func (c *Console) session(r *http.Request) (*assertion.APIKey, http.Handler, error) {
	if !c.config.AuthEnabled {
		return nil, c.config.API, nil
	}
	return c.config.API.OpenSession(r.Context(), cookie(r, sessionCookie))
}

// signedOut tells a missing or invalid key from a node that cannot check keys yet.
func signedOut(err error) bool {
	return errors.Is(err, auth.ErrNoSession) || errors.Is(err, auth.ErrUnknownKey) ||
		errors.Is(err, auth.ErrRevokedKey) || errors.Is(err, auth.ErrExpiredKey)
}

type signInView struct{ Back, Company, Problem string }

func (c *Console) signInPage(v *visit) (*page, error) {
	back := localAddress(v.Param("back"))
	if !c.config.AuthEnabled {
		return v.redirect(back)
	}
	return &page{Template: "sign-in", Title: "Sign in", Data: signInView{Back: back, Company: c.companyLink(back)}}, nil
}

func (c *Console) signIn(v *visit) (*page, error) {
	form, err := v.readForm()
	if err != nil {
		return nil, err
	}
	token, err := c.config.API.SignIn(v.ctx, strings.TrimSpace(form.Get("key")), auth.SessionLifetime)
	if signedOut(err) || errors.Is(err, auth.ErrSignInRefused) {
		return c.signInFailed(v, v.Here(), err), nil
	}
	if err != nil {
		return nil, err
	}
	return c.enter(v, token, v.Here())
}

// signInFailed is the sign-in page with the reason why the visitor has no session.
func (c *Console) signInFailed(v *visit, back string, err error) *page {
	status, level := explain(err).Status, slog.LevelWarn
	if signedOut(err) || errors.Is(err, auth.ErrSignInRefused) {
		status, level = http.StatusForbidden, slog.LevelInfo
	}
	c.config.Logger.Log(v.ctx, level, "a sign-in to the console was refused", "remote", v.r.RemoteAddr, "error", err)
	view := signInView{Back: back, Company: c.companyLink(back), Problem: sentence(err.Error())}
	if errors.As(err, new(providerError)) {
		view.Problem = "Single sign-on cannot be used now, because its provider does not answer as it should. Try again in a moment, or sign in with an API key. " +
			"An administrator finds the cause in this node's log."
	}
	return &page{Template: "sign-in", Title: "Sign in", Status: status, Data: view}
}

// enter gives the browser the token of a new session, and sends it to a page.
func (c *Console) enter(v *visit, token, back string) (*page, error) {
	// Once its cookie is replaced, the visitor can no longer sign out of the previous session.
	if previous := cookie(v.r, sessionCookie); previous != "" {
		if err := c.config.API.SignOut(context.WithoutCancel(v.ctx), previous); err != nil {
			c.config.Logger.WarnContext(v.ctx, "the session that a sign-in replaces could not be ended", "remote", v.r.RemoteAddr, "error", err)
		}
	}
	v.setCookie(sessionCookie, token, auth.SessionLifetime)
	return v.redirect(back)
}

// signOut keeps the cookie if the session could not be ended, so that the visitor can try again.
func (c *Console) signOut(v *visit) (*page, error) {
	// The session is to end even if the visitor closes the browser at once.
	if err := c.config.API.SignOut(context.WithoutCancel(v.ctx), cookie(v.r, sessionCookie)); err != nil {
		return nil, fmt.Errorf("you are not signed out yet: %w", err)
	}
	v.deleteCookie(sessionCookie)
	if c.config.OpenID != nil {
		v.setCookie(signedOutCookie, "1", signedOutLifetime)
	}
	return v.redirect("/console/sign-in")
}

// localAddress returns an address if it is one of the console, else that of the front page.
func localAddress(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "" || u.Host != "" || u.Path != path.Clean(u.Path) {
		return "/"
	}
	if u.Path != "/" && !strings.HasPrefix(u.Path, "/console/") {
		return "/"
	}
	return u.RequestURI()
}

func cookie(r *http.Request, name string) string {
	if c, err := r.Cookie(name); err == nil {
		return c.Value
	}
	return ""
}

// setCookie uses SameSite=Lax, so that a link from a colleague opens without signing in again.
func (v *visit) setCookie(name, value string, lifetime time.Duration) {
	http.SetCookie(v.w, &http.Cookie{
		Name: name, Value: value, Path: "/", MaxAge: int(lifetime.Seconds()),
		HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: v.encrypted(),
	})
}

func (v *visit) deleteCookie(name string) { v.setCookie(name, "", -time.Second) }

// encrypted reports whether the browser uses HTTPS, to this node or to a proxy in front of it.
func (v *visit) encrypted() bool {
	return v.r.TLS != nil || v.r.Header.Get("X-Forwarded-Proto") == "https" ||
		strings.HasPrefix(v.r.Header.Get("Origin"), "https://")
}

// origin is the address under which the browser has reached the console.
func (v *visit) origin() string {
	if v.encrypted() {
		return "https://" + v.r.Host
	}
	return "http://" + v.r.Host
}
