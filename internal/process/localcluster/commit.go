package localcluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// ErrNoHistory says that a commit cannot be built because the checkout does not
// contain it.
var ErrNoHistory = errors.New("not in the history of this checkout, which may be a shallow clone")

// BuildCommit is Build for the module as it was at an earlier commit, so that
// tests can run current nodes with older nodes and their data. The program
// is kept in the user's cache, which all clones share.
func BuildCommit(ctx context.Context, commit, mainPackage string) (string, error) {
	fail := func(err error) (string, error) {
		return "", fmt.Errorf("build %s of commit %s: %w", mainPackage, commit, err)
	}
	root, err := moduleRoot(ctx)
	if err != nil {
		return fail(err)
	}
	git := func(args ...string) *exec.Cmd {
		// A clone that another user made, as some CI systems have it, is read too: its
		// code is about to be run anyway.
		return exec.CommandContext(ctx, "git", append([]string{"-C", root, "-c", "safe.directory=*"}, args...)...)
	}
	id, err := git("rev-parse", "--verify", commit+"^{commit}").Output()
	if err != nil {
		return fail(errors.Join(ErrNoHistory, err))
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return fail(err)
	}
	dir := filepath.Join(cache, "stemedb", "commits", string(bytes.TrimSpace(id)))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fail(err)
	}
	unlock, err := lockFile(filepath.Join(dir, "lock"))
	if err != nil {
		return fail(err)
	}
	defer func() { _ = unlock() }()
	program := filepath.Join(dir, filepath.Base(mainPackage))
	if _, err := os.Stat(program); err == nil {
		return program, nil
	}
	source := filepath.Join(dir, "source")
	defer os.RemoveAll(source)
	if err := errors.Join(os.RemoveAll(source), os.Mkdir(source, 0o700)); err != nil { // a build that was killed leaves some
		return fail(err)
	}
	archive := filepath.Join(source, ".tar")
	for _, cmd := range []*exec.Cmd{
		git("archive", "--output="+archive, commit),
		exec.CommandContext(ctx, "tar", "-xf", archive, "-C", source),
	} {
		if output, err := cmd.CombinedOutput(); err != nil {
			return fail(fmt.Errorf("%w\n%s", err, output))
		}
	}
	if err := buildRelease(ctx, source, mainPackage, program+".new"); err != nil {
		return fail(err)
	}
	if err := os.Rename(program+".new", program); err != nil {
		return fail(err)
	}
	return program, nil
}

// tooNewForReleases is the first Go that cannot compile the github.com/cockroachdb/swiss of the released
// versions. Unlike the limit in scripts/go-env.sh, it does not move when that module is updated.
const tooNewForReleases = "go1.28"

// buildRelease builds a program from the unpacked source of a commit. A Go that is too new for it uses the
// toolchain of that commit's go.mod, unless the environment has chosen one.
func buildRelease(ctx context.Context, source, mainPackage, program string) error {
	env := append(os.Environ(), "GOWORK=off", "CGO_ENABLED=0")
	runGo := func(args ...string) (string, error) {
		var messages strings.Builder
		cmd := exec.CommandContext(ctx, "go", args...)
		cmd.Dir = source
		cmd.Env = env
		cmd.Stderr = &messages
		output, err := cmd.Output()
		if err != nil {
			return "", fmt.Errorf("go %s: %w\n%s", args[0], err, messages.String())
		}
		return strings.TrimSpace(string(output)), nil
	}

	installed, err := runGo("env", "GOVERSION")
	if err != nil {
		return err
	}
	if os.Getenv("GOTOOLCHAIN") == "" && version.Compare(installed, tooNewForReleases) >= 0 {
		toolchain, err := runGo("list", "-m", "-f", "go{{.GoVersion}}")
		if err != nil {
			return err
		}
		env = append(env, "GOTOOLCHAIN="+toolchain)
	}

	_, err = runGo("build", "-buildvcs=false", "-ldflags=-w", "-o", program, "./"+mainPackage)
	return err
}
