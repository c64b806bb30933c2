package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
)

const root = "../.."

// clientVariables are read by stemectl, pharma-ingest or the deployment, not by
// the server.
var clientVariables = []string{
	settings.ConfigEnv, "STEMEDB_URL", "STEMEDB_API_KEY", "STEMEDB_KEYRING", "STEMEDB_KEYRING_SEED", "STEMEDB_SIGNING_KEY", "STEMEDB_WEBHOOK_SECRET",
	"STEMEDB_IMAGE", "STEMEDB_PORT_1", "STEMEDB_PORT_2", "STEMEDB_PORT_3", "STEMEDB_BIND", "STEMEDB_SUBNET", "STEMEDB_SECRETS",
	"STEMEDB_HTTPS_PORT", "STEMEDB_STATS_PORT", "STEMEDB_PROMETHEUS_PORT", "STEMEDB_ALERTMANAGER_PORT", "STEMEDB_GRAFANA_PORT", "STEMEDB_METRICS_RETENTION",
	"STEMEDB_SERVICE_HOST", // what orchestrators make up, as an example
}

// files returns the paths below the root, relative to it, that match.
func files(t *testing.T, match func(path string) bool) []string {
	t.Helper()
	var found []string
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}
		if d.IsDir() {
			if slices.Contains([]string{".git", ".cache", "bin", "testdata", "node_modules"}, d.Name()) {
				return filepath.SkipDir
			}
			return nil
		}
		if match(rel) {
			found = append(found, rel)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(found) == 0 {
		t.Fatal("no file matches")
	}
	return found
}

func isPage(path string) bool { return filepath.Ext(path) == ".md" }

func read(t *testing.T, path string) string {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(root, path))
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

var (
	fence  = regexp.MustCompile("(?ms)^```.*?^```")
	inline = regexp.MustCompile("`[^`\n]*`")
	link   = regexp.MustCompile(`\]\(([^()\s]+)\)`)
	head   = regexp.MustCompile(`(?m)^#+ +(.+)$`)
)

// prose is a page without its code.
func prose(text string) string {
	return inline.ReplaceAllString(fence.ReplaceAllString(text, ""), "")
}

// anchors are the fragments that a page's headings can be reached by, as forges
// make them.
func anchors(text string) []string {
	var out []string
	for _, h := range head.FindAllStringSubmatch(fence.ReplaceAllString(text, ""), -1) {
		out = append(out, strings.Map(func(r rune) rune {
			switch {
			case r == ' ':
				return '-'
			case unicode.IsLetter(r), unicode.IsDigit(r), r == '-', r == '_':
				return unicode.ToLower(r)
			}
			return -1
		}, strings.TrimSpace(h[1])))
	}
	return out
}

func TestLinksResolve(t *testing.T) {
	headings := map[string][]string{}
	for _, page := range files(t, isPage) {
		headings[page] = anchors(read(t, page))
	}

	links := 0
	for _, page := range files(t, isPage) {
		for _, m := range link.FindAllStringSubmatch(prose(read(t, page)), -1) {
			target := m[1]
			if strings.Contains(target, "://") || strings.HasPrefix(target, "mailto:") {
				continue
			}
			links++
			path, fragment, _ := strings.Cut(target, "#")
			file := page
			if path != "" {
				file = filepath.Join(filepath.Dir(page), path)
			}
			if _, err := os.Stat(filepath.Join(root, file)); err != nil {
				t.Errorf("%s links to %s, which does not exist", page, target)
			} else if fragment != "" && !slices.Contains(headings[file], fragment) {
				t.Errorf("%s links to %s, but %s has no such heading", page, target, file)
			}
		}
	}
	if links == 0 {
		t.Error("no links were found")
	}
}

// A row with too few cells shifts its text into the wrong column, and one with too many loses text.
func TestTablesHaveTheirColumns(t *testing.T) {
	for _, page := range files(t, isPage) {
		columns := 0
		for line := range strings.Lines(fence.ReplaceAllString(read(t, page), "")) {
			switch cells := strings.Count(line, "|") - strings.Count(line, `\|`) - 1; {
			case !strings.HasPrefix(line, "|"):
				columns = 0
			case columns == 0:
				columns = cells
			case cells != columns:
				t.Errorf("%s has a row of %d cells in a table of %d columns: %.60s", page, cells, columns, line)
			}
		}
	}
}

