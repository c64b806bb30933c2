package writerules

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/frontend/mcp"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/tests/testkit/access"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

// setAside are the interfaces without a column, by the reason.
var setAside = map[string][]string{
	"it only groups other commands": commands("", "claim, claim quarantine, answer, names, names predicate, source, keys, keys signing-keys, keys breakers, "+
		"backup, cluster, cluster expiry, cluster debug"),
	"it stores nothing": slices.Concat(
		routes("POST /v1/", "blocks/check"),
		routes("POST /console/", "check, dismiss, import/refused, seen"),
		commands("", "ask, search, table, disputes, disputes recurring, history, console, status, mcp install"),
		commands("claim ", "list, show, trace, feed, watch, prepare, quarantine list"),
		commands("answer ", "describe, find, follow, diff, verdicts, constraints, skeptic, layered, lenses, verify-receipt, decisions, decisions report"),
		commands("names ", "list, concept, aliases, pairs, pairs row, lint, predicate list"),
		commands("source ", "list, show, impact, imports"),
		commands("backup ", "create, list, verify, prune, verify-export, export"),
	),
	"it is about nodes, keys or trust, and has neither a value nor a schema": slices.Concat(
		routes("POST /v1/cluster/", "demote, expiry, join, promote, purge, raise_format, remove, snapshot, transfer"),
		routes("POST /v1/admin/", "circuit_breakers/{agent}/reset, log_level, revocations, sign-outs, successions"),
		routes("POST /v1/", "keys, keys/{id}/rotate, revocations, successions, trust/endorsements, trust/seeds"),
		[]string{"PATCH /v1/keys/{id}", "DELETE /v1/keys/{id}"},
		routes("POST /console/", "access, link, revoke-key, sign-in, sign-out, sign-out-person"),
		commands("keys ", "generate, show, create, list, update, rotate, revoke, sign-out, trust, endorse, admission, work, breakers list, breakers reset"),
		commands("keys signing-keys ", "list, rotate, revoke, succeed"),
		commands("cluster ", "status, members, autopilot, wait, keys, join, remove, promote, demote, transfer, snapshot, raise-format"),
		commands("cluster ", "expiry set, expiry show, expiry off, doctor, health, ready, live, metrics, log-level, debug dump, audit, verify-log, openapi"),
	),
	"it describes, weighs, withdraws or erases what is stored, and brings no value": slices.Concat(
		routes("POST /v1/", "blocks/lift, epoch, erasures, sources, sources/{hash}/reinstate, sources/{hash}/retract, supersede, vote"),
		routes("POST /v1/admin/quarantine/{hash}/", "approve, reject"),
		routes("POST /console/", "approve, forget, reinstate-source, reject, retract-source"),
		commands("", "retract, source register, source retract, source reinstate"),
		commands("claim ", "supersede, vote, epoch, erase, quarantine approve, quarantine reject"),
		[]string{"tool retract", "tool vote"},
	),
	"a reviewer chooses an answer, and speaks for no source": slices.Concat(
		routes("POST /v1/", "admin/gold, decisions, decisions/batch, decisions/undo"),
		routes("POST /console/", "keep, prefer, reopen, settle, undo-decision"),
		commands("", "settle, answer reopen, answer gold"),
		[]string{"tool settle"},
	),
	"it sets a standing rule, which reads no value differently": slices.Concat(
		routes("POST /console/", "accept-rule, prefer-always"),
		commands("answer ", "decisions accept"),
	),
	"it joins or separates names, and those of predicates by the PATCH of the column set": slices.Concat(
		routes("POST /v1/concepts/", "aliases, aliases/batch"),
		routes("POST /console/", "equal, join, pair, part, separate"),
		commands("names ", "alias, pairs same, pairs different, pairs answer, pairs part"),
	),
	"an undo is meant to bring back what an import has replaced": slices.Concat(
		routes("POST /console/imports/{hash}/", "undo-import, undo-steps"),
		commands("source ", "imports undo"),
	),
	"an administrator overrules one stored claim, by the plan that MCP's correct uses": {"POST /console/correct"},
	"it imports a fixed table into a database without answers":                         {"POST /console/demo"},
	"it stores plain claims like the column assert, and describes only new predicates": {"stemectl mcp import"},
}

func routes(prefix, list string) (all []string) {
	for rest := range strings.SplitSeq(list, ", ") {
		all = append(all, prefix+rest)
	}
	return all
}

func commands(noun, list string) []string { return routes("stemectl "+noun, list) }

func TestEveryInterfaceHasAColumnOrAReason(t *testing.T) {
	var placed []string
	for _, w := range ways {
		placed = append(placed, w.uses...)
	}
	for _, names := range setAside {
		placed = append(placed, names...)
	}

	existing := slices.Concat(writingRoutes(), consoleForms(), writingTools(t), allCommands(t))
	for _, name := range existing {
		if !slices.Contains(placed, name) {
			t.Errorf("%s is not in the table: add it to ways if it stores values or schemas, and else to setAside", name)
		}
	}
	for _, name := range placed {
		if !slices.Contains(existing, name) {
			t.Errorf("%s does not exist, or only reads: take it out", name)
		}
	}
}

// writingRoutes and consoleForms rely on the lists of package access, which other tests compare with the server's.
func writingRoutes() (names []string) {
	for route, right := range access.Expected() {
		if !strings.HasPrefix(route, "GET ") && right != auth.Read {
			names = append(names, route)
		}
	}
	return names
}

func consoleForms() (names []string) {
	for pattern := range access.TeamPages() {
		if !strings.HasPrefix(pattern, "GET ") {
			names = append(names, pattern)
		}
	}
	return names
}

func writingTools(t *testing.T) (names []string) {
	t.Helper()
	for _, tool := range mcptest.InMemory(t, mcp.New(mcp.Config{Key: claimtest.Key("agent"), Settle: true})).List() {
		if !tool.Annotations.ReadOnlyHint {
			names = append(names, "tool "+tool.Name)
		}
	}
	return names
}

var commandHeading = regexp.MustCompile(`(?m)^#+ (stemectl .+)$`)

// allCommands reads the reference, which is generated from the commands. These do not declare whether they write.
func allCommands(t *testing.T) (names []string) {
	t.Helper()
	reference, err := os.ReadFile("../../docs/reference/cli.md")
	if err != nil {
		t.Fatal(err)
	}

	for _, heading := range commandHeading.FindAllSubmatch(reference, -1) {
		names = append(names, string(heading[1]))
	}
	return names
}
