package mcphost

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

// entryName is what the server is called in every host.
const entryName = "stemedb"

// Server is how a host starts an MCP server.
type Server struct {
	Type    string            `json:"type,omitempty"`
	Command string            `json:"command"`
	Args    []string          `json:"args"`
	Env     map[string]string `json:"env,omitempty"`
}

// Host is a program that can use MCP servers.
type Host struct {
	Name string
	// Add returns the content of a configuration file, which may be empty, with the server in it.
	Add  func(content []byte, server Server) ([]byte, error)
	base func() (string, error)
	file string
}

var hosts = []Host{
	{"claude-code", addToJSON("mcpServers", "stdio"), chosenBy("CLAUDE_CONFIG_DIR", ""), ".claude.json"},
	{"claude-desktop", addToJSON("mcpServers", ""), os.UserConfigDir, "Claude/claude_desktop_config.json"},
	{"codex", addToTOML, chosenBy("CODEX_HOME", ".codex"), "config.toml"},
	{"cursor", addToJSON("mcpServers", ""), os.UserHomeDir, ".cursor/mcp.json"},
	{"gemini", addToJSON("mcpServers", ""), os.UserHomeDir, ".gemini/settings.json"},
	{"vscode", addToJSON("servers", "stdio"), os.UserConfigDir, "Code/User/mcp.json"},
	{"windsurf", addToJSON("mcpServers", ""), os.UserHomeDir, ".codeium/windsurf/mcp_config.json"},
}

// chosenBy finds the folder that a host's environment variable names, or else its usual one below the home folder.
func chosenBy(variable, usual string) func() (string, error) {
	return func() (string, error) {
		if dir := os.Getenv(variable); dir != "" {
			return filepath.Abs(dir)
		}
		home, err := os.UserHomeDir()
		return filepath.Join(home, usual), err
	}
}

// Names lists the known hosts.
func Names() (names []string) {
	for _, h := range hosts {
		names = append(names, h.Name)
	}
	return names
}

// Lookup finds a host by name.
func Lookup(name string) (Host, error) {
	for _, h := range hosts {
		if strings.EqualFold(h.Name, name) {
			return h, nil
		}
	}
	return Host{}, fmt.Errorf("unknown host %q: use one of %s", name, strings.Join(Names(), ", "))
}

// Path is the host's configuration file for the current user.
func (h Host) Path() (string, error) {
	base, err := h.base()
	return filepath.Join(base, filepath.FromSlash(h.file)), err
}

// Private reports whether a configuration file may hold a secret. Only the host's file for the
// current user may, and only if it is not in a git repository, as dotfiles often are.
func (h Host) Private(path string) bool {
	own, err := h.Path()
	if given, absErr := filepath.Abs(path); err != nil || absErr != nil || given != own {
		return false
	}
	for ; filepath.Dir(own) != own; own = filepath.Dir(own) {
		if target, err := filepath.EvalSymlinks(own); err == nil {
			own = target
		}
		if _, err := os.Stat(filepath.Join(own, ".git")); err == nil {
			return false
		}
	}
	return true
}

// Write replaces a file in one step, following a symbolic link. Only its owner can read
// it afterwards, since it may hold an API key.
func Write(path string, content []byte) error {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return atomicfile.WriteBytes(path, content)
}
