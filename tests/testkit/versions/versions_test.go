package versions

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/version"
	"github.com/stemedb/stemedb/node/floor"
)

// find returns the first group of each match of an expression in a file of the repository.
func find(t *testing.T, file, expression string) (found []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "..", file))
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(expression).FindAllSubmatch(text, -1) {
		found = append(found, string(m[1]))
	}
	if len(found) == 0 {
		t.Fatalf("nothing in %s matches %s", file, expression)
	}
	return found
}

// olderReleases returns all releases but the one that the checkout is, if it is one.
func olderReleases() []Release {
	return slices.DeleteFunc(slices.Clone(Released), func(r Release) bool { return r.Name+".0" == version.Number() })
}

func TestOlderReleasesHaveTheirCommits(t *testing.T) {
	older := olderReleases()
	for _, r := range older {
		if r.commit == "" {
			t.Errorf("the checkout is version %s, so give %s its commit in versions.go", version.Number(), r.Name)
		}
	}

	if newest := older[len(older)-1]; Previous != newest {
		t.Errorf("Previous is %s, but the newest release before %s is %s", Previous.Name, version.Number(), newest.Name)
	}
}

func TestAReleaseWithoutACommitHasTheFormatOfTheCheckout(t *testing.T) {
	if r := Released[len(Released)-1]; r.commit == "" && r.CommandFormat != int(fsm.FormatVersion) {
		t.Errorf("version %s is listed with format %d, and the checkout writes %d", r.Name, r.CommandFormat, fsm.FormatVersion)
	}
}

func TestTheManualListsTheVersions(t *testing.T) {
	var want, got []string
	for _, r := range olderReleases() {
		want = append(want, fmt.Sprintf("%s | %.7s | %d", r.Name, r.commit, r.CommandFormat))
	}
	current := strings.Replace(version.Number(), ".0-", "-", 1)
	want = append(want, fmt.Sprintf("%s | main | %d", current, fsm.FormatVersion))

	table := find(t, "docs/operate/upgrading.md", `(?m)^#+ Versions\n(?:[^|\n].*\n|\n)*((?:\|.*\n)+)`)[0]
	for _, row := range strings.Split(strings.TrimSpace(table), "\n")[2:] {
		cells := strings.Split(strings.Trim(row, "| "), " | ")
		got = append(got, strings.Join(cells[:min(3, len(cells))], " | "))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the table of versions has the versions, commits and command formats\n%q, want\n%q", got, want)
	}
}

// The workflow builds that release with its own Go, so it cannot use Release.Build.
func TestTheNightlyWorkflowBuildsThePreviousRelease(t *testing.T) {
	for _, got := range find(t, ".github/workflows/nightly.yml", `git archive \S+ (\w+)`) {
		if !strings.HasPrefix(Previous.commit, got) {
			t.Errorf("nightly.yml builds the commit %s, want %.8s of version %s", got, Previous.commit, Previous.Name)
		}
	}
}

// A floor above the previous version's format would rule out a rolling upgrade from it.
func TestTheFloorIsTheFormatOfAReleasedVersion(t *testing.T) {
	if !slices.ContainsFunc(olderReleases(), func(r Release) bool { return r.CommandFormat == int(floor.Format) }) {
		t.Errorf("the floor is format %d, which no version up to %s writes", floor.Format, Previous.Name)
	}

	for _, got := range find(t, "docs/reference/older-data.md", `cluster\s+version\s+below\s+(\d+)`) {
		if got != fmt.Sprint(floor.Format) {
			t.Errorf("the page on older data says that the floor is %s, want %d", got, floor.Format)
		}
	}
}

// These files cannot read the number from package version, so they repeat it.
func TestFilesNameTheCurrentVersion(t *testing.T) {
	const image, npm = `stemedb:(\d[\w.-]*)`, `"name": "stemedb",\s+"version": "(.*)"`
	for file, expression := range map[string]string{
		".env.example":                         image,
		"docker-compose.yml":                   image,
		"deploy/kubernetes/stemedb.yaml":       `image: ` + image,
		"deploy/kubernetes/kustomization.yaml": `newTag: (\S+)`,
		"sdk/typescript/package.json":          npm,
		"sdk/typescript/package-lock.json":     npm,
		"sdk/python/pyproject.toml":            `(?m)(?:^version = "|stemedb-bin==)([\w.]+)`,
		"docs/start/memory.md":                 `stemedb-(\d[\w.-]*)(?:\.tgz|-py3)`,
		"sdk/typescript/README.md":             `stemedb-(\d[\w.-]*)\.tgz`,
		"docs/operate/kubernetes.md":           `version=(\d\S*)`,
		"docs/reference/platforms.md":          `stemedb-(\d[\w.-]*)-linux`,
		"docs/operate/install.md":              `stemedb[_:](\d[a-z\d.-]*)`,
	} {
		want := version.Number()
		for _, got := range find(t, file, expression) {
			if strings.Replace(got, ".dev0", "-dev", 1) != want { // Python spells the suffix as PEP 440 says
				t.Errorf("%s names version %s, want %s", file, got, want)
			}
		}
	}
}

// An SDK calls a node too old if it does not understand a request, and has a lower version than this.
func TestTheSDKsKnowTheirOwnVersion(t *testing.T) {
	want := strings.Split(version.Number(), ".")[1]
	for file, expression := range map[string]string{
		"client/old_node.go":                  `ownMinor = (\d+)`,
		"sdk/python/src/stemedb/_old_node.py": `_OWN_VERSION = \(0, (\d+)\)`,
		"sdk/typescript/src/http/old-node.ts": `OWN_MINOR = (\d+)`,
	} {
		if got := find(t, file, expression)[0]; got != want {
			t.Errorf("%s has version 0.%s, want 0.%s", file, got, want)
		}
	}
}
