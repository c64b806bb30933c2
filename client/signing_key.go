package client

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/stemedb/stemedb/internal/files/fsync"
)

// pemType: a key file is an Ed25519 private key in PKCS #8, PEM encoded,
// readable by its owner only: the form that openssl reads and writes. Lines
// before the PEM block are a remark.
const pemType = "PRIVATE KEY"

// GenerateKey makes a new key.
func GenerateKey() (ed25519.PrivateKey, error) {
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate a key: %w", err)
	}
	return key, nil
}

// SaveKey writes a key to a new file with mode 0600; an existing file is an
// error (fs.ErrExist) and stays.
func SaveKey(path string, key ed25519.PrivateKey) error { return saveKey(path, key, "") }

func saveKey(path string, key ed25519.PrivateKey, remark string) error {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return fmt.Errorf("encode the key: %w", err)
	}
	text := append([]byte(remark), pem.EncodeToMemory(&pem.Block{Type: pemType, Bytes: der})...)
	// Written aside and linked into place: the file appears whole or not at all,
	// and two processes that make it at once agree on one.
	dir := filepath.Dir(path)
	tmp, err := os.CreateTemp(dir, ".key-*")
	if err != nil {
		return fmt.Errorf("write the key: %w", err)
	}
	defer os.Remove(tmp.Name())
	_, err = tmp.Write(text)
	if err == nil {
		err = tmp.Sync()
	}
	err = errors.Join(err, tmp.Close())
	if err != nil {
		return fmt.Errorf("write the key: %w", err)
	}
	if err := publishKey(tmp.Name(), path, os.Link); err != nil {
		return fmt.Errorf("write the key: %w", err)
	}
	// A key that signed claims and then is lost cannot sign their transitions.
	return syncFolder(dir)
}

// publishKey gives a finished file its name, unless that is taken. exFAT and many cloud drives have no hard
// links, and each says so with another error.
func publishKey(draft, path string, link func(from, to string) error) error {
	linkErr := link(draft, path)
	if linkErr == nil || errors.Is(linkErr, fs.ErrExist) {
		return linkErr
	}
	err := renameUnlessExists(draft, path)
	if err == nil || errors.Is(err, fs.ErrExist) {
		return err
	}
	return fmt.Errorf("%w; %w", linkErr, err)
}

func syncFolder(dir string) error {
	if err := fsync.Path(dir); err != nil {
		return fmt.Errorf("write the key: %w", err)
	}
	return nil
}

// LoadKey reads a key file.
func LoadKey(path string) (ed25519.PrivateKey, error) {
	key, _, err := loadKey(path)
	return key, err
}

// loadKey returns the remark before the PEM block too.
func loadKey(path string) (ed25519.PrivateKey, string, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, "", fmt.Errorf("read the key: %w", err)
	}
	return decodeKey(raw, path)
}

// SigningKeyVariable names the environment variable that KeyFromEnvironment reads.
const SigningKeyVariable = "STEMEDB_SIGNING_KEY"

// KeyFromEnvironment reads the key in SigningKeyVariable, which holds the text of a key file or a
// seed of 64 hexadecimal digits.
func KeyFromEnvironment() (ed25519.PrivateKey, error) {
	text := strings.TrimSpace(os.Getenv(SigningKeyVariable))
	if seed, err := hex.DecodeString(text); err == nil && len(seed) == ed25519.SeedSize {
		return ed25519.NewKeyFromSeed(seed), nil
	}
	// Files of variables often cannot hold line breaks.
	key, _, err := decodeKey([]byte(strings.ReplaceAll(text, `\n`, "\n")), SigningKeyVariable)
	if err != nil {
		return nil, errors.New(SigningKeyVariable + " holds no signing key: give the text of a key file, or the output of `openssl rand -hex 32`")
	}
	return key, nil
}

// decodeKey reads the text of a key file; path says where it is from.
func decodeKey(raw []byte, path string) (ed25519.PrivateKey, string, error) {
	block, rest := pem.Decode(raw)
	if block == nil || block.Type != pemType {
		return nil, "", fmt.Errorf("%s holds no PEM block %q: make a key with `stemectl keys generate`", path, pemType)
	}
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", path, err)
	}
	key, ok := parsed.(ed25519.PrivateKey)
	if !ok {
		return nil, "", fmt.Errorf("%s holds a %T, not an Ed25519 key", path, parsed)
	}
	return key, string(raw[:len(raw)-len(rest)]), nil
}
