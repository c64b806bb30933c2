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

// npmName is the platform as Node names it, and so the folder in which the SDK looks for its programs.
func (p platform) npmName() string { return p.os + "-" + strings.Replace(p.arch, "amd64", "x64", 1) }

// launcher is the command of a program, and runs the one for the machine's platform. Yarn gives every script to Node.
const launcher = `#!/usr/bin/env node
import { spawn } from "node:child_process";
import { basename, join } from "node:path";

const path = join(import.meta.dirname, "../programs", process.platform + "-" + process.arch, basename(import.meta.filename, ".js"));
const child = spawn(path, process.argv.slice(2), { stdio: "inherit" });
process.on("SIGINT", () => {}); // the terminal sends it to the program too
process.on("SIGTERM", () => child.kill());
child.on("exit", (code) => process.exit(code ?? 1));
`

// npmPackage is the TypeScript SDK without the programs.
type npmPackage struct {
	// manifest has objects whose order matters, so members that are not changed are passed on as they are.
	manifest map[string]any
	files    []file
}

// copySDK copies what the compiler reads to a new folder. The compiler finds the source of "#platform" only if it
// writes to the package's own dist. With another output folder, it takes the types from an earlier build, or has none.
func copySDK(from, to string) error {
	if err := os.CopyFS(filepath.Join(to, "src"), os.DirFS(filepath.Join(from, "src"))); err != nil {
		return err
	}

	from, err := filepath.Abs(from)
	if err != nil {
		return err
	}
	for _, name := range []string{"package.json", "tsconfig.build.json", "node_modules"} {
		if err := os.Symlink(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return nil
}

// compileSDK compiles sdk/typescript.
func (r *release) compileSDK(ctx context.Context) (*npmPackage, error) {
	dir := filepath.Join(r.source, "sdk/typescript")
	copied := filepath.Join(r.scratch, "typescript")
	if err := copySDK(dir, copied); err != nil {
		return nil, fmt.Errorf("copy the TypeScript SDK: %w", err)
	}

	tsc := exec.CommandContext(ctx, "node", "node_modules/@typescript/native/bin/tsc", "-p", "tsconfig.build.json")
	tsc.Dir = copied
	if messages, err := tsc.CombinedOutput(); err != nil { // type errors go to standard output
		return nil, fmt.Errorf("compile the TypeScript SDK, which needs Node and `npm ci` in %s: %w\n%s", dir, err, messages)
	}

	code, err := readTree(filepath.Join(copied, "dist"), ".js", ".ts")
	if err != nil {
		return nil, err
	}
	notices, err := readFiles(dir, readable, "LICENSE", "README.md")
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(filepath.Join(dir, "package.json"))
	if err != nil {
		return nil, err
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(text, &members); err != nil {
		return nil, fmt.Errorf("read the SDK's package.json: %w", err)
	}
	manifest := map[string]any{"version": r.version, "preferUnplugged": true} // Yarn cannot run a program in a zip file
	for name, value := range members {
		if !slices.Contains([]string{"version", "files", "scripts", "devDependencies"}, name) {
			manifest[name] = value
		}
	}
	return &npmPackage{manifest, slices.Concat(notices, below("dist", code))}, nil
}

// createTarballs packs the SDK with the programs of all platforms, and, if there are several, with those of
// each. The programs cannot be dependencies, because only npm finds those in files beside a tarball.
func (r *release) createTarballs(sdk *npmPackage, all []*contents) error {
	err := r.createTarball("", sdk, all)
	for i := 0; err == nil && len(all) > 1 && i < len(all); i++ {
		err = r.createTarball("-"+all[i].platform.npmName(), sdk, all[i:i+1])
	}
	return err
}

func (r *release) createTarball(suffix string, sdk *npmPackage, platforms []*contents) error {
	files, commands := slices.Clone(sdk.files), map[string]string{}
	for _, c := range platforms {
		files = append(files, below("programs/"+c.platform.npmName(), slices.Concat(c.programs, c.licenses()))...)
		for _, program := range c.programs {
			if commands[program.name] == "" {
				commands[program.name] = "bin/" + program.name + ".js"
				files = append(files, file{name: commands[program.name], mode: executable, data: []byte(launcher)})
			}
		}
	}
	sdk.manifest["bin"] = commands
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(sdk.manifest); err != nil {
		return err
	}
	files = below("package", slices.Concat([]file{{name: "package.json", mode: readable, data: []byte(text.String())}}, files))
	return r.create("stemedb-"+r.version+suffix+".tgz", func(w io.Writer) error { return writeTarGz(w, files, r.time) })
}
