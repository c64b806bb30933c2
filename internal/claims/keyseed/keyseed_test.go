package keyseed

import (
	"bytes"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// The SDKs for Python and TypeScript test the same key.
func TestASecretAlwaysGivesTheSameKey(t *testing.T) {
	t.Setenv(Variable, strings.Repeat("07", 32)+"\n")
	key, err := Key(blake3.Sum256([]byte("Ärzte")))
	if err != nil || assertion.AgentOf(key).String() != "84d7b170facf840128967a47e447a6cabcf018ff033659433680341b9589f271" {
		t.Fatalf("got another key, or %v", err)
	}

	other, _ := Key(assertion.Hash{})
	id, _ := KeyringID()
	if key.Equal(other) || len(id) == 0 || bytes.Equal(id, other.Seed()) {
		t.Error("two purposes share a result")
	}
}

func TestOnlyAWholeSecretIsTaken(t *testing.T) {
	for secret, valid := range map[string]bool{"": true, "hunter2": false, strings.Repeat("07", 31): false, strings.Repeat("xy", 32): false} {
		t.Setenv(Variable, secret)
		key, err := Key(assertion.Hash{})
		if key != nil || (err == nil) != valid || err != nil && strings.Contains(err.Error(), secret) {
			t.Errorf("%q gives a key, or %v", secret, err)
		}
	}
}
