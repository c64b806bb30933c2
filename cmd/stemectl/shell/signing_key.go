package shell

import (
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const SigningKeyVariable = client.SigningKeyVariable

// HasSigningKey reports whether SigningKey has a file or a variable to read.
func HasSigningKey(file string) bool { return file != "" || os.Getenv(SigningKeyVariable) != "" }

// SigningKey reads the file of a --key flag, or the environment if there is none.
func SigningKey(file string) (assertion.PrivateKey, error) {
	if file == "" {
		return client.KeyFromEnvironment()
	}
	return client.LoadKey(file)
}

// MemoryKey is SigningKey, with a key of the keyring as the last resort.
func MemoryKey(file string) (assertion.PrivateKey, error) {
	if !HasSigningKey(file) {
		file = filepath.Join(DefaultKeyring(), "mcp-memory.pem")
		if err := EnsureKeyFile(file); err != nil {
			return nil, err
		}
	}
	return SigningKey(file)
}

// MCPKey returns the key with which `stemectl mcp` signs, or nil if it only reads.
func MCPKey(file, dataDir string, readOnly bool) (assertion.PrivateKey, error) {
	if readOnly && file == "" {
		return nil, nil
	}
	if err := Required(!readOnly && (HasSigningKey(file) || dataDir != ""), "give --key for the agent to sign with, or --read-only"); err != nil {
		return nil, err
	}
	return MemoryKey(file)
}
