package auth_test

import (
	"errors"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func made(t testing.TB) (id, secret string) {
	t.Helper()
	id, err := auth.NewID()
	if err != nil {
		t.Fatal(err)
	}
	secret, err = auth.NewSecret(id)
	if err != nil {
		t.Fatal(err)
	}
	return id, secret
}

func TestIdentify(t *testing.T) {
	const now = 1000
	id, secret := made(t)
	_, older := made(t)
	older = strings.Replace(older, older[len("stemedb_"):len("stemedb_")+16], id, 1)
	before := auth.HashSecret(older)
	rootSecret := strings.Repeat("0123456789abcdef", 3) + "x"
	root := &assertion.APIKey{ID: auth.RootID, Role: assertion.RoleAdmin, Secret: auth.HashSecret(rootSecret)}
	key := func(change func(*assertion.APIKey)) *assertion.APIKey {
		k := &assertion.APIKey{ID: id, Role: assertion.RoleWrite, Secret: auth.HashSecret(secret), Previous: &before, PreviousUntil: now + 1}
		change(k)
		return k
	}
	for name, test := range map[string]struct {
		change func(*assertion.APIKey)
		secret string
		want   error
	}{
		"right":                  {func(*assertion.APIKey) {}, secret, nil},
		"root":                   {func(*assertion.APIKey) {}, rootSecret, nil},
		"previous in time":       {func(*assertion.APIKey) {}, older, nil},
		"previous too late":      {func(k *assertion.APIKey) { k.PreviousUntil = now }, older, auth.ErrExpiredKey},
		"no previous":            {func(k *assertion.APIKey) { k.Previous = nil }, older, auth.ErrUnknownKey},
		"expires later":          {func(k *assertion.APIKey) { k.ExpiresAt = now + 1 }, secret, nil},
		"expired":                {func(k *assertion.APIKey) { k.ExpiresAt = now }, secret, auth.ErrExpiredKey},
		"revoked":                {func(k *assertion.APIKey) { k.Revoked = true }, secret, auth.ErrRevokedKey},
		"revoked, wrong secret":  {func(k *assertion.APIKey) { k.Revoked = true }, secret + "0", auth.ErrUnknownKey},
		"another id":             {func(*assertion.APIKey) {}, strings.Replace(secret, id, "ffffffffffffffff", 1), auth.ErrUnknownKey},
		"one character too much": {func(*assertion.APIKey) {}, secret + "0", auth.ErrUnknownKey},
		"empty":                  {func(*assertion.APIKey) {}, "", auth.ErrUnknownKey},
		"huge":                   {func(*assertion.APIKey) {}, strings.Repeat("a", 1<<20), auth.ErrUnknownKey},
		"no hash at all":         {func(k *assertion.APIKey) { k.Secret, k.Previous = assertion.Hash{}, nil }, secret, auth.ErrUnknownKey},
	} {
		ring := auth.NewKeyring([]*assertion.APIKey{key(test.change), root})
		got, err := ring.Identify(test.secret, now)
		if !errors.Is(err, test.want) || (err == nil) != (got != nil) {
			t.Errorf("%s: %v, %v, want %v", name, got, err, test.want)
		}
		if err != nil && test.secret != "" && strings.Contains(err.Error(), test.secret) {
			t.Errorf("%s: the error repeats the secret", name)
		}
	}
}

// No secret but the right one identifies a key.
func TestSecretsAreNotGuessed(t *testing.T) {
	id, secret := made(t)
	ring := auth.NewKeyring([]*assertion.APIKey{{ID: id, Role: assertion.RoleAdmin, Secret: auth.HashSecret(secret)}})
	rapid.Check(t, func(t *rapid.T) {
		guess := []byte(secret)
		at := rapid.IntRange(0, len(guess)-1).Draw(t, "at")
		guess[at] ^= rapid.ByteRange(1, 127).Draw(t, "flip")
		if _, err := ring.Identify(string(guess), 0); !errors.Is(err, auth.ErrUnknownKey) {
			t.Fatalf("%q: %v", guess, err)
		}
	})
}

func TestWeakRootSecrets(t *testing.T) {
	_, another := made(t)
	for secret, weak := range map[string]bool{
		"0f5a6c1be2d94387a1c0de5b7f93e8126d4b0a97c3f1e85d2b6a7094fc31e8da": false,
		"correct-horse-battery-staple-and-a-few-more-words":                false,
		"password":                             true,
		strings.Repeat("a", 64):                true,
		strings.Repeat("abcdef", 10):           true,
		strings.Repeat("a", 40) + "b":          true,
		"with space" + strings.Repeat("q", 30): true,
		strings.Repeat("0123456789abcdef", 20): true,
		another:                                true,
	} {
		err := auth.CheckRootSecret(secret)
		if errors.Is(err, auth.ErrWeakSecret) != weak {
			t.Errorf("%s: %v", secret, err)
		}
		if err != nil && strings.Contains(err.Error(), secret) {
			t.Errorf("%s: the error repeats it", secret)
		}
	}
}

func TestBindingAndScope(t *testing.T) {
	agent, other := claimtest.Agent("signer"), assertion.AgentID{1}
	claim := &assertion.Assertion{Subject: "Semaglutide:Type2Diabetes", Signatures: []assertion.Signature{{AgentID: other}, {AgentID: agent}}}
	vote := &assertion.Vote{AgentID: agent}
	for name, test := range map[string]struct {
		key   assertion.APIKey
		entry assertion.Entry
		ok    bool
	}{
		"free":                       {assertion.APIKey{}, claim, true},
		"bound, among the signers":   {assertion.APIKey{AgentID: &agent}, claim, true},
		"bound to another":           {assertion.APIKey{AgentID: &assertion.AgentID{2}}, claim, false},
		"bound, a vote":              {assertion.APIKey{AgentID: &agent}, vote, true},
		"bound, another's vote":      {assertion.APIKey{AgentID: &other}, vote, false},
		"bound, a source":            {assertion.APIKey{AgentID: &agent}, &assertion.Source{}, true},
		"bound, an unsigned alias":   {assertion.APIKey{AgentID: &agent}, &assertion.Alias{}, false},
		"in scope":                   {assertion.APIKey{SubjectPrefix: "Semaglutide"}, claim, true},
		"out of scope":               {assertion.APIKey{SubjectPrefix: "Aspirin"}, claim, false},
		"scope wider than the claim": {assertion.APIKey{SubjectPrefix: "Semaglutide:Type2Diabetes:x"}, claim, false},
		"scope, a vote":              {assertion.APIKey{SubjectPrefix: "Semaglutide"}, vote, true},
		"out of scope, a vote":       {assertion.APIKey{SubjectPrefix: "Aspirin"}, vote, false},
		"scope, an epoch":            {assertion.APIKey{SubjectPrefix: "Semaglutide"}, &assertion.Epoch{}, false},
	} {
		subjectOf := func(assertion.Hash) (string, error) { return claim.Subject, nil }
		if err := auth.CheckEntry(&test.key, test.entry, subjectOf); (err == nil) != test.ok || err != nil && !errors.Is(err, auth.ErrOutOfScope) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestWhichRolesHaveARight(t *testing.T) {
	const readers = "read-only, write, reviewer, auditor or admin"
	for right, want := range map[auth.Access]string{
		auth.Probe: "read-only, write, reviewer, auditor, backup or admin", auth.Docs: readers, auth.Metrics: readers, auth.Read: readers,
		auth.Status: "read-only, write, reviewer, auditor, backup or admin",
		auth.Write:  "write or admin", auth.Review: "reviewer or admin", auth.Describe: "reviewer or admin",
		auth.Publish: "write, reviewer or admin",
		auth.Audit:   "auditor or admin", auth.Backup: "backup or admin", auth.Admin: "admin",
	} {
		if got := right.Holders(); got != want {
			t.Errorf("right %d is held by %s, want %s", right, got, want)
		}
		if right != auth.Probe && (right.Permits(0) || right.Permits(100)) {
			t.Errorf("right %d is held by an unknown role", right)
		}
	}
	if auth.Nobody.Permits(assertion.RoleAdmin) {
		t.Error("a route that names no access is served")
	}
}

func TestOnlyThoseWhoTakeBackupsLearnWhyOneFailed(t *testing.T) {
	const reason = "s3://vault/db: access denied"
	for key, want := range map[*assertion.APIKey]bool{
		nil:                            true,
		{Role: assertion.RoleAdmin}:    true,
		{Role: assertion.RoleBackup}:   true,
		{Role: assertion.RoleAuditor}:  false,
		{Role: assertion.RoleReadOnly}: false,
		{Role: assertion.RoleAdmin, SubjectPrefix: "legal/"}: false,
	} {
		if got := auth.BackupErrorFor(key, reason); got == "" || strings.Contains(got, "vault") != want {
			t.Errorf("%+v is told %q", key, got)
		}
		if got := auth.BackupErrorFor(key, ""); got != "" {
			t.Errorf("%+v is told %q, although nothing has failed", key, got)
		}
	}
}
