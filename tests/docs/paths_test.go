package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// releasedPages are the pages below docs/ that versions 0.1 and 0.2 name in errors, help texts,
// alerts and the files that they install.
var releasedPages = strings.Fields(`auth backup containers defense export install lenses limits mcp
	operations receipts search-index security settings signing tracing truth
	runbooks/backup runbooks/breaker-open runbooks/certificate-expiry runbooks/clock runbooks/disk-damaged
	runbooks/disk-hung runbooks/disk-space runbooks/divergence runbooks/erasure runbooks/error-rate runbooks/lag
	runbooks/no-leader runbooks/node-down runbooks/purge runbooks/quarantine-backlog runbooks/quorum-at-risk
	runbooks/quorum-lost runbooks/slow-fsync`)

// forwarding matches the whole text of a page that only points to its successor.
var forwarding = regexp.MustCompile(`\AMoved to \[.+\]\((.+)\)\.\n\z`)

// isRealPage reports whether a page exists and has content of its own.
func isRealPage(path string) bool {
	text, err := os.ReadFile(filepath.Join(root, path))
	return err == nil && !forwarding.Match(text)
}

func TestReleasedPathsLeadToAPage(t *testing.T) {
	for _, name := range releasedPages {
		page := "docs/" + name + ".md"
		if m := forwarding.FindStringSubmatch(read(t, page)); m != nil && !isRealPage(filepath.Join(filepath.Dir(page), m[1])) {
			t.Errorf("%s forwards to %s, which is missing or forwards again", page, m[1])
		}
	}
}

// The page on imports of version 0.3 was split. Links to its sections lead to a row that names their new page.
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
	named := regexp.MustCompile(`\bdocs/[\w/-]+\.md\b`)
	for _, file := range files(t, func(p string) bool {
		return p != faults && (slices.Contains(kinds, filepath.Ext(p)) || p == "Makefile" || filepath.Base(p) == "Dockerfile") &&
			!strings.Contains(p, "/.") // virtual environments and caches
	}) {
		for _, page := range named.FindAllString(read(t, file), -1) {
			if !isRealPage(page) {
				t.Errorf("%s names %s, which is missing or only forwards", file, page)
			}
		}
	}
}
