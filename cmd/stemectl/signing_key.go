package main

import (
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const signingKeyVariable = client.SigningKeyVariable

// hasSigningKey reports whether signingKey has a file or a variable to read.
func hasSigningKey(file string) bool { return file != "" || os.Getenv(signingKeyVariable) != "" }

// signingKey reads the file of a --key flag, or the environment if there is none.
func signingKey(file string) (assertion.PrivateKey, error) {
	if file == "" {
		return client.KeyFromEnvironment()
	}
	return client.LoadKey(file)
}

// memoryKey is signingKey, with a key of the keyring as the last resort.
func memoryKey(file string) (assertion.PrivateKey, error) {
	if !hasSigningKey(file) {
		file = filepath.Join(defaultKeyring(), "mcp-memory.pem")
		if err := ensureKeyFile(file); err != nil {
			return nil, err
		}
	}
	return signingKey(file)
}

// mcpKey returns the key with which `stemectl mcp` signs, or nil if it only reads.
func mcpKey(file, dataDir string, readOnly bool) (assertion.PrivateKey, error) {
	if readOnly && file == "" {
		return nil, nil
	}
	if err := required(!readOnly && (hasSigningKey(file) || dataDir != ""), "give --key for the agent to sign with, or --read-only"); err != nil {
		return nil, err
	}
	return memoryKey(file)
}
