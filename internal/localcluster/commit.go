package localcluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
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
	build := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-ldflags=-w", "-o", program+".new", "./"+mainPackage)
	build.Dir, build.Env = source, append(os.Environ(), "GOWORK=off", "CGO_ENABLED=0")
	for _, cmd := range []*exec.Cmd{
		git("archive", "--output="+archive, commit),
		exec.CommandContext(ctx, "tar", "-xf", archive, "-C", source),
		build,
	} {
		if output, err := cmd.CombinedOutput(); err != nil {
			return fail(fmt.Errorf("%w\n%s", err, output))
		}
	}
	if err := os.Rename(program+".new", program); err != nil {
		return fail(err)
	}
	return program, nil
}
