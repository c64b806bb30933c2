package architecture

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// pkg is what `go list -json` says about a package that matters here. Imports
// are those of the package itself, not of its tests.
type pkg struct {
	ImportPath string
	Name       string
	Doc        string
	GoFiles    []string
	Imports    []string
	Module     *struct{ Path string }
}

// ownPackages lists the packages of this module by their path within it.
func ownPackages(t *testing.T) map[string]pkg {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "list", "-deps", "-json=ImportPath,Name,Doc,GoFiles,Imports,Module", module+"/...")
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, stderr.String())
	}
	own := map[string]pkg{}
	for d := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p pkg
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatalf("read the output of go list: %v", err)
		}
		if p.Module != nil && p.Module.Path == module {
			own[inModule(p.ImportPath)] = p
		}
	}
	if len(own) == 0 {
		t.Fatal("go list names no package of this module")
	}
	return own
}

func inModule(importPath string) string {
	return strings.TrimPrefix(strings.TrimPrefix(importPath, module), "/")
}

func ownImports(p pkg) []string {
	var names []string
	for _, i := range p.Imports {
		if strings.HasPrefix(i, module+"/") {
			names = append(names, inModule(i))
		}
	}
	return names
}

func TestImportsRunDownwards(t *testing.T) {
	for name, p := range ownPackages(t) {
		for _, to := range ownImports(p) {
			if err := checkImport(name, to); err != nil {
				t.Errorf("%s may not import %s: %v", name, to, err)
			}
		}
	}
}

// The layers alone would allow it, since search and parts of the other features lie below replication.
func TestReplicationDependsOnNoFeature(t *testing.T) {
	packages := ownPackages(t)
	reached := importChains(packages, replication)

	for feature, folders := range features {
		for _, folder := range folders {
			if _, exists := packages[folder]; !exists {
				t.Errorf("rules_test.go counts %s as a part of %s, but there is no such package", folder, feature)
			}
		}

		for name, chain := range reached {
			if within(name, folders...) {
				t.Errorf("replication must not depend on %s, but %s", feature, chain)
			}
		}
	}
}

// importChains returns the packages of some folders and all that they depend on, each with a shortest chain of imports to it.
func importChains(packages map[string]pkg, folders []string) map[string]string {
	chains := map[string]string{}
	var queue []string
	for _, name := range slices.Sorted(maps.Keys(packages)) {
		if within(name, folders...) {
			chains[name] = name
			queue = append(queue, name)
		}
	}

	for ; len(queue) > 0; queue = queue[1:] {
		from := queue[0]
		for _, to := range ownImports(packages[from]) {
			if chains[to] == "" {
				chains[to] = chains[from] + " imports " + to
				queue = append(queue, to)
			}
		}
	}
	return chains
}

func TestImportChainsLeadThroughOtherPackages(t *testing.T) {
	chains := importChains(map[string]pkg{
		"sync/gossip": {Imports: []string{"fmt", module + "/index"}},
		"index":       {Imports: []string{module + "/index/search"}},
		"node":        {Imports: []string{module + "/internal/memory/chat"}},
	}, replication)

	if len(chains) != 3 || chains["index/search"] != "sync/gossip imports index imports index/search" {
		t.Errorf("got %q", chains)
	}
}

func TestEveryPackageHasItsPlace(t *testing.T) {
	for name, p := range ownPackages(t) {
		if !within(name, layers...) && !slices.Contains(shared, name) {
			t.Errorf("%s is in none of the layers of rules_test.go: move it into one", name)
		}
		if slices.Contains(vagueNames, path.Base(name)) || slices.Contains(vagueNames, p.Name) {
			t.Errorf("%s (package %s) is named for nothing in particular: name it for what it does", name, p.Name)
		}
	}
}

func TestEveryPackageStatesItsContract(t *testing.T) {
	for name, p := range ownPackages(t) {
		if p.Doc == "" {
			t.Errorf("%s has no package comment", name)
		}
		if !within(name, "cmd", "internal", "tests") && !slices.Contains(p.GoFiles, "doc.go") {
			t.Errorf("%s has no doc.go, which is where a package states its contract", name)
		}
	}
}

func TestCheckImport(t *testing.T) {
	for _, c := range []struct {
		from, to string
		allowed  bool
	}{
		{"assertion", "lens", false},
		{"lens", "assertion", true},
		{"lens", "index", false},
		{"node", "index", true},
		{"node", "api/httpapi", false},
		{"node", "api/v1", true},
		{"api/httpapi", "node", false},
		{"api/httpapi", "query", true},
		{"query", "ingest", false},
		{"query", "index", false},
		{"query", "index/search", true},
		{"client", "api/httpapi", false},
		{"client", "api/v1", true},
		{"api/receipt", "guard/auth", false},
		{"frontend/console", "client", true},
		{"frontend/console", "query", false},
		{"frontend/console", "docs", true},
		{"frontend/console", "importer", true},
		{"importer", "frontend/presentation", false},
		{"importer/job", "client", true},
		{"importer/job", "api/httpapi", false},
		{"importer", "index", false},
		{"index", "internal/load/pace", true},
		{"internal/load/pace", "index", false},
		{"cmd/stemedb", "node", true},
		{"cmd/pharma-ingest", "cmd/pharma-ingest/part", true},
		{"cmd/stemedb", "cmd/pharma-ingest/part", false},
		{"tests/storm", "node", true},
		{"cmd/stemedb", "tests/testkit/disk", false},
	} {
		if err := checkImport(c.from, c.to); (err == nil) != c.allowed {
			t.Errorf("checkImport(%s, %s) = %v, want allowed = %v", c.from, c.to, err, c.allowed)
		}
	}
}

// Any package may use the interface of OpenTelemetry, but only one knows how spans leave the process.
func TestOnlyOnePackageExportsTraces(t *testing.T) {
	found := false
	for name, p := range ownPackages(t) {
		for _, i := range p.Imports {
			if !strings.HasPrefix(i, "go.opentelemetry.io/otel/sdk") && !strings.HasPrefix(i, "go.opentelemetry.io/otel/exporters") {
				continue
			}
			found = true
			if name != "cmd/stemedb/otlp" {
				t.Errorf("%s imports %s: it takes a trace.Tracer instead, which the main makes with cmd/stemedb/otlp", name, i)
			}
		}
	}
	if !found {
		t.Error("no package exports traces: the names that this test looks for have changed")
	}
}

// The picture of the layers in CONTRIBUTING.md has the order of rules_test.go.
func TestThePictureOfTheLayers(t *testing.T) {
	page, err := os.ReadFile("../../CONTRIBUTING.md")
	if err != nil {
		t.Fatal(err)
	}
	var pictured []string
	for _, row := range regexp.MustCompile(`(?m)^│ ([a-z]+)/ `).FindAllStringSubmatch(string(page), -1) {
		pictured = append(pictured, row[1])
	}
	if !slices.Equal(pictured, layers) {
		t.Errorf("the page shows the layers %v, rules_test.go has %v", pictured, layers)
	}
}
