package auth

import (
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func signAsNode(message []byte) (assertion.AgentID, assertion.SignatureBytes) {
	key := claimtest.Key("node")
	return assertion.AgentOf(key), assertion.SignatureBytes(ed25519.Sign(key, message))
}

// keyHistory makes the states of a write key: one with a secret, and one more for each change.
func keyHistory(secret string, changes ...func(*assertion.APIKey)) *Keyring {
	states := []*assertion.APIKey{{ID: "k1", Revision: 1, Role: assertion.RoleWrite, SubjectPrefix: "sales/", Secret: HashSecret(secret)}}
	for _, change := range changes {
		next := *states[len(states)-1]
		next.Revision++
		change(&next)
		states = append(states, &next)
	}
	return NewKeyring(states)
}

func TestASessionFollowsItsKey(t *testing.T) {
	type changes = []func(*assertion.APIKey)
	const first, second, third = "stemedb_k1_first", "stemedb_k1_second", "stemedb_k1_third"
	rotate := func(to string, until uint64) func(*assertion.APIKey) {
		return func(k *assertion.APIKey) {
			old := k.Secret
			k.Secret, k.Previous, k.PreviousUntil = HashSecret(to), &old, until
			if until == 0 {
				k.Previous = nil
			}
		}
	}
	role := func(r assertion.Role) func(*assertion.APIKey) { return func(k *assertion.APIKey) { k.Role = r } }
	for name, tc := range map[string]struct {
		before, after changes // the sign-in
		secret        string
		now           uint64
		role          assertion.Role
		err           error
	}{
		"valid":                         {secret: first, now: 99, role: assertion.RoleWrite},
		"expired":                       {secret: first, now: 100, err: ErrNoSession},
		"revoked":                       {secret: first, after: changes{func(k *assertion.APIKey) { k.Revoked = true }}, err: ErrRevokedKey},
		"the key has expired":           {secret: first, after: changes{func(k *assertion.APIKey) { k.ExpiresAt = 5 }}, now: 5, err: ErrExpiredKey},
		"role lowered":                  {secret: first, after: changes{role(assertion.RoleReadOnly)}, role: assertion.RoleReadOnly},
		"role of another kind":          {secret: first, after: changes{role(assertion.RoleReviewer)}, err: ErrNoSession},
		"role raised":                   {secret: first, after: changes{role(assertion.RoleAdmin)}, role: assertion.RoleWrite},
		"rotated, within the overlap":   {secret: first, after: changes{rotate(second, 50)}, now: 49, role: assertion.RoleWrite},
		"rotated, after the overlap":    {secret: first, after: changes{rotate(second, 50)}, now: 50, err: ErrExpiredKey},
		"rotated without an overlap":    {secret: first, after: changes{rotate(second, 0)}, err: ErrUnknownKey},
		"rotated twice":                 {secret: first, after: changes{rotate(second, 50), rotate(third, 50)}, err: ErrUnknownKey},
		"old secret, within overlap":    {secret: first, before: changes{rotate(second, 50)}, now: 49, role: assertion.RoleWrite},
		"old secret, after the overlap": {secret: first, before: changes{rotate(second, 50)}, now: 50, err: ErrExpiredKey},
		"new secret, after the overlap": {secret: second, before: changes{rotate(second, 50)}, now: 50, role: assertion.RoleWrite},
	} {
		session, err := keyHistory(first, tc.before...).SignIn(tc.secret, 0, 100)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		key, err := keyHistory(first, append(tc.before, tc.after...)...).Resume(session, tc.now)
		if !errors.Is(err, tc.err) || err == nil && (key.Role != tc.role || key.ID != "k1" || key.SubjectPrefix != "sales/") {
			t.Errorf("%s: got %+v, %v", name, key, err)
		}
	}
}

func TestASessionNeedsNoKey(t *testing.T) {
	session := &Session{Ref: assertion.SessionRef{ExpiresAt: 100}, Identity: "ada@example.com", Role: assertion.RoleReadOnly, SubjectPrefix: "legal/"}
	key, err := NewKeyring(nil).Resume(session, 99)
	if err != nil || key.ID != session.Identity || key.Role != session.Role || key.SubjectPrefix != session.SubjectPrefix {
		t.Errorf("got %+v, %v", key, err)
	}
}

// If two keys that differ only in their secrets give the same token, then the token says nothing
// about the secret, whatever else one knows.
func TestATokenDoesNotDependOnTheSecret(t *testing.T) {
	var tokens []string
	for _, secret := range []string{"stemedb_k1_one", "stemedb_k1_quite-another"} {
		session, err := keyHistory(secret).SignIn(secret, 0, 100)
		if err != nil {
			t.Fatal(err)
		}
		session.Ref.ID = [16]byte{} // random
		token, err := session.Token("c1", signAsNode)
		if err != nil {
			t.Fatal(err)
		}
		tokens = append(tokens, token)
	}
	if tokens[0] != tokens[1] {
		t.Errorf("the tokens differ: %q", tokens)
	}
}

func TestOnlyAnUntouchedTokenIsRead(t *testing.T) {
	want := Session{Ref: assertion.SessionRef{ExpiresAt: 100, ID: [16]byte{7}}, Identity: "k1", Role: assertion.RoleWrite, SubjectPrefix: "a/", KeyRevision: 2, PreviousSecret: true}
	token, err := want.Token("c1", signAsNode)
	if err != nil {
		t.Fatal(err)
	}
	if got, signer, err := ReadToken(token, "c1"); err != nil || *got != want || signer != claimtest.Agent("node") {
		t.Fatalf("got %+v by %s, %v", got, signer, err)
	}
	if _, _, err := ReadToken(token, "c2"); !errors.Is(err, ErrNoSession) {
		t.Errorf("in another cluster: %v", err)
	}
	raw, _ := base64.RawURLEncoding.DecodeString(token)
	for i := range raw {
		raw[i] ^= 1
		for _, changed := range []string{base64.RawURLEncoding.EncodeToString(raw), token[:i]} {
			if _, _, err := ReadToken(changed, "c1"); !errors.Is(err, ErrNoSession) {
				t.Errorf("%q: %v", changed, err)
			}
		}
		raw[i] ^= 1
	}
}
