package console

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/stemedb/stemedb/guard/auth"
)

// `stemectl console` trades its API key for a link that signs a browser in once.

const (
	linkPath     = "/console/link"
	linkLifetime = 5 * time.Minute
	// maxLinks bounds those that wait to be used. The oldest gives way.
	maxLinks = 256
)

// links are the sessions that wait for their browser. They are lost when the node stops.
type links struct {
	mu      sync.Mutex
	waiting []link
}

type link struct {
	token, session string
	until          time.Time
}

func (l *links) add(session string, now time.Time) (token string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	token = rand.Text()
	l.waiting = append(l.waiting[max(len(l.waiting)+1-maxLinks, 0):], link{token, session, now.Add(linkLifetime)})
	return token
}

func (l *links) take(token string, now time.Time) (session string, valid bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting = slices.DeleteFunc(l.waiting, func(one link) bool {
		given := auth.HashSecret(one.token) == auth.HashSecret(token) // the time tells nothing about the token
		if given {
			session, valid = one.session, now.Before(one.until)
		}
		return given
	})
	return session, valid
}

// makeLink answers a program with the path of a new link.
func (c *Console) makeLink(v *visit) (*page, error) {
	if !c.config.AuthEnabled {
		return v.sendJSON(map[string]string{"path": "/"})
	}
	session, err := c.config.API.SignIn(v.ctx, v.r.Header.Get("X-API-Key"), auth.SessionLifetime)
	if err != nil {
		sendProblem(v.w, linkPath, err, "give an API key that may read")
		return nil, nil
	}
	return v.sendJSON(map[string]string{"path": address(linkPath, "token", c.links.add(session, v.now))})
}

func (c *Console) followLink(v *visit) (*page, error) {
	// Another site must not be able to sign a visitor in as somebody else.
	if from := v.r.Header.Get("Sec-Fetch-Site"); v.r.Method == http.MethodGet && (from == "" || from == "none") {
		if session, valid := c.links.take(v.Param("token"), v.now); valid {
			return c.enter(v, session, "/")
		}
	}
	if _, _, err := c.session(v.r); err == nil { // as when the link is clicked after the browser has opened it
		return v.redirect("/")
	}
	return c.signInFailed(v, "/", fmt.Errorf("%w: the link was used already, has expired, or was opened from a web page; run stemectl console again, and paste its link into the address bar",
		auth.ErrSignInRefused)), nil
}
