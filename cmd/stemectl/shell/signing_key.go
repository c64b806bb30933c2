package shell

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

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

// KeyUsage is the help of a flag that OwnKey reads.
const KeyUsage = "file with the signing key (default: the key in " + SigningKeyVariable + ", else your own, which is made at first use)"

// The names of the key files with which a person and an MCP server sign, if they have named none.
const (
	ownKeyName    = "default.pem"
	MemoryKeyName = "mcp-memory.pem"
)

// OwnKey is SigningKey, with the person's own key as the last resort.
func OwnKey(cmd *cobra.Command, file string) (assertion.PrivateKey, error) {
	if HasSigningKey(file) {
		return SigningKey(file)
	}
	// An unset variable must not sign in another name.
	if err := Required(!cmd.Flags().Changed("key"), "--key is empty: name a file, or leave it out to sign with your own key"); err != nil {
		return nil, err
	}
	dataDir := keyFolder(cmd)
	file = KeyFile(dataDir, ownKeyName)
	_, missing := os.Stat(file)
	if err := EnsureKeyIn(dataDir, file); err != nil {
		return nil, fmt.Errorf("%w; give another signing key with --key", err)
	}
	if missing != nil && !isKeyOf(dataDir, file) { // a folder keeps the key together with what it has signed
		fmt.Fprintf(cmd.ErrOrStderr(), "Created your signing key %s. Keep it, so that you can retract your claims.\n", file)
	}
	return SigningKey(file)
}

// SourceKey returns the key with which imports sign for a source, if the keyring has one.
func SourceKey(source string) (key assertion.PrivateKey, ok bool) {
	keys, err := client.OpenKeyring(DefaultKeyring())
	if err == nil {
		key, err = keys.Find(source)
	}
	return key, key != nil && err == nil
}

// MemoryKey is SigningKey, with a key of the folder or the keyring as the last resort. A file among the keys of
// the folder is made again if it is missing, so that an MCP host goes on after its memory was deleted.
func MemoryKey(cmd *cobra.Command, file string) (assertion.PrivateKey, error) {
	dataDir, given := keyFolder(cmd), HasSigningKey(file)
	if !given {
		file = KeyFile(dataDir, MemoryKeyName)
	}
	if !given || isKeyOf(dataDir, file) {
		if err := EnsureKeyIn(dataDir, file); err != nil {
			return nil, err
		}
	}
	return SigningKey(file)
}

// MCPKey returns the key with which `stemectl mcp` signs, or nil if it only reads.
func MCPKey(cmd *cobra.Command, file, dataDir string, readOnly bool) (assertion.PrivateKey, error) {
	if readOnly && file == "" {
		return nil, nil
	}
	if err := Required(!readOnly && (HasSigningKey(file) || dataDir != ""), "give --key for the agent to sign with, or --read-only"); err != nil {
		return nil, err
	}
	return MemoryKey(cmd, file)
}
