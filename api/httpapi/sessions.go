package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
)

// No route accepts the token of a session. The console calls the methods in this file, and
// its requests reach the routes in process, with the session in their context.
type sessionKey struct{}

// errUnknownSigner is the refusal of a token that no member is known to have signed.
var errUnknownSigner = fmt.Errorf("%w: the node that opened it is no member of the cluster", auth.ErrNoSession)

// errUnconfirmedSigner takes its place on a node that may not have heard of every member yet.
var errUnconfirmedSigner = fmt.Errorf("%w: this node does not know the node that opened it", auth.ErrNoSession)

// SignIn returns the token of a new session for the holder of a secret. It writes nothing,
// so it needs no leader. Its errors are those of auth.Keyring.SignIn, or a *limits.Refusal.
func (s *Server) SignIn(ctx context.Context, secret string, lifetime time.Duration) (token string, err error) {
	session, key, err := s.sessionOf(ctx, secret, lifetime)
	if err != nil {
		return "", err
	}
	return s.issueSession(ctx, session, key)
}

// sessionOf makes a new session for the holder of a secret, and returns their API key with it.
func (s *Server) sessionOf(ctx context.Context, secret string, lifetime time.Duration) (session *auth.Session, key *assertion.APIKey, err error) {
	err = s.lookUpSecret(ctx, auth.IDOf(secret), func(ring *auth.Keyring) (err error) {
		if key, err = ring.Identify(secret, s.now()); err != nil {
			return err
		}
		session, err = ring.SignIn(secret, s.now(), s.now()+uint64(lifetime.Seconds()))
		return err
	})
	return session, key, err
}

// UseCompany says under which settings people sign in with a company account. It must be called
// before Attach. Without it, the session of every person is refused.
func (s *Server) UseCompany(company auth.Company) { s.access.company = company }

// SignInPerson returns the token of a new session for a person whom the caller has identified, and
// records that as an act. It needs no leader. Its errors wrap auth.ErrSignInRefused, are a
// *limits.Refusal, or say that the node cannot tell yet.
func (s *Server) SignInPerson(ctx context.Context, person auth.Person) (token string, err error) {
	store, err := s.store()
	if err != nil {
		return "", err
	}
	if store.Cluster(ctx).Leader != "" { // or a sign-out that this node has yet to apply would end the new session
		if _, err := s.refreshKeys(ctx, person.Address, 0); err != nil {
			return "", err
		}
	}
	var mark uint64
	err = s.viewingAccess(ctx, func(v View) (err error) {
		mark, err = v.SignedOutThrough(auth.Everywhere(person.Address))
		return err
	})
	if err != nil {
		return "", err
	}
	session := s.access.company.SignIn(person, mark, s.config.Now())
	key, err := s.resume(ctx, session)
	if err != nil {
		return "", err
	}
	if token, err = s.issueSession(ctx, session, key); err != nil {
		return "", err
	}
	act := assertion.AuditEvent{Topic: assertion.ActSignIn, Action: assertion.ActionSignIn, Target: key.ID, Detail: "role " + key.Role.String()}
	if key.SubjectPrefix != "" {
		act.Subject = key.SubjectPrefix + "*"
	}
	store.RecordAct(ctx, cluster.Caller{By: auth.ActorOf(key)}, act)
	return token, nil
}

// issueSession charges a sign-in to the key that its session acts as, and signs the session.
func (s *Server) issueSession(ctx context.Context, session *auth.Session, key *assertion.APIKey) (token string, err error) {
	store, err := s.admitSession(ctx, key)
	if err != nil {
		return "", err
	}
	return session.Token(store.Cluster(ctx).ClusterID, store.Sign)
}

// admitSession charges a sign-in to a key, and returns the Store that signs its session.
func (s *Server) admitSession(ctx context.Context, key *assertion.APIKey) (Store, error) {
	s.noteUse(key)
	if err := s.admitSignIn(ctx, key); err != nil {
		return nil, err
	}
	return s.store()
}

// OpenSession returns the API key that a token stands for, and the API as that session may
// use it. Its errors are those of auth.Keyring.Resume, or say that the node cannot tell yet.
func (s *Server) OpenSession(ctx context.Context, token string) (*assertion.APIKey, http.Handler, error) {
	store, err := s.store()
	if err != nil {
		return nil, nil, err
	}
	session, err := s.verifyToken(ctx, store, token)
	if err != nil {
		return nil, nil, err
	}
	key, err := s.resume(ctx, session)
	if err != nil {
		return nil, nil, err
	}
	return key, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), sessionKey{}, session)))
	}), nil
}

