package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// releasedPages are the pages below docs/ that released versions name in errors, help texts, alerts
// and the files that they install, and that are still at that path.
var releasedPages = strings.Fields(`operate/auth operate/backup operate/defense operate/install operate/operations
	operate/quotas operate/security reference/errors reference/settings reference/signing
	use/export use/lenses use/mcp use/receipts use/search use/truth
	runbooks/backup runbooks/breaker-open runbooks/certificate-expiry runbooks/clock runbooks/disk-damaged
	runbooks/disk-hung runbooks/disk-space runbooks/divergence runbooks/erasure runbooks/error-rate runbooks/lag
	runbooks/no-leader runbooks/node-down runbooks/purge runbooks/quarantine-backlog runbooks/quorum-at-risk
	runbooks/quorum-lost runbooks/slow-fsync`)

// movedPages are those that versions 0.1 and 0.2 name, and that have moved since. The commits of
// those versions have them, so a row on the page on older versions is enough to lead to today's page.
var movedPages = strings.Fields(`auth backup containers defense export install lenses limits mcp
	operations receipts search-index security settings signing tracing truth`)

func pageExists(path string) bool {
	_, err := os.Stat(filepath.Join(root, path))
	return err == nil
}

func TestReleasedPathsLeadToAPage(t *testing.T) {
	for _, name := range releasedPages {
		if page := "docs/" + name + ".md"; !pageExists(page) {
			t.Errorf("%s is missing, but a released version names it", page)
		}
	}
	older := read(t, "docs/reference/older-versions.md")
	for _, name := range movedPages {
		if page := "docs/" + name + ".md"; !strings.Contains(older, "\n| `"+page+"` | [") {
			t.Errorf("docs/reference/older-versions.md does not say where %s is now", page)
		}
	}
}

// The page on imports of version 0.3 was split. Links to its sections lead to the task, or to a row that names their new page.
func TestReleasedSectionsOfImports(t *testing.T) {
	page := read(t, "docs/use/import.md")
	for section := range strings.FieldsSeq(`mapping nested-records computed-columns files types lists dates refusals
		importing-again editions undoing-an-import job-files in-the-console`) {
		if !slices.Contains(anchors(page), section) && !strings.Contains(page, `<a id="`+section+`">`) {
			t.Errorf("docs/use/import.md#%s leads nowhere", section)
		}
	}
}

func TestCodeNamesRealPages(t *testing.T) {
	kinds := []string{".go", ".py", ".ts", ".js", ".html", ".sh", ".json", ".yml", ".yaml", ".env", ".conf", ".cfg", ".service", ".timer"}
	// Readiness rows name a missing page on purpose, to check that this is noticed.
	const faults = "tests/readiness/rows.go"
	named := regexp.MustCompile(`docs/[\w/-]+\.md\b`)
	for _, file := range files(t, func(p string) bool {
		return p != faults && (slices.Contains(kinds, filepath.Ext(p)) || p == "Makefile" || filepath.Base(p) == "Dockerfile") &&
			!strings.Contains(p, "/.") // virtual environments and caches
	}) {
		for _, page := range named.FindAllString(read(t, file), -1) {
			if !pageExists(page) {
				t.Errorf("%s names %s, which is missing", file, page)
			}
		}
	}
}

// A reader has only the clone. Tests find public data with suite.Dataset.
func TestOnlyCINamesAFolderBesideTheClone(t *testing.T) {
	beside := regexp.MustCompile(`\.\.(/|", ")shared\b`)
	kinds := []string{".go", ".md", ".py", ".sh", ".yaml", ".yml"}
	for _, file := range files(t, func(p string) bool { return p == "Makefile" || slices.Contains(kinds, filepath.Ext(p)) }) {
		if found := beside.FindString(read(t, file)); found != "" {
			t.Errorf("%s names %s, which only .ci/run may", file, found)
		}
	}
}
