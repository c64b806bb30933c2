package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// npmCPU is the architecture as Node names it.
func (p platform) npmCPU() string { return strings.Replace(p.arch, "amd64", "x64", 1) }

// npmName is the package with the programs, under which the SDK looks for them.
func (p platform) npmName() string { return "stemedb-bin-" + p.os + "-" + p.npmCPU() }

func (r *release) tarballName(name string) string { return name + "-" + r.version + ".tgz" }

// createTarball writes an npm package. The SDK's package.json has objects whose order matters, so
// members that are not changed must be passed on as they are.
func (r *release) createTarball(name string, manifest map[string]any, files []file) error {
	manifest["name"], manifest["version"] = name, r.version
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(manifest); err != nil {
		return err
	}
	files = below("package", slices.Concat([]file{{name: "package.json", mode: readable, data: []byte(text.String())}}, files))
	return r.create(r.tarballName(name), func(w io.Writer) error { return writeTarGz(w, files, r.time) })
}

func (r *release) createProgramsTarball(c *contents) error {
	commands := map[string]string{}
	for _, program := range c.programs {
		commands[program.name] = "bin/" + program.name
	}
	return r.createTarball(c.platform.npmName(), map[string]any{
		"description": programsSummary, "license": license, "bin": commands, "preferUnplugged": true,
		"os": []string{c.platform.os}, "cpu": []string{c.platform.npmCPU()},
	}, slices.Concat(below("bin", c.programs), c.licenses()))
}

// createSDKTarball compiles and packs sdk/typescript. Its optional dependencies name the files
// beside it, so that npm never asks a registry for them.
func (r *release) createSDKTarball(ctx context.Context) error {
	dir, compiled := filepath.Join(r.source, "sdk/typescript"), filepath.Join(r.scratch, "typescript")
	tsc := exec.CommandContext(ctx, "node", "node_modules/typescript/bin/tsc", "-p", "tsconfig.build.json", "--noCheck", "--outDir", compiled)
	tsc.Dir = dir
	if _, err := output(tsc); err != nil {
		return fmt.Errorf("compile the TypeScript SDK, which needs Node and `npm ci` in %s: %w", dir, err)
	}
	code, err := readTree(compiled, ".js", ".ts")
	if err != nil {
		return err
	}
	notices, err := readFiles(dir, readable, "LICENSE", "README.md")
	if err != nil {
		return err
	}
	text, err := os.ReadFile(filepath.Join(dir, "package.json"))
	if err != nil {
		return err
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(text, &members); err != nil {
		return fmt.Errorf("read the SDK's package.json: %w", err)
	}
	programs := map[string]string{}
	for _, p := range r.platforms {
		if p.os != "windows" {
			programs[p.npmName()] = "file:" + r.tarballName(p.npmName())
		}
	}
	manifest := map[string]any{"optionalDependencies": programs}
	for name, value := range members {
		if name != "scripts" && name != "devDependencies" {
			manifest[name] = value
		}
	}
	return r.createTarball("stemedb", manifest, slices.Concat(notices, below("dist", code)))
}
