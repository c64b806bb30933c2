package auth

import (
	"errors"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestSessions(t *testing.T) {
	secret, _ := NewSecret("k1")
	hash, other := HashSecret(secret), HashSecret("another secret")
	token, err := SealSession(secret, 100)
	if err != nil || strings.Contains(token, secret) {
		t.Fatalf("token %q, error %v", token, err)
	}
	current := assertion.APIKey{ID: "k1", Secret: hash}
	for _, tc := range []struct {
		name, token string
		key         assertion.APIKey
		now         uint64
		want        error
	}{
		{"valid", token, current, 99, nil},
		{"expired", token, current, 100, ErrNoSession},
		{"rotated once", token, assertion.APIKey{ID: "k1", Secret: other, Previous: &hash}, 0, nil},
		{"rotated twice", token, assertion.APIKey{ID: "k1", Secret: other}, 0, ErrNoSession},
		{"unknown key", token, assertion.APIKey{ID: "k2", Secret: hash}, 0, ErrNoSession},
		{"cut short", token[:len(token)-4], current, 0, ErrNoSession},
		{"empty", "k1.", current, 0, ErrNoSession},
		{"the secret itself", secret, current, 0, ErrNoSession},
	} {
		got, err := NewKeyring([]*assertion.APIKey{&tc.key}).OpenSession(tc.token, tc.now)
		if !errors.Is(err, tc.want) || (got == secret) != (tc.want == nil) {
			t.Errorf("%s: got %q, %v", tc.name, got, err)
		}
	}
}
