package localcluster

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

// TestBuildCommit builds a program as it was at an earlier commit of the checkout.
func TestBuildCommit(t *testing.T) {
	root := t.TempDir()
	t.Chdir(root)
	run := func(line ...string) string {
		t.Helper()
		output, err := exec.Command(line[0], line[1:]...).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v\n%s", line, err, output)
		}
		return strings.TrimSpace(string(output))
	}
	write := func(path, text string) {
		t.Helper()
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	commit := func(says string) string {
		t.Helper()
		write("cmd/say/main.go", "package main\n\nfunc main() { print(\""+says+"\") }\n")
		run("git", "add", ".")
		run("git", "-c", "user.name=n", "-c", "user.email=e", "-c", "commit.gpgsign=false", "commit", "-q", "-m", says)
		return run("git", "rev-parse", "HEAD")
	}
	t.Setenv("GOCACHE", run("go", "env", "GOCACHE")) // which would move with the user's cache
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	run("git", "init", "-q")
	write("go.mod", "module example.com/say\n")
	first := commit("then")
	commit("now")

	for _, name := range []string{first, first[:7], "HEAD~1"} {
		program, err := BuildCommit(t.Context(), name, "cmd/say")
		if err != nil {
			t.Fatal(err)
		}
		if said := run(program); said != "then" || !strings.Contains(program, first) {
			t.Errorf("%s of commit %s says %q", program, name, said)
		}
	}
	if left := run("git", "status", "--short"); left != "" {
		t.Errorf("the checkout has changed: %s", left)
	}
	if program, err := BuildCommit(t.Context(), strings.Repeat("0", 40), "cmd/say"); !errors.Is(err, ErrNoHistory) {
		t.Errorf("an unknown commit: %s, %v, want %v", program, err, ErrNoHistory)
	}
	if program, err := BuildCommit(t.Context(), first, "cmd/none"); err == nil || errors.Is(err, ErrNoHistory) {
		t.Errorf("a package that the commit lacks: %s, %v", program, err)
	}

	clone := t.TempDir()
	run("git", "clone", "-q", root, clone)
	t.Chdir(clone)
	t.Setenv("GOFLAGS", "-toolexec=false") // so that building would fail
	if _, err := BuildCommit(t.Context(), first, "cmd/say"); err != nil {
		t.Errorf("another clone does not find the program: %v", err)
	}
}

func TestAGoThatIsTooNewBuildsAReleaseWithItsToolchain(t *testing.T) {
	const standIn = `#!/bin/sh
case $1 in
  env) echo $INSTALLED ;;
  build) printf %s "$GOTOOLCHAIN" >toolchain ;;
  *) PATH=${PATH#*:} exec go "$@" ;;
esac`
	source := t.TempDir()
	err := os.CopyFS(source, fstest.MapFS{
		"go":     {Data: []byte(standIn), Mode: 0o755},
		"go.mod": {Data: []byte("module example.com/say\ngo 1.21.3\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", source+":"+os.Getenv("PATH"))

	for _, c := range []struct{ installed, chosen, want string }{
		{"go1.27.9", "", ""},
		{"go1.28rc1", "", "go1.21.3"},
		{"go1.30.0", "", "go1.21.3"},
		{"go1.28.0", "local", "local"},
	} {
		t.Setenv("INSTALLED", c.installed)
		t.Setenv("GOTOOLCHAIN", c.chosen)
		if err := buildRelease(t.Context(), source, "cmd/say", "say"); err != nil {
			t.Fatal(err)
		}

		if got, _ := os.ReadFile(filepath.Join(source, "toolchain")); string(got) != c.want {
			t.Errorf("%+v: the toolchain is %q", c, got)
		}
	}
}
