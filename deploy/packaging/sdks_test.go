package main

import (
	"archive/zip"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"
)

func TestPythonVersions(t *testing.T) {
	for version, want := range map[string]string{
		"1.2.3": "1.2.3 1.2.3+dist", "0.3.0-dev": "0.3.0.dev0 0.3.0.dev0+dist", "1.2.0-rc.1": "1.2.0rc1 1.2.0rc1+dist",
		"1.0.0-Beta2": "1.0.0b2 1.0.0b2+dist", "1.0.0-our-fork.7": "1.0.0.dev0+our.fork.7 1.0.0.dev0+our.fork.7",
	} {
		if sdk, programs := pythonVersions(version); sdk+" "+programs != want {
			t.Errorf("%s: %s %s, want %s", version, sdk, programs, want)
		}
	}
}

// The packages have stand-ins for the programs. pip is told to install for each platform in turn.
func TestEachPlatformGetsItsOwnPrograms(t *testing.T) {
	t.Parallel()
	r := &release{
		source: "../..", output: t.TempDir(), scratch: t.TempDir(), version: testVersion, time: time.Unix(earliestTime, 0),
		platforms: allPlatforms, checksums: map[string]string{},
	}
	pipPlatforms := map[platform]string{
		{"linux", "amd64"}: "musllinux_1_1_x86_64", {"linux", "arm64"}: "manylinux_2_17_aarch64",
		{"darwin", "amd64"}: "macosx_13_0_x86_64", {"darwin", "arm64"}: "macosx_14_0_arm64",
	}
	var all []*contents
	for p := range pipPlatforms {
		c := &contents{platform: p, programs: []file{{name: "stemedb", mode: executable, data: []byte("#!/bin/sh\necho " + p.String() + ` "$@" >&2`)}}}
		must(t, r.createProgramsWheel(c))
		all = append(all, c)
	}
	must(t, r.createSDKWheel())
	compiled, err := r.compileSDK(t.Context())
	must(t, err)
	must(t, r.createTarballs(compiled, all))

	sdk, err := zip.OpenReader(filepath.Join(r.output, "stemedb-1.2.0rc1-py3-none-any.whl"))
	must(t, err)
	defer sdk.Close()
	metadata, err := fs.ReadFile(sdk, "stemedb-1.2.0rc1.dist-info/METADATA")
	must(t, err)
	expect(t, string(metadata), `Requires-Dist: stemedb-bin==1.2.0rc1+dist; (sys_platform != 'win32') and extra == "local"`)

	for p, tag := range pipPlatforms {
		dir := t.TempDir()
		run(t, "python3", "-m", "pip", "install", "--no-index", "--find-links", r.output, "--only-binary=:all:",
			"--platform", tag, "--target", dir, "stemedb-bin==1.2.0rc1+dist")
		expect(t, run(t, "sh", "-c", `"$0" 2>&1`, filepath.Join(dir, "bin/stemedb")), p.String())
		listed := run(t, "tar", "-tf", filepath.Join(r.output, "stemedb-"+testVersion+"-"+p.npmName()+".tgz"), "--wildcards", "*/programs/*/stemedb")
		if listed != "package/programs/"+p.npmName()+"/stemedb" {
			t.Errorf("the tarball for %s has the programs %s", p, listed)
		}
	}
	for _, installer := range []string{"npm install --no-audit", "npx --yes pnpm@12.31.0 add", "npx --yes yarn@1.22.22 add"} {
		inParallel(t, installer, func(t *testing.T) {
			const open = `import { Memory } from "stemedb"; await new Memory({ path: "memory" }).recall("x").catch((e) => console.log(e.message))`
			script := `echo {} > package.json; YARN_REGISTRY=$(npm config get registry) ` + installer + ` "$0"
				node_modules/.bin/stemedb by hand 2>&1; node --input-type=module -e "$1"`
			printed := run(t, "env", "-C", t.TempDir(), "npm_config_prefer_offline=true", "YARN_CACHE_FOLDER="+t.TempDir(),
				"sh", "-ec", script, filepath.Join(r.output, "stemedb-"+testVersion+".tgz"), open)
			host := platform{runtime.GOOS, runtime.GOARCH}.String()
			expect(t, printed, host+" by hand", host+" local --data-dir")
		})
	}
}

// tutorialBlock returns the first block of a language in the tutorial for agents.
func tutorialBlock(t *testing.T, language string) string {
	t.Helper()
	page, err := os.ReadFile("../../docs/start/memory.md")
	must(t, err)
	block := regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindStringSubmatch(string(page))
	if block == nil {
		t.Fatalf("the tutorial for agents has no %s block", language)
	}
	return block[1]
}

// testTutorial follows the tutorial for agents, in an empty folder,
// with neither Go nor the programs on PATH.
func testTutorial(t *testing.T, dist, installer, language string) {
	dir, tools := t.TempDir(), t.TempDir()
	python := run(t, "python3", "-c", "import sys; print(sys.executable)")
	must(t, os.Symlink(python, filepath.Join(tools, "python3")))
	for _, tool := range []string{"sh", "node", "npm"} {
		path, err := exec.LookPath(tool)
		must(t, err)
		must(t, os.Symlink(path, filepath.Join(tools, tool)))
	}
	constraints, err := filepath.Abs("../../sdk/python/requirements-dev.txt")
	must(t, err)
	shell := func(script string, args ...string) string {
		return run(t, "env", append([]string{
			"-C", dir, "PATH=" + tools, "STEMEDB_KEYRING=" + t.TempDir(), "PIP_CONSTRAINT=" + constraints, "npm_config_prefer_offline=true",
			"sh", "-ec", script,
		}, args...)...)
	}
	version, _ := pythonVersions(testVersion)
	commands := regexp.MustCompile(`stemedb-[^-]+-py3`).ReplaceAllString(tutorialBlock(t, "sh"), "stemedb-"+version+"-py3")
	commands = regexp.MustCompile(`stemedb-\S+\.tgz`).ReplaceAllString(commands, "stemedb-"+testVersion+".tgz")
	install := "dist=$0\n" + regexp.MustCompile("(?m)^"+installer+" install .*").FindString(commands)
	program := tutorialBlock(t, language)
	if lines := strings.Count(program, "\n"); lines > 10 {
		t.Errorf("the example has %d lines", lines)
	}
	var printed string
	if installer == "pip" {
		shell("python3 -m venv .venv; PATH=.venv/bin:$PATH; "+install, dist)
		printed = shell(`.venv/bin/python -c "$0"`, program)
	} else {
		shell("echo {} > package.json; "+install, dist)
		printed = shell(`node --input-type=module -e "$0"`, program)
	}
	// The embedded node stops after its last user, and writes to its folder until it lets go of this lock.
	run(t, "flock", "--wait", "60", filepath.Join(dir, "memory", "local", "running"), "true")
	date := regexp.MustCompile(`\d{4}-\d\d-\d\d`)
	if want := strings.TrimSpace(tutorialBlock(t, "text")); date.ReplaceAllString(printed, "") != date.ReplaceAllString(want, "") {
		t.Errorf("the example printed\n%s\nbut the tutorial shows\n%s", printed, want)
	}
}
