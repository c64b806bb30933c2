package auth

import (
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// LinkLifetime is how long a link waits for its browser.
const LinkLifetime = 5 * time.Minute

// linkContext differs from sessionContext, so the token of a link is of no use as a cookie.
const linkContext = "stemedb 2026 console link v1"

// Link is a session that waits for a browser to fetch it, once.
type Link struct {
	Session Session `cbor:"1,keyasint"`
	// Until is when the link expires, in unix seconds.
	Until uint64 `cbor:"2,keyasint"`
	// OneNode says that only the node which signed the link may accept it. The cluster could not
	// write when the link was made, so the nodes could not have agreed on who used it first.
	OneNode bool `cbor:"3,keyasint,omitempty"`
}

// UsedAs is the identity under which the use of the link is stored, as a sign-out of Session.Ref.
// It is not that of the session, which lives on.
func (l *Link) UsedAs() string { return "link:" + l.Session.SignsOutAs() }

// Token returns the link as text that the given node vouches for. It is valid in one cluster only.
func (l *Link) Token(clusterID string, sign func([]byte) (assertion.AgentID, assertion.SignatureBytes)) (string, error) {
	return signToken(linkContext, clusterID, l, sign)
}

// ReadLink is ReadToken for the token of a link.
func ReadLink(token, clusterID string) (*Link, assertion.AgentID, error) {
	return readToken[Link](linkContext, clusterID, token)
}
