package httpapi

import (
	"context"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
)

// The reasons for which a link signs nobody in.
var (
	errLinkSpent = fmt.Errorf("%w: the link was used already or has expired; run stemectl console again", auth.ErrSignInRefused)
	errLinkNode  = fmt.Errorf("%w: the cluster could not write when the link was made, so it works only on the node that made it; "+
		"reload this page until you reach that node, or sign in with your API key", auth.ErrSignInRefused)
)

// MakeLink returns a token that UseLink trades for a session of the holder of a secret, once. It
// writes nothing. Its errors are those of SignIn.
func (s *Server) MakeLink(ctx context.Context, secret string) (token string, err error) {
	session, key, err := s.sessionOf(ctx, secret, auth.SessionLifetime)
	if err != nil {
		return "", err
	}
	store, err := s.admitSession(ctx, key)
	if err != nil {
		return "", err
	}
	status := store.Cluster(ctx)
	link := auth.Link{
		Session: *session, Until: s.now() + uint64(auth.LinkLifetime.Seconds()),
		OneNode: status.Leader == "",
	}
	return link.Token(status.ClusterID, store.Sign)
}

// UseLink returns the token of the session that a link holds, unless somebody has used the link before on
// any node. Its errors wrap auth.ErrSignInRefused, are those of OpenSession, or say that the node cannot tell yet.
func (s *Server) UseLink(ctx context.Context, token string) (sessionToken string, err error) {
	store, err := s.store()
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.RequestTimeout)
	defer cancel()
	status := store.Cluster(ctx)
	link, signer, err := auth.ReadLink(token, status.ClusterID)
	if err != nil || s.now() >= link.Until {
		return "", errLinkSpent
	}
	err = s.verifySigner(ctx, store, status.Leader != "", &link.Session, signer)
	if errors.Is(err, errUnconfirmedSigner) {
		return "", fmt.Errorf("%w: this node does not know the node that made the link", cluster.ErrNoLeader)
	}
	if err != nil {
		return "", err
	}
	if _, err := s.resume(ctx, &link.Session); err != nil {
		return "", err
	}
	if link.OneNode {
		err = s.useLinkLocally(ctx, store, link, signer)
	} else {
		err = spendInLog(ctx, store, link)
	}
	if err != nil {
		return "", err
	}
	return link.Session.Token(status.ClusterID, store.Sign)
}

// spendInLog records the use of a link in the log, whose order decides who was first.
func spendInLog(ctx context.Context, store Store, link *auth.Link) error {
	if err := refuseSpent(store, link); err != nil {
		return err
	}
	use := &assertion.SignOut{Identity: link.UsedAs(), Sessions: []assertion.SessionRef{link.Session.Ref}}
	result, err := store.Write(ctx, cluster.Caller{}, use)
	if err != nil {
		return fmt.Errorf("the use of the link cannot be recorded: %w; reload this page, or sign in with your API key", err)
	}
	if result.Results[0].Outcome != cluster.Created {
		return errLinkSpent
	}
	return nil
}

// useLinkLocally records the use of a link that only its signer accepts. That needs no leader.
func (s *Server) useLinkLocally(ctx context.Context, store Store, link *auth.Link, signer assertion.AgentID) error {
	if own, _ := store.Sign(nil); own != signer {
		return errLinkNode
	}
	s.spendingLink.Lock()
	defer s.spendingLink.Unlock()
	if err := refuseSpent(store, link); err != nil {
		return err
	}
	return store.SignOut(ctx, link.UsedAs(), link.Session.Ref)
}

func refuseSpent(store Store, link *auth.Link) error {
	spent, err := store.SignedOut(link.UsedAs(), link.Session.Ref)
	if err == nil && spent {
		return errLinkSpent
	}
	return err
}
