// Package version says which build this is. The Makefile has the linker set the
// values; without it, as after `go install …@version`, they are those that Go records
// in every program.
package version

import (
	"cmp"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
)

const (
	module       = "github.com/stemedb/stemedb"
	commitDigits = 12

	// development is the version of a build that has no other. The Makefile reads it from
	// here, and tests/testkit/versions checks the files that have to repeat it.
	development = "0.11.0"
)

// Set by the linker.
var number, commit string

// Number is the software's version.
func Number() string { return cmp.Or(number, recorded().number, development) }

// Commit is the commit that was built.
func Commit() string { return cmp.Or(commit, recorded().commit, "unknown") }

// Go is the version of the Go toolchain.
func Go() string { return runtime.Version() }

type build struct{ number, commit string }

var recorded = sync.OnceValue(func() build {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return build{}
	}
	return fromBuildInfo(info)
})

// pseudoVersion matches the version that Go gives a commit without a tag.
var pseudoVersion = regexp.MustCompile(`\d{14}-([0-9a-f]{12})(\+dirty)?$`)

func fromBuildInfo(info *debug.BuildInfo) build {
	var b build
	if info.Main.Path != module {
		return b // another program imports this module
	}
	untagged := pseudoVersion.FindStringSubmatch(info.Main.Version)
	if untagged != nil {
		b.commit = untagged[1]
	}
	// A working copy between two tags is a development version.
	downloaded := info.Main.Sum != ""
	if version, ok := strings.CutPrefix(info.Main.Version, "v"); ok && (downloaded || untagged == nil) {
		b.number = version
	}
	for _, setting := range info.Settings {
		if setting.Key == "vcs.revision" {
			b.commit = setting.Value[:min(commitDigits, len(setting.Value))]
		}
	}
	return b
}
