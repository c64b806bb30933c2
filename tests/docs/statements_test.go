package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/net/certs"
	"github.com/stemedb/stemedb/tests/testkit/access"
)

// What a page lists in full is what the code has. The first group of each expression
// is a name as the code has it.
func TestListsAreComplete(t *testing.T) {
	for page, list := range map[string]struct{ code, names string }{
		"cmd/stemedb/doc.go":         {"cmd/stemedb/*.go", `Use: +"([a-z-]+)`},
		"docs/use/go-sdk.md":         {"api/v1/write.go", `Status = "([a-z]+)"`},
		"docs/reference/http-api.md": {"node/status_health.go", `(?:h\.Status = |Health{Status: )"([a-z_]+)"`},
		"docs/reference/metrics.md":  {"api/httpapi/*.go", `(?:endpoint: |queries\.WithLabelValues\()"([a-z_]+)"`},
	} {
		text, found := read(t, page), 0
		for _, file := range files(t, func(p string) bool {
			matches, err := filepath.Match(list.code, p)
			return err == nil && matches && !strings.HasSuffix(p, "_test.go")
		}) {
			for _, name := range regexp.MustCompile(list.names).FindAllStringSubmatch(read(t, file), -1) {
				found++
				if !regexp.MustCompile(`\b` + name[1] + `\b`).MatchString(text) {
					t.Errorf("%s does not name %s, which %s has", page, name[1], file)
				}
			}
		}
		if found == 0 {
			t.Errorf("%s has no names for %s", list.code, page)
		}
	}
}

// anyName is what the description of a route calls a part of its path that varies.
var anyName = regexp.MustCompile(`\{[a-z]+\}`)

func TestNamedRoutesExist(t *testing.T) {
	var routes []string
	for route := range access.Expected() {
		routes = append(routes, anyName.ReplaceAllString(route, "{}"))
	}
	named := regexp.MustCompile("`((?:GET|POST|PATCH|DELETE) /[^`?\\s]*)")
	for _, page := range files(t, isPage) {
		for _, m := range named.FindAllStringSubmatch(read(t, page), -1) {
			if !slices.Contains(routes, anyName.ReplaceAllString(m[1], "{}")) {
				t.Errorf("%s names the route %s, which does not exist", page, m[1])
			}
		}
	}
}

// The table of docs/reference/http-api.md has every route, with the role that it demands.
func TestTheTableOfRoutes(t *testing.T) {
	role := map[auth.Access]string{
		auth.Probe: "none", auth.Docs: "read-only", auth.Metrics: "read-only", auth.Read: "read-only", auth.Write: "write", auth.Admin: "admin",
		auth.Review: "reviewer", auth.Describe: "reviewer", auth.Audit: "auditor", auth.Backup: "backup", auth.Status: "any",
		auth.Publish: "write or reviewer",
	}
	listed := map[string]string{}
	for line := range strings.Lines(read(t, "docs/reference/http-api.md")) {
		if !strings.HasPrefix(line, "| `") {
			continue
		}
		cells := strings.Split(strings.Trim(line, "| \n"), " | ")
		roles := strings.Split(cells[len(cells)-1], " · ")
		for i, route := range inline.FindAllString(cells[0], -1) {
			listed[strings.Trim(route, "`")] = roles[min(i, len(roles)-1)]
		}
	}
	for route, access := range access.Expected() {
		if listed[route] != role[access] {
			t.Errorf("docs/reference/http-api.md says that %s needs the role %q, it is %q", route, listed[route], role[access])
		}
	}
}

// A status and a code, as in "503 `overloaded`", belong together.
func TestNamedProblemsExist(t *testing.T) {
	codes, found := read(t, "docs/reference/errors.md"), 0 // which a test of the API holds to what is answered
	for _, page := range files(t, isPage) {
		for _, m := range regexp.MustCompile("\\b([45]\\d\\d) `([a-z_]+)`").FindAllStringSubmatch(read(t, page), -1) {
			found++
			if !strings.Contains(codes, "| `"+m[2]+"` | "+m[1]+" |") {
				t.Errorf("%s has the problem %s, which docs/reference/errors.md does not list", page, m[0])
			}
		}
	}
	if found == 0 {
		t.Error("no page names a problem")
	}
}

// The command of docs/reference/security.md for three machines is accepted, and lets
// others reach each port.
func TestTheCommandForThreeMachines(t *testing.T) {
	command := regexp.MustCompile(`(?s)\n(STEMEDB_TLS_CERT=.*?)\nstemedb serve (.*?)\n\n`).FindStringSubmatch(read(t, "docs/reference/security.md"))
	if command == nil {
		t.Fatal("docs/reference/security.md has no such command")
	}
	now, dir := time.Now(), t.TempDir()
	ca, err := certs.NewAuthority("test", now, 2*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	node, err := ca.NewNode("node1", []string{"db1.example.com"}, now, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	if err := node.Write(dir, false); err != nil {
		t.Fatal(err)
	}
	for name, secret := range map[string]string{"gossip.key": strings.Repeat("0f", 32), "root.key": "3f9c2a7be1d84065b7aa91c05e6df832"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(secret), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
	words := func(lines string) []string { return strings.Fields(strings.ReplaceAll(lines, `\`, " ")) }
	flags := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	settings.AddFlags(flags)
	if err := flags.Parse(words(command[2])); err != nil {
		t.Fatal(err)
	}
	effective, err := settings.Resolve(flags, words(command[1]))
	if err != nil {
		t.Fatal(err)
	}
	s, err := settings.Build(effective)
	if err != nil {
		t.Fatal(err)
	}
	for _, address := range []string{s.HTTPAddr, s.Node.ClusterAddr, s.Node.GossipAddr} {
		if !strings.HasPrefix(address, "0.0.0.0:") {
			t.Errorf("the other machines do not reach %s", address)
		}
	}
}
