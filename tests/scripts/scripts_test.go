package scripts

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// shell runs commands in a folder. They find this checkout in $CHECKOUT, and have a cache of their own.
type shell struct {
	t        *testing.T
	checkout string
	cache    string
	standIns string // a folder
	env      []string
}

func newShell(t *testing.T, scripts ...string) *shell {
	t.Helper()
	checkout, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, script := range scripts { // so that go test does not reuse its result once they have changed
		if _, err := os.Stat(filepath.Join(checkout, script)); err != nil {
			t.Fatal(err)
		}
	}
	s := &shell{t: t, checkout: checkout, cache: t.TempDir(), standIns: t.TempDir()}
	s.env = append(os.Environ(), "CHECKOUT="+checkout, "XDG_CACHE_HOME="+s.cache, "PATH="+s.path())
	return s
}

func (s *shell) path() string { return s.standIns + ":" + os.Getenv("PATH") }

func (s *shell) run(dir, commands string) (output string, passed bool) {
	cmd := exec.CommandContext(s.t.Context(), "bash", "-euo", "pipefail", "-c", commands)
	cmd.Dir = dir
	cmd.Env = s.env
	printed, err := cmd.CombinedOutput()
	return string(printed), err == nil
}

// standIn puts a script on the PATH in place of a program.
func (s *shell) standIn(program, script string) {
	s.t.Helper()
	if err := os.WriteFile(filepath.Join(s.standIns, program), []byte("#!/usr/bin/env bash\n"+script), 0o755); err != nil {
		s.t.Fatal(err)
	}
}

func matches(t *testing.T, output string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).MatchString(output) {
			t.Errorf("%s is missing from:\n%s", pattern, output)
		}
	}
}

const withCache = `. "$CHECKOUT/scripts/cached.sh"
build() { echo building; echo "$1" >>"$2/program"; }
`

func TestAToolIsBuiltOnceForEachVersion(t *testing.T) {
	s := newShell(t, "scripts/cached.sh")
	first := t.TempDir()
	second := t.TempDir()
	for i, step := range []struct{ clone, version, want string }{
		{first, "v1", "building\nv1\n"},
		{first, "v1", "v1\n"},
		{second, "v1", "v1\n"},
		{second, "v2", "building\nv2\n"},
		{first, "v1", "v1\n"},
		{second, "v1", "v1\n"},
	} {
		got, passed := s.run(step.clone, withCache+"cached some/tool "+step.version+" build "+step.version+"; cat .cache/some/tool/program")
		if !passed || got != step.want {
			t.Errorf("step %d printed %q, want %q", i, got, step.want)
		}
	}
	if err := os.RemoveAll(filepath.Join(s.cache, "stemedb")); err != nil {
		t.Fatal(err)
	}
	if got, _ := s.run(first, withCache+"cached some/tool v1 build v1; cat .cache/some/tool/program"); got != "building\nv1\n" {
		t.Errorf("after the cache was emptied: %q", got)
	}
}

func TestABuildThatDoesNotEndIsNotKept(t *testing.T) {
	for _, ending := range []string{"false", `sh -c 'kill -KILL $PPID'`} {
		s := newShell(t, "scripts/cached.sh")
		clone := t.TempDir()
		if got, passed := s.run(clone, withCache+`half() { build half "$1"; `+ending+`; true; }; cached tool v1 half`); passed {
			t.Errorf("a build that ends with %s passes: %s", ending, got)
		}
		if got, _ := s.run(clone, withCache+"cached tool v1 build whole; cat .cache/tool/program"); got != "building\nwhole\n" {
			t.Errorf("the build after %s printed %q", ending, got)
		}
	}
}

func TestAFolderOfAnEarlierCheckoutMakesWay(t *testing.T) {
	s := newShell(t, "scripts/cached.sh")
	got, _ := s.run(t.TempDir(), withCache+"mkdir -p .cache/tool; echo old >.cache/tool/program; cached tool v1 build new; cat .cache/tool/program")
	if got != "building\nnew\n" {
		t.Errorf("printed %q", got)
	}
}

func TestALongBuildShowsItsProgressAndItsErrors(t *testing.T) {
	s := newShell(t, "scripts/compile.sh")
	s.standIn("go", `seq -f example.com/p%g 250 >&2; echo 'main.go:3:2: undefined: x' >&2; exit 1`)
	got, passed := s.run(t.TempDir(), `GO=go "$CHECKOUT/scripts/compile.sh" ./...`)
	if passed {
		t.Error("the build counts as passed")
	}
	matches(t, got, `\ACompiled 100 packages.*\nCompiled 200 packages.*\nmain.go:3:2: undefined: x\n\z`)
}

func TestNoToolIsBuiltWithoutTheDatabaseOfVulnerabilities(t *testing.T) {
	s := newShell(t, "scripts/govulncheck.sh")
	s.standIn("curl", `echo 'could not resolve host' >&2; exit 6`)
	got, passed := s.run(t.TempDir(), `"$CHECKOUT/scripts/govulncheck.sh"`)
	if built, _ := os.ReadDir(s.cache); !passed || len(built) > 0 {
		t.Errorf("passed: %v, built: %v", passed, built)
	}
	matches(t, got, `^SKIPPED: .*could not resolve host`)
}

func TestOnlyAcceptedAdvisoriesPass(t *testing.T) {
	const accepted = `Vulnerability #1: GO-2026-6875\n    Echo\nVulnerability #2: GO-2026-6872\n`
	for _, c := range []struct {
		report, status string
		passes         bool
		want           string
	}{
		{`No vulnerabilities found.`, "0", true, `No vulnerabilities found`},
		{accepted, "3", true, `Accepted, .*: GO-2026-6875 GO-2026-6872`},
		{accepted + `Vulnerability #3: GO-2026-68721\n`, "3", false, `Not accepted: GO-2026-68721\. `},
		{accepted, "1", false, `Echo`},
		{`findings in another format`, "3", false, `another format`},
	} {
		s, clone := newClone(t)
		s.standIn("govulncheck", `printf "$REPORT"; exit "$STATUS"`)
		got, passed := s.run(clone, `echo true >scripts/tool.sh
			mkdir -p .cache/govulncheck
			ln -s "$(command -v govulncheck)" .cache/govulncheck/
			REPORT='`+c.report+`' STATUS=`+c.status+` scripts/govulncheck.sh`)
		if passed != c.passes {
			t.Errorf("%s with the status %s: passed: %v", c.report, c.status, passed)
		}
		matches(t, got, c.want)
	}
}
