package client

import (
	"encoding/hex"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestKeyFromEnvironment(t *testing.T) {
	key, _ := GenerateKey()
	file := filepath.Join(t.TempDir(), "key.pem")
	if err := SaveKey(file, key); err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(file)
	seed := hex.EncodeToString(key.Seed())
	for _, form := range []string{string(text), strings.ReplaceAll(string(text), "\n", `\n`), seed + "\n"} {
		t.Setenv(SigningKeyVariable, form)
		if got, err := KeyFromEnvironment(); err != nil || !key.Equal(got) {
			t.Errorf("%q: %v", form, err)
		}
	}
	t.Setenv(SigningKeyVariable, seed[2:])
	if _, err := KeyFromEnvironment(); err == nil || strings.Contains(err.Error(), seed[2:]) {
		t.Errorf("a seed that is too short: %v", err)
	}
}
