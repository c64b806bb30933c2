package keyseed

import (
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"os"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// Variable names the environment variable with the secret.
const Variable = "STEMEDB_KEYRING_SEED"

// The contexts of BLAKE3's key derivation.
const (
	keyContext = "stemedb 2027 keyring key v1"
	idContext  = "stemedb 2027 keyring id v1"
)

// Key returns the signing key for the name that has a hash, or nil if Variable is not set. It takes the hash, because
// that is all that the records of an import have of their source.
func Key(name assertion.Hash) (ed25519.PrivateKey, error) {
	seed, err := derive(keyContext, name[:])
	if seed == nil {
		return nil, err
	}
	return ed25519.NewKeyFromSeed(seed), nil
}

// KeyringID returns what tells the keyring from others, or nil if Variable is not set.
func KeyringID() ([]byte, error) { return derive(idContext, nil) }

func derive(context string, material []byte) ([]byte, error) {
	text := strings.TrimSpace(os.Getenv(Variable))
	if text == "" {
		return nil, nil
	}

	secret, err := hex.DecodeString(text)
	if err != nil || len(secret) != ed25519.SeedSize {
		return nil, errors.New(Variable + " must have 64 hexadecimal digits: give the output of `openssl rand -hex 32`")
	}

	derived := make([]byte, ed25519.SeedSize)
	blake3.DeriveKey(context, append(secret, material...), derived)
	return derived, nil
}
