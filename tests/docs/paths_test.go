package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// releasedPages are the pages below docs/ that the previous release names in errors, help texts, alerts
// and the files that it installs.
var releasedPages = strings.Fields(`design/scaling operate/auth operate/backup operate/defense operate/install
	operate/kubernetes operate/operations operate/production operate/quotas operate/security reference/backups
	reference/cli reference/cluster reference/errors reference/export-format reference/http-api reference/lenses
	reference/memory reference/platforms reference/settings reference/signing reference/truth-methods runbooks/backup
	runbooks/breaker-open runbooks/certificate-expiry runbooks/clock runbooks/disk-damaged runbooks/disk-hung
	runbooks/disk-space runbooks/divergence runbooks/erasure runbooks/error-rate runbooks/expiry runbooks/lag
	runbooks/latency runbooks/member-unhealthy runbooks/memory runbooks/no-leader runbooks/node-down runbooks/overload
	runbooks/purge runbooks/quarantine-backlog runbooks/quorum-at-risk runbooks/quorum-lost runbooks/settings-differ
	runbooks/slow-fsync runbooks/voters-gone start/application use/answers use/lenses use/mcp use/receipts use/search
	use/truth`)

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
