package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/csv"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/BurntSushi/toml"
)

// programsWheel is the distribution that the extra "local" of the Python SDK requires. Its version
// has a local part after a "+", which PyPI accepts from nobody. So whoever may own that name there,
// pip can only take ours.
const programsWheel = "stemedb-bin"

// wheelPlatforms are the platform tags. The programs are static, so they run with any C library,
// and Go needs macOS 13.
var wheelPlatforms = map[platform]string{
	{"linux", "amd64"}:  "manylinux_2_17_x86_64.musllinux_1_1_x86_64",
	{"linux", "arm64"}:  "manylinux_2_17_aarch64.musllinux_1_1_aarch64",
	{"darwin", "amd64"}: "macosx_13_0_x86_64",
	{"darwin", "arm64"}: "macosx_13_0_arm64",
}

var (
	prerelease = regexp.MustCompile(`^(dev|alpha|beta|a|b|rc)[.-]?(0|[1-9]\d*)?$`)
	pinned     = regexp.MustCompile(`^` + programsWheel + `==[^;]+`)
)

// pythonVersions returns the versions of the SDK's wheel and of those with the programs, in the
// normal form of PEP 440. A suffix that has no such form goes into the local part.
func pythonVersions(version string) (sdk, programs string) {
	sdk, suffix, found := strings.Cut(strings.ToLower(version), "-")
	if m := prerelease.FindStringSubmatch(suffix); m != nil {
		number, _ := strconv.Atoi(m[2])
		sdk += strings.NewReplacer("dev", ".dev", "alpha", "a", "beta", "b").Replace(m[1]) + strconv.Itoa(number)
	} else if found {
		sdk += ".dev0+" + strings.ReplaceAll(suffix, "-", ".")
		return sdk, sdk
	}
	return sdk, sdk + "+dist"
}

// wheel is a Python package in the binary distribution format.
type wheel struct {
	name, version, platforms string
	headers                  []string // of METADATA, besides the name and version
	description              []byte
	files, licenses          []file
}

func (w wheel) prefix() string { return strings.ReplaceAll(w.name, "-", "_") + "-" + w.version }

func (r *release) createWheel(w wheel) error {
	headers := slices.Concat([]string{"Metadata-Version: 2.4", "Name: " + w.name, "Version: " + w.version, "License-Expression: " + license}, w.headers)
	for _, f := range w.licenses {
		headers = append(headers, "License-File: "+f.name)
	}
	format := fmt.Sprintf("Wheel-Version: 1.0\nGenerator: stemedb packaging\nRoot-Is-Purelib: %t\n", w.platforms == "any")
	for tag := range strings.SplitSeq(w.platforms, ".") {
		format += "Tag: py3-none-" + tag + "\n"
	}
	info := w.prefix() + ".dist-info"
	files := slices.Concat(w.files, below(info+"/licenses", w.licenses), below(info, []file{
		{name: "METADATA", mode: readable, data: append([]byte(strings.Join(headers, "\n")+"\n\n"), w.description...)},
		{name: "WHEEL", mode: readable, data: []byte(format)},
	}))
	var rows [][]string
	for _, f := range files {
		sum := sha256.Sum256(f.data)
		rows = append(rows, []string{f.name, "sha256=" + base64.RawURLEncoding.EncodeToString(sum[:]), strconv.Itoa(len(f.data))})
	}
	var record bytes.Buffer
	if err := csv.NewWriter(&record).WriteAll(append(rows, []string{info + "/RECORD", "", ""})); err != nil {
		return err
	}
	files = append(files, file{name: info + "/RECORD", mode: readable, data: record.Bytes()})
	return r.create(w.prefix()+"-py3-none-"+w.platforms+".whl", func(out io.Writer) error { return writeZip(out, files, r.time) })
}

// createProgramsWheel packs the programs as scripts, which pip puts beside python.
func (r *release) createProgramsWheel(c *contents) error {
	_, version := pythonVersions(r.version)
	w := wheel{name: programsWheel, version: version, platforms: wheelPlatforms[c.platform], headers: []string{"Summary: " + programsSummary}, licenses: c.licenses()}
	w.files = below(w.prefix()+".data/scripts", c.programs)
	return r.createWheel(w)
}

// createSDKWheel packs sdk/python under the version of the release.
func (r *release) createSDKWheel() error {
	dir := filepath.Join(r.source, "sdk/python")
	var config struct {
		Project struct {
			Name, Description, Readme string
			RequiresPython            string `toml:"requires-python"`
			Classifiers, Dependencies []string
			Extras                    map[string][]string `toml:"optional-dependencies"`
		}
	}
	if _, err := toml.DecodeFile(filepath.Join(dir, "pyproject.toml"), &config); err != nil {
		return err
	}
	project := config.Project
	version, programs := pythonVersions(r.version)
	w := wheel{name: project.Name, version: version, platforms: "any", headers: []string{
		"Summary: " + project.Description, "Requires-Python: " + project.RequiresPython, "Description-Content-Type: text/markdown",
	}}
	for _, classifier := range project.Classifiers {
		w.headers = append(w.headers, "Classifier: "+classifier)
	}
	for _, requirement := range project.Dependencies {
		w.headers = append(w.headers, "Requires-Dist: "+requirement)
	}
	for _, extra := range slices.Sorted(maps.Keys(project.Extras)) {
		w.headers = append(w.headers, "Provides-Extra: "+extra)
		for _, requirement := range project.Extras[extra] {
			requirement, marker, conditional := strings.Cut(pinned.ReplaceAllLiteralString(requirement, programsWheel+"=="+programs), ";")
			if conditional {
				marker = "(" + strings.TrimSpace(marker) + ") and "
			}
			w.headers = append(w.headers, fmt.Sprintf("Requires-Dist: %s; %sextra == %q", requirement, marker, extra))
		}
	}
	var err error
	if w.description, err = os.ReadFile(filepath.Join(dir, project.Readme)); err != nil {
		return err
	}
	if w.licenses, err = readFiles(dir, readable, "LICENSE"); err != nil {
		return err
	}
	if w.files, err = readTree(filepath.Join(dir, "src"), ".py", ".typed"); err != nil {
		return err
	}
	return r.createWheel(w)
}
