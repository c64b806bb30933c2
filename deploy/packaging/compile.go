package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

type platform struct{ os, arch string }

var allPlatforms = []platform{
	{"linux", "amd64"}, {"linux", "arm64"},
	{"darwin", "amd64"}, {"darwin", "arm64"},
	{"windows", "amd64"}, {"windows", "arm64"},
}

func (p platform) String() string { return p.os + "/" + p.arch }

// programs lists what is released for p. The first gives the files their name.
func (p platform) programs() []string {
	if p.os == "windows" {
		return []string{"stemectl"}
	}
	return []string{"stemedb", "stemectl"}
}

func (p platform) packages() []string {
	var packages []string
	for _, program := range p.programs() {
		packages = append(packages, "./cmd/"+program)
	}
	return packages
}

// environment overrides the user's settings that would change a program, such as build tags.
func (p platform) environment() []string {
	return append(os.Environ(), "GOOS="+p.os, "GOARCH="+p.arch, "GOAMD64=v1", "GOARM64=v8.0",
		"CGO_ENABLED=0", "GOFLAGS=-trimpath -gcflags=all=-dwarf=false -buildvcs=false", "GOEXPERIMENT=", "GOFIPS140=off", "GOWORK=off")
}

// compile builds the programs of p, and returns the folder that holds them.
func (r *release) compile(ctx context.Context, p platform) (string, error) {
	dir := filepath.Join(r.scratch, p.os, p.arch)
	ldflags := fmt.Sprintf("-s -w -X %[1]s.number=%[2]s -X %[1]s.commit=%[3]s", module+"/internal/version", r.version, r.commit)
	_, err := r.runGo(ctx, p, "build", "-ldflags", ldflags, "-o", dir+"/")
	return dir, err
}

// runGo runs a go command on the programs of p.
func (r *release) runGo(ctx context.Context, p platform, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", append(args, p.packages()...)...)
	cmd.Dir, cmd.Env = r.source, p.environment()
	return output(cmd)
}

// output is cmd.Output, with the command and its messages in the error.
func output(cmd *exec.Cmd) ([]byte, error) {
	var stderr strings.Builder
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", strings.Join(cmd.Args, " "), err, strings.TrimSpace(stderr.String()))
	}
	return stdout, nil
}
