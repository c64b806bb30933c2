package httpapi_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func (s *store) SignOut(ctx context.Context, identity string, session assertion.SessionRef) error {
	_, err := s.Write(ctx, cluster.Caller{}, &assertion.SignOut{Identity: identity, Sessions: []assertion.SessionRef{session}})
	return err
}

func (s *store) SignedOut(identity string, session assertion.SessionRef) (bool, error) {
	v, err := s.DB.View()
	if err != nil {
		return false, err
	}
	defer v.Close()
	return v.SignedOut(identity, session)
}

// Whoever has a backup knows everything that goes into a token but a member's private key.
func TestOnlyMembersVouchForSessions(t *testing.T) {
	f := guarded(t)
	status := f.store.Cluster(t.Context())
	member := status.Members[0].Node
	f.record(&assertion.NodeKey{NodeID: member, Key: claimtest.Agent("replaced disk")},
		&assertion.NodeKey{NodeID: member, Key: claimtest.Agent("member")}, &assertion.NodeKey{NodeID: "gone", Key: claimtest.Agent("removed node")})
	session := auth.Session{Ref: assertion.SessionRef{ExpiresAt: now + 60}, Identity: auth.RootID, Role: assertion.RoleAdmin, KeyRevision: 1}
	for signer, want := range map[string]error{"member": nil, "stranger": auth.ErrNoSession, "replaced disk": auth.ErrNoSession, "removed node": auth.ErrNoSession} {
		token, err := session.Token(status.ClusterID, func(message []byte) (assertion.AgentID, assertion.SignatureBytes) {
			return claimtest.Agent(signer), assertion.SignatureBytes(ed25519.Sign(claimtest.Key(signer), message))
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := f.server.OpenSession(t.Context(), token); !errors.Is(err, want) {
			t.Errorf("signed by a %s: %v, want %v", signer, err, want)
		}
	}
}

// Another node has just made a key and a session, while this one still holds the keys from before.
func TestASessionOfANewKeyOpensAtOnce(t *testing.T) {
	f := guarded(t)
	session := auth.Session{Ref: assertion.SessionRef{ExpiresAt: now + 60}, Identity: "elsewhere", Role: assertion.RoleReadOnly, KeyRevision: 1}
	token, err := session.Token(f.store.Cluster(t.Context()).ClusterID, f.store.Sign)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := f.server.OpenSession(t.Context(), token); !errors.Is(err, auth.ErrUnknownKey) {
		t.Fatalf("before the key exists: %v", err)
	}
	f.record(&assertion.APIKey{ID: "elsewhere", Revision: 1, Role: assertion.RoleReadOnly})
	if _, _, err := f.server.OpenSession(t.Context(), token); err != nil {
		t.Errorf("once it exists: %v", err)
	}
}

func TestEveryRequestOfASessionIsChecked(t *testing.T) {
	f := guarded(t)
	made := f.newKey(v1.KeyRequest{Name: "Ada", Role: assertion.RoleAdmin})
	token, err := f.server.SignIn(t.Context(), made.Secret, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	key, handler, err := f.server.OpenSession(t.Context(), token)
	if err != nil || key.ID != made.ID || key.Name != "Ada" {
		t.Fatalf("the session acts as %+v, %v", key, err)
	}
	listKeys := func(when string, want int) {
		t.Helper()
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/v1/keys", nil))
		if w.Code != want {
			t.Errorf("%s: status %d, want %d", when, w.Code, want)
		}
	}
	listKeys("signed in", http.StatusOK)
	read[v1.KeyResponse](t, f.do(http.MethodPatch, "/v1/keys/"+made.ID, `{"role":"write"}`, jsonType, "X-API-Key: "+rootSecret), http.StatusOK)
	listKeys("with a lowered role", http.StatusForbidden)
	if err := f.server.SignOut(t.Context(), token); err != nil {
		t.Fatal(err)
	}
	listKeys("signed out", http.StatusUnauthorized)
}

func TestASignOutFailsWhileTheSignerCannotBeLookedUp(t *testing.T) {
	f := guarded(t)
	session := auth.Session{Ref: assertion.SessionRef{ExpiresAt: now + 60}, Identity: auth.RootID, Role: assertion.RoleAdmin, KeyRevision: 1}
	token, err := session.Token(f.store.Cluster(t.Context()).ClusterID, func(message []byte) (assertion.AgentID, assertion.SignatureBytes) {
		return claimtest.Agent("new node"), assertion.SignatureBytes(ed25519.Sign(claimtest.Key("new node"), message))
	})
	if err != nil {
		t.Fatal(err)
	}
	f.server.Attach("n1", cutOff{f.store})
	if err := f.server.SignOut(t.Context(), token); !errors.Is(err, cluster.ErrNoLeader) {
		t.Errorf("while the leader does not answer: %v", err)
	}
	f.server.Attach("n1", f.store)
	if err := f.server.SignOut(t.Context(), token); err != nil {
		t.Errorf("once the leader has confirmed that no member signed it: %v", err)
	}
}

// cutOff is a node that still knows a leader but cannot reach it.
type cutOff struct{ *store }

func (s cutOff) Read(ctx context.Context, c cluster.Consistency) (httpapi.View, error) {
	if c.Level == cluster.Linearizable {
		return nil, context.DeadlineExceeded
	}
	return s.store.Read(ctx, c)
}

func TestSigningOutOfAnExpiredSessionWritesNothing(t *testing.T) {
	f := guarded(t)
	token, err := f.server.SignIn(t.Context(), rootSecret, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	f.now += 60
	before := f.store.Entries
	if err := f.server.SignOut(t.Context(), token); err != nil || f.store.Entries != before {
		t.Errorf("%d entries were written: %v", f.store.Entries-before, err)
	}
}

func TestSignInsAreLimited(t *testing.T) {
	f := guarded(t, func(c *httpapi.Config) { c.Limits.Meter = limits.NewMeter() })
	for name, tc := range map[string]struct {
		key      v1.KeyRequest
		accepted uint64
		code     string
	}{
		"a reader":         {v1.KeyRequest{Role: assertion.RoleReadOnly}, 300, v1.CodeRateLimited},
		"an administrator": {v1.KeyRequest{Role: assertion.RoleAdmin}, 300, v1.CodeRateLimited},
		"a low rate":       {v1.KeyRequest{Role: assertion.RoleReadOnly, RatePerSecond: 1}, 1, v1.CodeRateLimited},
		"a low quota":      {v1.KeyRequest{Role: assertion.RoleReadOnly, QuotaPerHour: 2 * limits.QueryCost(1)}, 2, v1.CodeQuotaExceeded},
	} {
		secret := f.newKey(tc.key).Secret
		for i := range tc.accepted {
			if _, err := f.server.SignIn(t.Context(), secret, time.Hour); err != nil {
				t.Fatalf("%s, sign-in %d: %v", name, i+1, err)
			}
		}
		_, err := f.server.SignIn(t.Context(), secret, time.Hour)
		if refusal, ok := errors.AsType[*limits.Refusal](err); !ok || refusal.Code != tc.code {
			t.Errorf("%s, one sign-in too many: %v, want %s", name, err, tc.code)
		}
		f.now += 3600
		if _, err := f.server.SignIn(t.Context(), secret, time.Hour); err != nil {
			t.Errorf("%s, an hour later: %v", name, err)
		}
	}
}

func TestALinkIsTradedForASessionOnce(t *testing.T) {
	f := guarded(t)
	made := f.newKey(v1.KeyRequest{Name: "Ada", Role: assertion.RoleReadOnly, SubjectPrefix: "sales/"})
	newLink := func() string {
		link, err := f.server.MakeLink(t.Context(), made.Secret)
		if err != nil {
			t.Fatal(err)
		}
		return link
	}
	link, late := newLink(), newLink()
	if _, _, err := f.server.OpenSession(t.Context(), link); !errors.Is(err, auth.ErrNoSession) {
		t.Errorf("a link as a cookie: %v", err)
	}
	f.now += uint64(auth.LinkLifetime.Seconds()) - 1
	session, err := f.server.UseLink(t.Context(), link)
	if err != nil {
		t.Fatal(err)
	}
	if key, _, err := f.server.OpenSession(t.Context(), session); err != nil || key.ID != made.ID || key.SubjectPrefix != "sales/" {
		t.Errorf("its session acts as %+v, %v", key, err)
	}
	f.now++
	for name, token := range map[string]string{"an expired link": late, "a cookie": session, "nothing": ""} {
		if _, err := f.server.UseLink(t.Context(), token); !errors.Is(err, auth.ErrSignInRefused) {
			t.Errorf("%s: %v", name, err)
		}
	}
	link = newLink()
	if _, err := f.server.UseLink(t.Context(), link); err != nil {
		t.Fatal(err)
	}
	if _, err := f.server.UseLink(t.Context(), link); !errors.Is(err, auth.ErrSignInRefused) {
		t.Errorf("a second use: %v", err)
	}
	link = newLink()
	read[v1.KeyResponse](t, f.do(http.MethodDelete, "/v1/keys/"+made.ID, "", "X-API-Key: "+rootSecret), http.StatusOK)
	if _, err := f.server.UseLink(t.Context(), link); !errors.Is(err, auth.ErrRevokedKey) {
		t.Errorf("the link of a revoked key: %v", err)
	}
}

func TestALinkNeedsAMemberThatMayAcceptIt(t *testing.T) {
	f := guarded(t)
	status := f.store.Cluster(t.Context())
	f.record(&assertion.NodeKey{NodeID: status.Members[0].Node, Key: claimtest.Agent("member")})
	for i, tc := range []struct {
		signer  string
		oneNode bool
		want    error
	}{{"member", false, nil}, {"member", true, auth.ErrSignInRefused}, {"stranger", false, auth.ErrNoSession}} {
		link := auth.Link{Until: now + 60, OneNode: tc.oneNode, Session: auth.Session{
			Ref: assertion.SessionRef{ExpiresAt: now + 60, ID: [16]byte{byte(i)}}, Identity: auth.RootID, Role: assertion.RoleAdmin, KeyRevision: 1,
		}}
		token, err := link.Token(status.ClusterID, func(message []byte) (assertion.AgentID, assertion.SignatureBytes) {
			return claimtest.Agent(tc.signer), assertion.SignatureBytes(ed25519.Sign(claimtest.Key(tc.signer), message))
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.server.UseLink(t.Context(), token); !errors.Is(err, tc.want) {
			t.Errorf("%+v: %v", tc, err)
		}
	}
}
