package auth

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// ErrNoSession means that a session token has expired, or is not one of this cluster.
var ErrNoSession = errors.New("the session has ended")

const sessionContext = "stemedb 2026 console session v1"

// SealSession makes a token that stands for an API key until a time, unix seconds.
//
// The token is the secret, encrypted under a key derived from its hash. Every node has
// that hash, so sessions need no shared state. The token alone does not reveal the
// secret, and the hash alone, as found in a backup, cannot make a token.
func SealSession(secret string, until uint64) (string, error) {
	aead, err := sessionCipher(HashSecret(secret))
	if err != nil {
		return "", err
	}
	plain := append(binary.BigEndian.AppendUint64(nil, until), secret...)
	return IDOf(secret) + "." + base64.RawURLEncoding.EncodeToString(aead.Seal(nil, nil, plain, nil)), nil
}

// IDOfSession is the id of the API key that a token of SealSession names.
func IDOfSession(token string) string {
	id, _, _ := strings.Cut(token, ".")
	return id
}

// OpenSession returns the secret in a token of SealSession, or ErrNoSession. Whether
// that secret is still valid is for Identify to say.
func (r *Keyring) OpenSession(token string, now uint64) (string, error) {
	id, encoded, _ := strings.Cut(token, ".")
	sealed, err := base64.RawURLEncoding.DecodeString(encoded)
	key, known := r.keys[id]
	if err != nil || !known {
		return "", ErrNoSession
	}
	for _, hash := range []*assertion.Hash{&key.Secret, key.Previous} {
		if hash == nil {
			continue
		}
		aead, err := sessionCipher(*hash)
		if err != nil {
			return "", err
		}
		plain, err := aead.Open(nil, nil, sealed, nil)
		if err == nil && len(plain) > 8 && now < binary.BigEndian.Uint64(plain) {
			return string(plain[8:]), nil
		}
	}
	return "", ErrNoSession
}

func sessionCipher(hash assertion.Hash) (cipher.AEAD, error) {
	var key [32]byte
	blake3.DeriveKey(sessionContext, hash[:], key[:])
	block, err := aes.NewCipher(key[:])
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}