// SignOut ends the session of a token, if there is one, and records that as an act if it was a
// person's. After an error the session may still be valid.
func (s *Server) SignOut(ctx context.Context, token string) error {
	store, err := s.store()
	if err != nil {
		return err
	}
	session, err := s.verifyToken(ctx, store, token)
	switch {
	case errors.Is(err, errUnconfirmedSigner):
		return fmt.Errorf("%w: this node does not know the node that opened the session", cluster.ErrNoLeader)
	case errors.Is(err, auth.ErrNoSession):
		return nil
	case err != nil:
		return err
	case s.now() >= session.Ref.ExpiresAt: // the state forgets these, so each repetition would be written again
		return nil
	}
	key, ended := s.resume(ctx, session)
	if err := store.SignOut(ctx, session.SignsOutAs(), session.Ref); err != nil {
		return err
	}
	if ended == nil && assertion.IsPerson(key.ID) { // an old cookie must not be able to fill the audit
		store.RecordAct(ctx, cluster.Caller{By: auth.ActorOf(key)}, assertion.AuditEvent{Topic: assertion.ActSignIn, Action: assertion.ActionSignOut, Target: key.ID})
	}
	return nil
}

// verifyToken returns the session in a token that a member of the cluster has signed.
func (s *Server) verifyToken(ctx context.Context, store Store, token string) (*auth.Session, error) {
	if _, err := s.accessState(ctx); err != nil { // a node that is still recovering cannot tell
		return nil, err
	}
	status := store.Cluster(ctx)
	session, signer, err := auth.ReadToken(token, status.ClusterID)
	if err != nil {
		return nil, err
	}
	return session, s.verifySigner(ctx, store, status.Leader != "", session, signer)
}

// verifySigner checks that a member of the cluster has signed a session. If there is a leader, this
// node first catches up with it, so that a sign-in, a sign-out or a change of the key that another
// node has just answered counts here too.
func (s *Server) verifySigner(ctx context.Context, store Store, hasLeader bool, session *auth.Session, signer assertion.AgentID) error {
	state, err := s.accessState(ctx)
	if err != nil {
		return err
	}
	caughtUp := false
	if hasLeader {
		if caughtUp, err = s.refreshKeys(ctx, session.Identity, state.ring.Revision(session.Identity)); err != nil {
			return err
		}
	}
	err = s.checkSigner(ctx, store, signer)
	if errors.Is(err, errUnknownSigner) && !caughtUp {
		return errUnconfirmedSigner
	}
	return err
}

// checkSigner accepts the newest key of each member. The log also lists the keys of nodes that
// were removed or replaced, but their disks may be anywhere by now.
func (s *Server) checkSigner(ctx context.Context, store Store, signer assertion.AgentID) error {
	newest := map[string]assertion.AgentID{}
	err := s.viewingAccess(ctx, func(v View) error {
		keys, err := v.NodeKeys()
		for _, k := range keys {
			newest[k.Entry.NodeID] = k.Entry.Key
		}
		return err
	})
	if err != nil {
		return err
	}
	signed := func(m v1.Member) bool {
		key, known := newest[m.Node]
		return known && key == signer && m.Suffrage != "none"
	}
	if slices.ContainsFunc(store.Cluster(ctx).Members, signed) {
		return nil
	}
	if own, _ := store.Sign(nil); own == signer { // it is not in the log before there was a leader
		return nil
	}
	return errUnknownSigner
}

// resume returns the API key that a verified session acts as now.
func (s *Server) resume(ctx context.Context, session *auth.Session) (*assertion.APIKey, error) {
	state, err := s.accessState(ctx)
	if err != nil {
		return nil, err
	}
	store, err := s.store()
	if err != nil {
		return nil, err
	}
	if assertion.IsPerson(session.Identity) {
		if err := s.access.company.Check(session, s.config.Now()); err != nil {
			return nil, err
		}
	}
	switch ended, err := session.SignedOut(store.SignedOut); {
	case err != nil:
		return nil, err
	case ended:
		return nil, auth.ErrNoSession
	}
	return state.ring.Resume(session, s.now())
}
