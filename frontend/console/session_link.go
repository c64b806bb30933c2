package console

import (
	"fmt"
	"net/http"

	"github.com/stemedb/stemedb/guard/auth"
)

// linkPath is where `stemectl console` trades its API key for a link that signs a browser in once.
const linkPath = "/console/link"

var errLinkFromPage = fmt.Errorf("%w: the link was opened from a web page; paste it into the address bar instead", auth.ErrSignInRefused)

// makeLink answers a program with the path of a new link.
func (c *Console) makeLink(v *visit) (*page, error) {
	if !c.config.AuthEnabled {
		return v.sendJSON(map[string]string{"path": "/"})
	}
	token, err := c.config.API.MakeLink(v.ctx, v.r.Header.Get("X-API-Key"))
	if err != nil {
		sendProblem(v.w, linkPath, err, "give an API key that may read")
		return nil, nil
	}
	return v.sendJSON(map[string]string{"path": address(linkPath, "token", token)})
}

func (c *Console) followLink(v *visit) (*page, error) {
	session, refusal := c.useLink(v)
	if refusal == nil {
		return c.enter(v, session, "/")
	}
	if _, _, err := c.session(v.r); err == nil { // as when the link is clicked after the browser has opened it
		return v.redirect("/")
	}
	return c.signInFailed(v, "/", refusal), nil
}

// useLink refuses a link that a web page has opened, because another site must not be able to sign a
// visitor in as somebody else.
func (c *Console) useLink(v *visit) (session string, err error) {
	from := v.r.Header.Get("Sec-Fetch-Site")
	if v.r.Method != http.MethodGet { // as when a chat program makes a preview
		return "", fmt.Errorf("%w: a %s request does not use the link; open it in a browser", auth.ErrSignInRefused, v.r.Method)
	}
	if from != "" && from != "none" {
		return "", errLinkFromPage
	}
	return c.config.API.UseLink(v.ctx, v.Param("token"))
}
