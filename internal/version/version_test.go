package version

import (
	"runtime/debug"
	"testing"
)

func TestFromBuildInfo(t *testing.T) {
	const commit, pseudo = "0123456789ab", "1.2.4-0.20260102030405-0123456789ab"
	git := []debug.BuildSetting{{Key: "vcs.revision", Value: commit + "cdef"}}
	for _, c := range []struct {
		name     string
		main     debug.Module
		settings []debug.BuildSetting
		want     build
	}{
		{"installed at a tag", debug.Module{Path: module, Version: "v1.2.3", Sum: "h1:x"}, nil, build{"1.2.3", ""}},
		{"installed at a commit", debug.Module{Path: module, Version: "v" + pseudo, Sum: "h1:x"}, nil, build{pseudo, commit}},
		{"clone at a tag", debug.Module{Path: module, Version: "v1.2.3"}, git, build{"1.2.3", commit}},
		{"clone between tags", debug.Module{Path: module, Version: "v" + pseudo + "+dirty"}, git, build{"", commit}},
		{"without git", debug.Module{Path: module, Version: "(devel)"}, nil, build{}},
		{"another program", debug.Module{Path: "example.com/app", Version: "v9.0.0"}, git, build{}},
	} {
		if got := fromBuildInfo(&debug.BuildInfo{Main: c.main, Settings: c.settings}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
