package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// The scripts in testdata expect these.
const (
	testVersion = "1.2.0-rc.1"
	nextVersion = "1.2.0"
	testCommit  = "0123456789ab"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// run returns the output of a command that must succeed. It also works during cleanup.
func run(t *testing.T, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(context.WithoutCancel(t.Context()), name, args...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s\n%s", cmd, err, stdout, &stderr)
	}
	return strings.TrimSpace(string(stdout))
}

func expect(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}

func inParallel(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		test(t)
	})
}

// copySources copies the working tree, with new times and private modes.
func copySources(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	const script = `umask 077; cd ../..; git -c safe.directory="$PWD" ls-files -z --cached --others --exclude-standard |
		tar -c --null --ignore-failed-read -T - | tar -x --touch --no-same-permissions --no-same-owner -C "$0"`
	run(t, "bash", "-o", "pipefail", "-c", script, dir)
	return dir
}

func makeDist(t *testing.T, source string, variables ...string) string {
	t.Helper()
	dir := t.TempDir()
	run(t, "make", append([]string{
		"-C", source, "dist", "DIST=" + dir, "PLATFORMS=linux/" + runtime.GOARCH,
		"VERSION=" + testVersion, "COMMIT=" + testCommit, "SOURCE_DATE_EPOCH=1700000000",
	}, variables...)...)
	return dir
}

// makeSignedDist builds the next version with a new key, and puts the public key next to it.
func makeSignedDist(t *testing.T) string {
	t.Helper()
	const key = "releases@example.com"
	home := t.TempDir()
	t.Cleanup(func() { run(t, "gpgconf", "--homedir", home, "--kill", "gpg-agent") })
	run(t, "gpg", "--homedir", home, "--batch", "--passphrase=", "--quick-generate-key", key, "rsa2048", "sign")
	dir := makeDist(t, "../..", "VERSION="+nextVersion, "SIGNING_KEY="+key, "GNUPGHOME="+home)
	run(t, "gpg", "--homedir", home, "--output", filepath.Join(dir, "public.gpg"), "--export")
	run(t, "gpg", "--homedir", home, "--output", filepath.Join(dir, "public.asc"), "--armor", "--export")
	return dir
}

func TestRelease(t *testing.T) {
	t.Parallel()
	dist := makeDist(t, "../..")
	inParallel(t, "pip", func(t *testing.T) { testTutorial(t, dist, "pip", "python") })
	inParallel(t, "npm", func(t *testing.T) { testTutorial(t, dist, "npm", "js") })
	if os.Getenv("DEBIAN_IMAGE") == "" {
		t.Run("containers", func(t *testing.T) { t.Skip("needs a Docker engine and an image: run make test-dist") })
		return
	}
	d := debian{image: os.Getenv("DEBIAN_IMAGE"), dist: dist, next: makeSignedDist(t)}
	loadImage(t, dist)

	inParallel(t, "reproducible", func(t *testing.T) {
		const modules = "sdk/typescript/node_modules" // linked, since installing them again would show nothing
		source := copySources(t)
		run(t, "sh", "-c", `ln -s "$PWD/../../$0" "$1/$0"`, modules, source)
		again := makeDist(t, source, "--old-file="+modules+"/.package-lock.json",
			"TZ=Asia/Tokyo", "GOMAXPROCS=3", "STEMEDB_KEYRING=/elsewhere", "TMPDIR="+t.TempDir())
		run(t, "diff", "-r", dist, again)
	})
	for _, format := range []string{"deb", "rpm"} {
		inParallel(t, format, func(t *testing.T) {
			run(t, "docker", "exec", d.boot(t), "bash", "/testdata/service.sh", format)
		})
	}
	for _, script := range []string{"without-systemd", "archive", "signatures"} {
		inParallel(t, script, func(t *testing.T) { d.shell(t, ". /testdata/"+script+".sh") })
	}
	inParallel(t, "image", testImage)
	inParallel(t, "kustomize", d.testKustomizeBase)
}

func TestGoInstallKnowsItsVersion(t *testing.T) {
	t.Parallel()
	repository, bin := copySources(t), t.TempDir()
	for _, args := range [][]string{{"init"}, {"add", "."}, {"commit", "-m", "Release"}, {"tag", "v1.2.3"}} {
		git := []string{"GIT_CONFIG_GLOBAL=/dev/null", "git", "-C", repository, "-c", "user.name=Test", "-c", "user.email=test@example.com"}
		run(t, "env", append(git, args...)...)
	}
	// The made-up version must stay out of the real module cache, which serves as a proxy instead.
	proxies := "file://" + run(t, "go", "env", "GOMODCACHE") + "/cache/download," + run(t, "go", "env", "GOPROXY")
	run(t, "env", "GOBIN="+bin, "GOMODCACHE="+t.TempDir(), "GOPROXY="+proxies, "GONOPROXY="+module, "GOSUMDB=off",
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://"+repository+".insteadOf", "GIT_CONFIG_VALUE_0="+homepage,
		"GIT_ALLOW_PROTOCOL=file", "go", "install", "-modcacherw", "-ldflags=-s", module+"/cmd/stemectl@v1.2.3")
	expect(t, run(t, filepath.Join(bin, "stemectl"), "version"), "stemectl 1.2.3 ")
}
