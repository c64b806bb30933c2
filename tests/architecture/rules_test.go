package architecture

import (
	"slices"
	"strings"
)

const module = "github.com/stemedb/stemedb"

type room struct {
	name    string
	imports []string
}

// rooms lists, from the ground up, the packages of this module that each room
// may import. A room imports only rooms that stand above it in this list.
var rooms = []room{
	{"assertion", nil},
	{"lens/measure", []string{"assertion"}},
	{"lens", []string{"assertion", "lens/measure"}},
	{"lens/trust", []string{"assertion", "lens"}},
	{"lens/truth", []string{"assertion", "lens"}},
	{"cluster", []string{"assertion"}},
	{"index", []string{"assertion", "cluster", "lens", "lens/measure"}},
	{"search", []string{"assertion", "cluster", "lens/measure", "index"}},
	{"fsm", []string{"assertion", "cluster", "index"}},
	{"transport", []string{"assertion", "cluster"}},
	{"sync/gossip", []string{"assertion"}},
	{"sync/convergence", []string{"assertion", "sync/gossip"}},
	{"auth", []string{"assertion"}},
	{"erasure", []string{"assertion", "cluster"}},
	{"defense", []string{"assertion"}},
	{"backup", []string{"assertion"}},
	{"node/disk", []string{"cluster"}},
	{"node/raftlog", nil},
	{"node/identity", []string{"node/raftlog"}},
	{"node/recovery", []string{"assertion", "cluster", "erasure", "index", "fsm", "transport", "backup", "node/raftlog", "node/identity"}},
	{"node", []string{"assertion", "cluster", "lens", "lens/trust", "lens/truth", "index", "fsm", "transport", "sync/gossip", "sync/convergence", "backup", "node/disk", "node/raftlog", "node/identity", "node/recovery"}},
	{"api/v1", []string{"assertion"}},
	{"limits", []string{"assertion", "cluster", "api/v1"}},
	{"api/receipt", []string{"assertion", "lens", "lens/trust", "lens/truth", "api/v1"}},
	{"api/export", []string{"assertion", "api/v1"}},
	{"client", []string{"assertion", "api/v1"}},
	{"api/mcp", []string{"assertion", "api/v1", "client"}},
	{"doctor", []string{"api/v1", "client"}},
	{"api", []string{"assertion", "cluster", "lens", "lens/measure", "lens/trust", "lens/truth", "api/v1", "api/receipt", "api/export", "auth", "limits", "defense", "erasure", "search"}},
	{"docs/runbooks", nil},
	{"console", []string{"assertion", "lens", "lens/measure", "auth", "limits", "api/v1", "api/export", "client", "doctor", "docs/runbooks"}},
}

// names that say nothing about what a package is for.
var bags = []string{"base", "common", "helper", "helpers", "lib", "misc", "shared", "types", "util", "utils"}

// isMain tells whether a package of this module is the main of a command, or a
// part that only that command uses.
func isMain(name string) bool { return strings.HasPrefix(name, "cmd/") }

func isInternal(name string) bool { return strings.HasPrefix(name, "internal/") }

// isTool tells whether a package only tests or measures.
func isTool(name string) bool {
	return slices.ContainsFunc([]string{"tests/", "internal/testkit/", "internal/bench/"}, func(folder string) bool { return strings.HasPrefix(name, folder) })
}

// commandOf is the folder of the command that a package under cmd/ belongs to.
func commandOf(name string) string {
	parts := strings.SplitN(name, "/", 3)
	return strings.Join(parts[:min(len(parts), 2)], "/")
}

// allowed says whether a package may import another one of this module. leaf
// tells whether an internal package imports nothing of this module itself.
//
//   - a room imports what its row lists, and internal leaves;
//   - commands and internal packages import any room and any internal package;
//   - what lies beneath a command is that command's own;
//   - what only tests or measures imports anything, and nothing else imports it.
func allowed(from, to string, leaf func(string) bool) bool {
	switch {
	case isMain(to):
		return isMain(from) && commandOf(from) == commandOf(to)
	case isTool(to):
		return isTool(from)
	case isMain(from), isInternal(from), isTool(from):
		return true
	case from == "console" && (to == "internal/claimimport" || to == "internal/table"):
		return true // it reads tables with the same code as stemectl
	case isInternal(to):
		return leaf(to)
	}
	for _, r := range rooms {
		if r.name == from {
			return slices.Contains(r.imports, to)
		}
	}
	return false
}