// linkedPages returns the pages that a page links to.
func linkedPages(t *testing.T, page string) []string {
	t.Helper()
	var pages []string
	for _, m := range link.FindAllStringSubmatch(prose(read(t, page)), -1) {
		path, _, _ := strings.Cut(m[1], "#")
		if isPage(path) && !strings.Contains(path, "://") {
			pages = append(pages, filepath.Join(filepath.Dir(page), path))
		}
	}
	return pages
}

// The index lists the tutorials and guides. Every other page is at most one more link away.
func TestTheIndexLeadsToEveryPage(t *testing.T) {
	listed := linkedPages(t, "docs/README.md")
	var behind []string
	for _, page := range listed {
		if strings.HasPrefix(page, "docs/") {
			behind = append(behind, linkedPages(t, page)...)
		}
	}
	for _, page := range files(t, func(p string) bool { return isPage(p) && filepath.Dir(filepath.Dir(p)) == "docs" }) {
		switch {
		case slices.Contains(listed, page):
		case slices.Contains([]string{"docs/start", "docs/use", "docs/operate"}, filepath.Dir(page)):
			t.Errorf("docs/README.md does not list %s", page)
		case !slices.Contains(behind, page):
			t.Errorf("neither docs/README.md nor a page that it lists links to %s", page)
		}
	}
}

func TestNamedSettingsExist(t *testing.T) {
	known := append(slices.Clone(clientVariables), "STEMEDB_TEST_CLAIMS", "STEMEDB_TEST_RACE", "STEMEDB_TEST_OTHER_BUILD", // of tests/clustertest
		"STEMEDB_TEST_PROJECT", "STEMEDB_TEST_STATISTICS",
		"STEMEDB_TEST_COMPOSE", "STEMEDB_TEST_FRONT", "STEMEDB_TEST_CA", "STEMEDB_TEST_NODES", "STEMEDB_TEST_IMAGES") // of tests/containers
	for _, s := range settings.All() {
		known = append(known, s.Env())
	}
	variable := regexp.MustCompile(`\bSTEMEDB_[A-Z0-9_]*[A-Z0-9]\b`)
	for _, file := range files(t, func(p string) bool {
		return isPage(p) || slices.Contains([]string{".yml", ".yaml", ".sh"}, filepath.Ext(p)) || filepath.Base(p) == "Dockerfile"
	}) {
		for _, name := range variable.FindAllString(read(t, file), -1) {
			if !slices.Contains(known, name) {
				t.Errorf("%s names %s, which nothing reads", file, name)
			}
		}
	}
}

func TestNamedTargetsExist(t *testing.T) {
	makefile := read(t, "Makefile")
	named := regexp.MustCompile("(?m)(?:^|[`;&(] *)make ([a-z][a-z-]*)")
	for _, page := range files(t, isPage) {
		for _, m := range named.FindAllStringSubmatch(read(t, page), -1) {
			if !regexp.MustCompile(`(?m)^` + m[1] + `:`).MatchString(makefile) {
				t.Errorf("%s names `make %s`, which the Makefile does not have", page, m[1])
			}
		}
	}
}

func TestNamedTestsExist(t *testing.T) {
	var code strings.Builder
	for _, file := range files(t, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
		code.WriteString(read(t, file))
	}
	named := regexp.MustCompile(`\bTest[A-Z]\w+`)
	for _, page := range files(t, func(p string) bool { return isPage(p) || isContract(p) }) {
		for _, name := range named.FindAllString(read(t, page), -1) {
			if !strings.Contains(code.String(), "\nfunc "+name+"(") {
				t.Errorf("%s names the test %s, which does not exist", page, name)
			}
		}
	}
}

// isContract tells whether a file has the comment on a whole package.
func isContract(path string) bool { return strings.HasSuffix(path, "/doc.go") }

func TestFilesNamedInContractsExist(t *testing.T) {
	named := regexp.MustCompile(`[\w/]+\.go\b`)
	for _, contract := range files(t, isContract) {
		for _, name := range named.FindAllString(read(t, contract), -1) {
			_, beside := os.Stat(filepath.Join(root, filepath.Dir(contract), name))
			if _, err := os.Stat(filepath.Join(root, name)); err != nil && beside != nil {
				t.Errorf("%s names the file %s, which does not exist", contract, name)
			}
		}
	}
}

func TestAnchors(t *testing.T) {
	got := anchors("# One Two\n```\n# no\n```\n## POST /v1/assert\n### `code`, and more: §4\n")
	want := []string{"one-two", "post-v1assert", "code-and-more-4"}
	if !slices.Equal(got, want) {
		t.Errorf("anchors %q, want %q", got, want)
	}
}
